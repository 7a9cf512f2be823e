package gotest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
)

// started is when the timeout of go test began, or shortly before.
var started = time.Now()

// errNoTime is the error of a run that was not started. The ledger classifies such a run as stopped.
var errNoTime = fmt.Errorf("the run would not end before the timeout of go test: %w", context.Canceled)

// A deadline keeps a test within the timeout of go test, which would abort all tests with a panic. It never stops a
// run, so a system that hangs still fails. It is safe for concurrent use.
type deadline struct {
	end     time.Time
	timeout time.Duration // 0 if there is none
	reserve time.Duration // for a failure's report, and for the package's other tests

	mu      sync.Mutex
	slowest time.Duration // of the runs so far, beyond their nominal length
	cut     bool          // a run was refused
}

func deadlineOf(t *testing.T) *deadline {
	end, bounded := t.Deadline()
	if !bounded {
		return new(deadline)
	}
	d := &deadline{end: end, timeout: end.Sub(started)}
	if given.during == 0 { // Otherwise the user has divided the time.
		d.reserve = d.timeout / 10
	}
	return d
}

// admits reports whether a run of a nominal length may start. After one refusal, none may.
func (d *deadline) admits(length time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.timeout > 0 && time.Until(d.end) < length+d.slowest+d.reserve {
		d.cut = true
	}
	return !d.cut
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

// needed estimates a timeout that leaves time for so many further runs. It returns 0 unless a run was refused.
func (d *deadline) needed(runs int, length time.Duration) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.cut {
		return 0
	}
	further := time.Duration(runs) * (length + max(d.slowest, time.Second))
	return (d.timeout + further*10/9).Truncate(time.Minute) + time.Minute
}

// skipIfCut ends a test that has found nothing, if the deadline has refused one of its runs.
func (k *test) skipIfCut(done int) {
	k.Helper()
	needed := k.deadline.needed(k.planned, campaign.NominalTime(&k.base))
	if needed == 0 {
		return
	}
	k.preventCaching()
	text := fmt.Sprintf("skipped after %s, because the next might not end before the timeout: "+
		"use -timeout %.0fm, and more if other tests follow", textfmt.Plural(done, "run"), needed.Minutes())
	if !testing.Verbose() {
		k.print(text)
	}
	k.Skip(text)
}
