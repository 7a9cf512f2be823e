package planner

import (
	"cmp"
	"sync"
	"time"
)

const (
	// usualLength is the time in which a default test in real time should end, without its builds.
	usualLength = 2 * time.Minute
	// usualRuns is about the number of its runs that are not optional.
	usualRuns = 12
)

// An Allowance limits the optional runs of a default test or matrix in real time. A slow store gets as long as the
// other runs would take in sequence, so it gains whatever overlapping saves. It is safe for concurrent use.
type Allowance struct {
	// Rows multiplies the time for a matrix.
	Rows int

	mu       sync.Mutex
	began    time.Time     // the load of the first run
	shortest time.Duration // of the runs so far
}

// Observe notes a run that has ended.
func (a *Allowance) Observe(loadBegan time.Time, took time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.began.IsZero() || loadBegan.Before(a.began) {
		a.began = loadBegan
	}
	a.shortest = min(cmp.Or(a.shortest, took), took)
}

// Admits reports whether a run may start.
func (a *Allowance) Admits(run *Run) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	if run.Priority == Needed || run.Entry == nil || !run.Entry.Optional || a.began.IsZero() {
		return true
	}
	expectedEnd := time.Since(a.began) + run.Spec.Duration() + a.shortest
	return expectedEnd < time.Duration(max(a.Rows, 1))*max(usualLength, usualRuns*a.shortest)
}
