package timeline

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
)

// Window is a closed interval on the history's clock, in nanoseconds.
type Window struct{ From, To int64 }

// The bounds of a window that is open at one end.
const (
	Beginning = math.MinInt64
	End       = math.MaxInt64
)

// All is the whole run, from boot to shutdown.
var All = Window{Beginning, End}

const (
	lead         = int64(3 * time.Second)        // before a violation
	trail        = int64(500 * time.Millisecond) // after it
	afterHealing = int64(10 * time.Second)       // in which a system should have recovered
)

// Focus is the part of a run that explains a violation.
type Focus struct {
	Window
	// Why describes the window, as in "around the crash of node 1".
	Why string
	// Moments are the times of most interest, in the window.
	Moments []int64
}

// Focus chooses the default window for the violation with an index among those passed to [Open]. It
// is the whole run if there is no such violation, or if the logs are not aligned.
func (t *Timeline) Focus(violation int) Focus {
	if violation >= len(t.violations) || t.run.History == nil {
		return Focus{Window: All, Moments: t.faultMoments()}
	}
	f := t.focusOn(t.violations[violation])
	if !t.Aligned {
		f.Window, f.Why = All, ""
	}
	if first, ok := t.First(Beginning); ok && f.From != Beginning && first <= f.To {
		f.From = max(f.From, first)
	}
	// Whole milliseconds, so that the printed bounds select the same entries.
	const ms = int64(time.Millisecond)
	if f.From != Beginning {
		f.From -= (f.From%ms + ms) % ms
	}
	if f.To != End {
		f.To += (ms - f.To%ms) % ms
	}
	return f
}

func (t *Timeline) focusOn(v Violation) Focus {
	h, r := t.run.History, v.Result
	claim, _ := checkers.Define(r.Claim)
	var steps []int64
	for _, s := range v.Steps {
		o := &h.Ops[s.Op]
		if steps = append(steps, o.Call); o.Return != history.Never {
			steps = append(steps, o.Return)
		}
	}
	m, healed := violation.Locate(h, t.run.Account, r), lastHealed(h)
	around := Window{m.At - lead, m.At + trail}
	switch {
	case m.Evidence == violation.Watched:
		return Focus{around, fmt.Sprintf("around the violation of %s", r.Claim), []int64{m.At}}
	case m.Evidence == violation.Crash:
		return Focus{around, fmt.Sprintf("around the crash of node %d", m.Nodes[0]), []int64{m.At}}
	case r.Claim == checkers.Recovers && healed != nil:
		return Focus{Window{healed.Start - lead, healed.End + afterHealing},
			"around the last fault, after which the system did not recover", append(steps, healed.Start, healed.End)}
	case claim.Replicas || r.Lost > 0: // The write can be lost at any later time.
		if steps == nil {
			steps = lastWrite(h, r.Key)
		}
		if steps != nil {
			return Focus{Window{slices.Min(steps) - lead, End},
				fmt.Sprintf("from before the write that broke %s, which shows only at the end", r.Claim),
				append(steps, h.End())}
		}
	case steps != nil:
		return Focus{Window{slices.Min(steps) - lead, slices.Max(steps) + trail}, fmt.Sprintf("around the violation of %s", r.Claim), steps}
	}
	if i := slices.IndexFunc(h.Phases, func(p history.Phase) bool { return p.Name == history.PhaseFaults }); i >= 0 && !claim.Told {
		return Focus{Window{h.Phases[i].Start - lead, End},
			fmt.Sprintf("from before the first fault, because no operation shows when %s broke", r.Claim),
			t.faultMoments()}
	}
	return Focus{Window: All, Moments: t.faultMoments()}
}

// lastHealed returns the fault that was healed last, or nil.
func lastHealed(h *history.History) (last *history.Fault) {
	for i := range h.Faults {
		if f := &h.Faults[i]; f.End != history.Never && (last == nil || f.End >= last.End) {
			last = f
		}
	}
	return last
}

// lastWrite returns when a key was last written, if it was.
func lastWrite(h *history.History, key int32) []int64 {
	for i := len(h.Ops) - 1; i >= 0; i-- {
		if o := &h.Ops[i]; o.Key == key && !o.F.ReadOnly() && o.Outcome != history.Fail {
			return []int64{o.Call}
		}
	}
	return nil
}

// faultMoments returns when the first faults and crashes happened, and the end of the run.
func (t *Timeline) faultMoments() (moments []int64) {
	const most = 7
	for _, e := range t.events {
		if (e.Kind == Fault || e.Kind == Crash) && len(moments) < most {
			moments = append(moments, e.At)
		}
	}
	return append(moments, End)
}
