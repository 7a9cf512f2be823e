package gotest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assay-chaos/assay/internal/base/testcache"
	"github.com/assay-chaos/assay/internal/campaign"
)

// started is when the timeout of go test began, or shortly before.
var started = time.Now()

// spentByPackage is [deadline.spent] for the tests of this process.
var spentByPackage atomic.Int64

// errNoTime is the error of a run that was not started. The ledger classifies such a run as stopped.
var errNoTime = fmt.Errorf("the run would not end before the timeout of go test: %w", context.Canceled)

// A deadline keeps a test within the timeout of go test, which would abort all tests with a panic. It never stops a
// run, so a system that hangs still fails. It is safe for concurrent use.
//
// The regression cases and the runs of -short are required: they may use the whole timeout, and the test fails without
// them. The others are optional, and get only a share of it, because any number of tests may follow.
type deadline struct {
	end     time.Time
	timeout time.Duration // 0 if there is none
	// spent is the time that the package's series have taken after their first runs.
	spent *atomic.Int64
	// first means that no earlier test has spent any. It may use the whole first half of the timeout, because a
	// quarter of the default is too short for one test in containers.
	first bool

	mu      sync.Mutex
	slowest time.Duration // of the runs so far, beyond their nominal length
	missed  bool          // a required run was refused
	cut     bool          // an optional run was refused
}

// deadlineOf is a variable for the tests of this package.
var deadlineOf = func(t *testing.T) *deadline {
	d := &deadline{spent: &spentByPackage, first: spentByPackage.Load() == 0}
	if end, bounded := t.Deadline(); bounded {
		d.end = end
		d.timeout = end.Sub(started)
	}
	return d
}

// margin is the time that a test needs to report that it does not fit.
func (d *deadline) margin() time.Duration { return min(time.Second, d.timeout/20) }

// expired reports whether only the margin is left.
func (d *deadline) expired() bool { return d.timeout > 0 && time.Until(d.end) < d.margin() }

// admits reports whether a run of a nominal length can end in time. After one refusal, none may start.
func (d *deadline) admits(length time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.timeout > 0 && time.Until(d.end) < length+d.slowest+d.margin() {
		d.missed = true
	}
	return !d.missed
}

// admitsOptional reports whether an optional run may be queued. After one refusal, none may. Such runs get a quarter of
// the timeout, within its first half, unless the user has divided the time.
func (d *deadline) admitsOptional(length time.Duration, divided bool) bool {
	if d.timeout == 0 {
		return true
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	const backlog = 5 // more runs than a worker has in its queue
	left := time.Until(d.end)
	fits := left > length+backlog*d.slowest+2*d.margin()
	withinQuarter := time.Duration(d.spent.Load())+length+d.slowest < d.timeout/4
	withinShare := (withinQuarter || d.first) && left > d.timeout/2
	if !fits || (!withinShare && !divided) {
		d.cut = true
	}
	return !d.cut
}

// meter returns a function to call after each run of a series. It charges the package for the time since its last call.
func (d *deadline) meter() func() {
	var last time.Time
	return func() {
		if !last.IsZero() {
			d.spent.Add(int64(time.Since(last)))
		}
		last = time.Now()
	}
}

// observe records how long a run of a nominal length took, without its builds.
func (d *deadline) observe(length, took time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slowest = max(d.slowest, took-length)
}

// limit shortens the time for shrinking, so that the result can still be measured and saved.
func (d *deadline) limit(shrink time.Duration) time.Duration {
	if d.timeout == 0 {
		return shrink
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	const repetitions = 4 // before the search, and for the report
	left := time.Until(d.end) - repetitions*d.slowest
	return max(0, min(shrink, (left/2).Truncate(time.Second)))
}

// needed estimates a timeout that leaves time for so many more runs, although optional runs take a quarter of it.
func (d *deadline) needed(runs int, length time.Duration) time.Duration {
	more := time.Duration(runs) * (length + max(d.slowest, time.Second))
	return ((d.timeout + more) * 4 / 3).Truncate(time.Minute) + time.Minute
}

func timeoutAdvice(timeout time.Duration) string {
	return fmt.Sprintf("use -timeout %.0fm, and more if other tests follow", timeout.Minutes())
}

// warnBeforeTimeout prints the remedy just before go test panics, which it does if a build or a run takes longer than
// the deadline could foresee.
func (k *test) warnBeforeTimeout() {
	d := k.deadline
	if d.timeout == 0 {
		return
	}

	advice := timeoutAdvice((2*d.timeout + k.flags.during).Truncate(time.Minute) + time.Minute)
	timer := time.AfterFunc(time.Until(d.end)-d.margin()/2, func() {
		k.print("the timeout is near: unless the test hangs, " + advice)
	})
	k.Cleanup(func() { timer.Stop() })
}

// failIfLate ends the test if the deadline has refused a required run. No run may be in progress.
func (k *test) failIfLate() {
	k.Helper()
	if k.deadline.missed {
		k.failForTime()
	}
}

func (k *test) failForTime() {
	k.Helper()
	k.Fatalf("assay: the test's required runs would not end before the timeout: %s",
		timeoutAdvice(k.deadline.needed(k.planned, campaign.NominalTime(&k.base))))
}

// reportCut qualifies a pass if the deadline has refused an optional run. No run may be in progress.
func (k *test) reportCut() {
	if k.deadline.cut {
		testcache.Disable() // The next attempt may have more time.
		k.print("some runs were left out for lack of time: use a longer -timeout, or -timeout 0")
	}
}
