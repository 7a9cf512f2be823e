package hunt

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// execute executes a run, and adds to the observation what only its world shows.
func (h *hunter) execute(
	ctx context.Context, run *experiment.Run, options experiment.Options, o *observation,
) (*trial.Outcome, error) {
	if !h.world.Simulated {
		return h.executeInRealTime(ctx, run, options, o)
	}

	if s := run.Spec(); h.Log != nil && !s.Told() { // No command repeats it, only the plan in its entry.
		options.Replay = []string{}
	}
	if h.world.Compiled {
		return h.executePrograms(ctx, run, options, o)
	}
	return h.executeRun(run, ctx, options)
}

// executePrograms also records the log lines and the code of the nodes.
func (h *hunter) executePrograms(
	ctx context.Context, run *experiment.Run, options experiment.Options, o *observation,
) (*trial.Outcome, error) {
	logs := logReader{secrets: redact.New(h.Base.Subject.Secrets), seen: map[string]bool{}}
	o.Cover = new(instrument.Cover)
	options.Cover = o.Cover
	options.LogLines = logs.line

	built := false
	options.Built = func() {
		built = true
		if h.Run.Built != nil {
			h.Run.Built()
		}
	}

	out, err := h.executeRun(run, ctx, options)
	if !built {
		o.unbuilt = err
	}
	if out != nil {
		o.behaviours = logs.behaviours()
		o.Cover.Nodes = nil
	}
	return out, err
}

// executeInRealTime saves a run while it happens, stops it at the first certain violation, and measures it.
func (h *hunter) executeInRealTime(
	ctx context.Context, run *experiment.Run, options experiment.Options, o *observation,
) (out *trial.Outcome, err error) {
	if h.Out != "" {
		if options.Dir, err = results.Create(h.Out, o.test.Name); err != nil {
			o.unbuilt = err
			return nil, err
		}
		o.Dir = options.Dir
	}

	w, began := h.plan.SpaceOf(&o.test), budgetclock.Now()
	options.StopOn = slices.DeleteFunc(run.Claims(), func(c checkers.Claim) bool { return !w.Counts(run, c) })
	options.FailFast = !h.KeepGoing
	options.Progress = func(s harness.Snapshot) {
		o.timings.Start = cmp.Or(o.timings.Start, budgetclock.Since(began))
		if h.Run.Progress != nil {
			h.Run.Progress(s)
		}
	}

	out, err = h.executeRun(run, ctx, options)
	o.Elapsed = budgetclock.Since(began)
	if errors.Is(err, node.ErrNoEngine) || errors.Is(err, node.ErrNoNamespaces) {
		o.unbuilt = err
	}
	if out == nil {
		return nil, err
	}

	if experiment.CheckDurable(w.Calm) == nil || w.NamedFaults() != nil { // Any other store may write nothing.
		o.misplaced = misplacedData(out.Run.Account.Disks)
	}
	for _, f := range out.Run.History.Faults {
		repair := func(p harness.PlannedFault) bool { return p.AfterOutage && *p.ID == f.ID }
		if f.Effect.OK && f.InForce.OK && f.Recovery.OK && !slices.ContainsFunc(out.Run.Account.Planned, repair) {
			o.episodes++
		}
	}
	return out, err
}

// logStart announces a run in real time, which takes long enough for the user to wonder.
func (h *hunter) logStart(run *planner.Run) {
	if h.world.Simulated || h.Run.Logf == nil {
		return
	}

	name := run.Entry.Name
	if run.Entry.Random {
		name = "random faults"
	}
	h.Run.Logf("run %d: %s (%s)", run.Index+1, name, cmp.Or(run.Spec.Nemesis, catalogue.NoFault))
}

// Timings are what a hunt has measured of a real system. Each is 0 until it is measured.
type Timings struct {
	// Start is the shortest time until a new cluster served. The first start may include building an image.
	Start time.Duration `json:"start_ns,omitempty"`
	// Failover is the time from a fault on the leader until another node served writes: the largest median of a run.
	Failover time.Duration `json:"failover_ns,omitempty"`
}

func (t *Timings) add(other Timings) {
	t.Start = cmp.Or(min(t.Start, other.Start), t.Start, other.Start)
	t.Failover = max(t.Failover, other.Failover)
}

// mostUndecided is how many undecided runs keep their directories.
const mostUndecided = 3

// discardUnlessUndecided keeps only the directories of the first undecided runs.
func (h *hunter) discardUnlessUndecided(o *observation) {
	if o.Dir == nil || o.Status() != tally.Unknown || o.Excused() || h.keptUndecided == mostUndecided {
		o.Discard()
		return
	}

	h.keptUndecided++
	h.note("Run %d was undecided, and is saved in %s", o.Number+1, o.Dir.Path())
}

func seconds(d time.Duration) string { return textfmt.Span(d.Round(100 * time.Millisecond)) }
