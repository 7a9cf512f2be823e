// Package parallel runs numbered tasks concurrently, and waits for all of them.
package parallel

import (
	"sync"
	"sync/atomic"
)

// For calls task for 0 to n-1, on at most so many goroutines.
func For(n, workers int, task func(i int)) {
	workers = min(n, workers)
	if workers <= 1 {
		for i := range n {
			task(i)
		}
		return
	}

	var next atomic.Int64
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				task(i)
			}
		})
	}
	wg.Wait()
}

// Map is like [For], and returns the results in the order of the tasks.
func Map[R any](n, workers int, task func(i int) R) []R {
	results := make([]R, n)
	For(n, workers, func(i int) { results[i] = task(i) })
	return results
}

// All is [Map] without a limit on the goroutines, so the tasks may wait for each other.
func All[R any](n int, task func(i int) R) []R { return Map(n, n, task) }
