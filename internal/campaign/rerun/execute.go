package rerun

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// Position is how far a run has got.
type Position struct {
	At    time.Duration `json:"at_ns"` // on the history's clock
	Phase string        `json:"phase"`
	// Overdue reports that the run has exceeded its planned length.
	Overdue bool `json:"overdue,omitempty"`
	// Unready are the restarted nodes that the run is waiting for.
	Unready []int `json:"unready,omitempty"`
}

// PositionOf returns the position of a run in progress.
func PositionOf(s harness.Snapshot) Position {
	return Position{At: s.Elapsed, Phase: s.Phase, Overdue: s.Elapsed > s.Total, Unready: s.Unready}
}

// String returns the time, and what the run is waiting for with the flag that limits the wait.
func (p Position) String() string {
	at := "at " + textfmt.Seconds(int64(p.At), 1) + " s"
	switch {
	case len(p.Unready) > 0:
		nodes := xslices.Map(p.Unready, func(n int) string { return "n" + strconv.Itoa(n) })
		return fmt.Sprintf("%s, waiting for %s to be ready (--start-timeout)", at, textfmt.List(nodes))
	case p.Phase == harness.PhaseSettle:
		return at + ", waiting for the replicas (--settle)"
	case p.Phase == history.PhaseRecovery && p.Overdue:
		return at + ", waiting for all nodes to serve (--recover-within)"
	}
	return fmt.Sprintf("%s, in the phase %q", at, p.Phase)
}

// timeLimit ends a context when the time of [Config.For] has passed since the first call of start.
type timeLimit struct {
	start func()
	stop  func()
}

func withTimeLimit(ctx context.Context, limit time.Duration) (context.Context, timeLimit) {
	ctx, cancel := context.WithCancel(ctx)
	return ctx, timeLimit{stop: cancel, start: sync.OnceFunc(func() {
		if limit > 0 {
			timer := time.AfterFunc(limit, cancel)
			context.AfterFunc(ctx, func() { timer.Stop() })
		}
	})}
}

// execute carries out a run. If ctx ends it, the report counts it as unfinished.
func (s *series) execute(ctx context.Context, spec experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
	spec.RejectMasked = false // These faults have sufficed for a failure.

	var last *Position
	progress := o.Progress
	o.Progress = func(now harness.Snapshot) {
		s.limit.start() // The programs are built by now, which does not count.
		if ctx.Err() == nil {
			last = new(PositionOf(now))
		}
		if progress != nil {
			progress(now)
		}
	}
	out, err := experiment.Execute(ctx, spec, o)
	if ctx.Err() != nil && last != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.unfinished++; s.furthest == nil || last.At > s.furthest.At {
			s.furthest = last
		}
	}
	return out, err
}
