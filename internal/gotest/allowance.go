package gotest

import (
	"cmp"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/campaign/planner"
)

const (
	// usualLength is the time in which a default test in real time should end, without its builds.
	usualLength = 2 * time.Minute
	// usualRuns is about the number of its runs that are not optional.
	usualRuns = 12
)

// An allowance limits the optional runs of a default test in real time. A slow store gets as long as the other runs
// would take in sequence, so it gains whatever overlapping saves. It is safe for concurrent use.
type allowance struct {
	mu       sync.Mutex
	began    time.Time     // the load of the first run
	shortest time.Duration // of the runs so far
}

func (a *allowance) observe(loadBegan time.Time, took time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.began.IsZero() || loadBegan.Before(a.began) {
		a.began = loadBegan
	}
	a.shortest = min(cmp.Or(a.shortest, took), took)
}

// admits reports whether an aimed run may start.
func (a *allowance) admits(run *planner.Run) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	if !run.Entry.Optional || a.began.IsZero() {
		return true
	}
	expectedEnd := time.Since(a.began) + run.Spec.Duration() + a.shortest
	return expectedEnd < max(usualLength, usualRuns*a.shortest)
}
