package nightly

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// executed is a classified run, with what is needed to describe and save it.
type executed struct {
	ledger.Run
	spec  experiment.Spec
	scope Scope
	out   *trial.Outcome // nil if nothing was recorded
	err   error
	took  time.Duration
	dir   *results.Dir // nil if it has none
	known *entry       // the known failure that it repeats, if any
	// ordinary marks the simulated runs with new seeds, whose mix is the same in every nightly run.
	ordinary bool
}

func (n *night) execute(ctx context.Context, s experiment.Spec, o experiment.Options) executed {
	return n.executePlanned(ctx, planner.Run{Spec: s}, o)
}

func (n *night) executePlanned(ctx context.Context, run planner.Run, o experiment.Options) executed {
	began := n.cfg.now()
	out, err := experiment.Execute(ctx, run.Spec, o)
	r := newExecuted(ctx, run, out, err)
	r.took = n.cfg.now().Sub(began)
	return r
}

// newExecuted classifies a run by the promises of its setting.
func newExecuted(ctx context.Context, planned planner.Run, out *trial.Outcome, runErr error) executed {
	s := planned.Spec
	d, _ := s.Deployed() // An invalid spec is the cause of runErr, and has no results.
	plan := s.Plan
	plan.N, plan.R, plan.W = d.N, d.R, d.W
	run := planned.Classify(ctx, out, runErr, planner.Promises(&s))
	return executed{Run: run, spec: s, scope: scopeOf(plan), out: out, err: runErr}
}

// excused reports whether the run is an undecided repetition of a shrunk failure. Such a run may be too
// short to hold a claim, so it counts only if it fails again.
func (r *executed) excused() bool {
	shrunk := experiment.Simulated(r.spec.World) || r.Activity.Small
	return r.known != nil && shrunk && r.Status() == tally.Unknown
}

func (r *executed) command() string { return results.JoinCommand(r.spec.Command()) }

func (r *executed) path() string {
	if r.dir == nil {
		return ""
	}
	return filepath.ToSlash(r.dir.Path())
}

// enter counts a run, however it ended, and saves its failure at once.
func (n *night) enter(ctx context.Context, stage *Stage, r *executed) {
	if n.count(stage, r) {
		n.publish(ctx)
	}
}

// count adds a run to the ledger and to its cell. It reports whether it may be a further failure.
func (n *night) count(stage *Stage, r *executed) bool {
	if errors.Is(r.err, clientcheck.ErrClient) && r.Status() == tally.Failed {
		n.abort(r.err)
		return false
	}
	if r.Status() == tally.Interrupted {
		return false
	}
	r.Number = n.counted
	if !r.Series.Extra {
		r.Series.Name = r.scope.label() + " (" + stage.Name + ")"
	}
	n.counted++
	if r.excused() {
		n.ledger.AddIgnored(r.Series.Scope, "undecided repetitions")
	} else {
		n.ledger.Add(r.Run)
	}
	if r.out != nil {
		n.summary.CrossCheck.Add(checkers.CrossCheckOf(r.out.Results))
	}
	if !r.Series.Extra || r.Status() != tally.Unknown { // the ledger names undecided aimed runs
		stage.add(r)
	}
	if r.ordinary {
		n.ordinary[n.cfg.rowOf(&r.spec)]++
	}
	return n.see(stage, r)
}
