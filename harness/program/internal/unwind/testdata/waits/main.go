//go:build wasip1

// Command waits parks goroutines in several ways, prints the runtime's traceback of them, and calls the host.
package main

import (
	"runtime"
	"sync"
)

//go:wasmimport test look
func look()

type queue[T any] struct{ items chan T }

func (q queue[T]) pop() T { return <-q.items }

type popper interface{ pop() int }

func descend(depth int, bottom func()) {
	if depth > 0 {
		descend(depth-1, bottom)
	} else {
		bottom()
	}
}

func main() {
	var mu sync.Mutex
	mu.Lock()
	var q popper = &queue[int]{make(chan int)}
	go mu.Lock()
	go q.pop()
	go descend(3, func() { make(chan int) <- 1 })
	go func() {
		defer func() { select {} }()
		panic("in progress")
	}()
	go func() {}()
	runtime.GC() // It starts goroutines of the runtime, and shrinks stacks.
	for range 100 {
		runtime.Gosched()
	}
	buf := make([]byte, 1<<16)
	go descend(0, func() {}) // It has not started when main calls the host.
	print(string(buf[:runtime.Stack(buf, true)]))
	look()
}
