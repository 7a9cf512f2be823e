package nightly

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// classify classifies a run by all promises of its setting, and places it in a cell.
func (n *night) classify(ctx context.Context, run planner.Run, out *trial.Outcome, err error) planner.Result {
	run.Stated = slices.Concat(run.Stated, ordinaryClaims(checkers.Claims()))
	r := run.Classify(ctx, out, err)
	if r.Status() == tally.Failed && endsSearch(&run.Spec, err) {
		r = run.Classify(ctx, out, errors.Join(err, context.Canceled))
		r.Err = err
	}

	r.Cell = ledger.Cell{Group: r.Spec.World, Name: n.cfg.scopeOfRun(&r).label(), Extra: r.Series.Extra}
	if r.Status() != tally.Held {
		r.Command = results.JoinCommand(r.Spec.Command())
	}
	return r
}

// execute makes a run, on any goroutine.
func (n *night) execute(ctx context.Context, run planner.Run, o experiment.Options) planner.Result {
	if experiment.WorldNamed(run.Spec.World).Compiled {
		o.Cover = new(instrument.Cover)
	}

	began := n.cfg.now()
	out, err := experiment.Execute(ctx, run.Spec, n.cfg.withSelf(o))
	r := n.classify(ctx, run, out, err)
	r.Elapsed = n.cfg.now().Sub(began)
	r.Cover = o.Cover
	return r
}

// executePlanned is execute for a run that counts. One in real time cannot be repeated, so it is saved as it goes.
func (n *night) executePlanned(ctx context.Context, run planner.Run) planner.Result {
	if experiment.Simulated(run.Spec.World) {
		return n.execute(ctx, run, experiment.Options{Reach: run.Entry == nil})
	}
	row := n.cfg.rowOf(&run.Spec)
	n.progress("%s: %s", run.Spec.World, row)
	dir, err := results.Create(n.runsDir(), run.Spec.Name())
	if err != nil {
		return n.classify(ctx, run, nil, err)
	}
	showPhase := func(s harness.Snapshot) { n.progress("%s: %s, %s", run.Spec.World, row, s.Phase) }
	r := n.execute(ctx, run, experiment.Options{Dir: dir, Logf: n.progress, Progress: showPhase})
	r.Dir, r.Path = dir, filepath.ToSlash(dir.Path())
	return r
}

// endsSearch reports whether no other run could succeed after an error. It is no failure of the store, and stops the run
// like an interrupt. [night.noteStopped] then reports it.
func endsSearch(s *experiment.Spec, err error) bool {
	lacksWorld := errors.Is(err, node.ErrNoEngine) || errors.Is(err, node.ErrNoNamespaces) || errors.Is(err, node.ErrNoFaultyDisks)
	invalid := !experiment.Simulated(s.World) && s.Validate() != nil
	return lacksWorld || invalid || errors.Is(err, clientcheck.ErrClient)
}

// noteStopped handles a run that has no verdict.
func (n *night) noteStopped(ctx context.Context, r *planner.Result) {
	switch {
	case errors.Is(r.Err, clientcheck.ErrClient):
		n.abort(r.Err)
	case r.Dir == nil:
	case errors.Is(context.Cause(ctx), context.DeadlineExceeded): // It may have waited for a system that is stuck.
		n.ledger.Gap("%s had not ended when the time was up; see %s, or %s", r.Cell.Name, r.Path, n.raiseFor(0))
		return
	case ctx.Err() == nil && r.Err != nil:
		n.ledger.Gap("%s was not run %s: %v", label.Setting(n.cfg.Subject.Name, r.Spec.Setting),
			experiment.Where(r.Spec.World), r.Err)
	}
	r.Discard()
}

// notePlanned handles a run that a series has entered.
func (n *night) notePlanned(ctx context.Context, r *planner.Result) (proceed bool) {
	n.overhead[r.Spec.World] = max(0, r.Elapsed-campaign.NominalTime(&r.Spec))
	if isOrdinary(r) {
		n.ordinary[n.cfg.rowOf(&r.Spec)]++
		n.canaries.see(r)
		n.survey.see(n.counted, r.Outcome)
	}
	n.noteRun(ctx, r, nil)
	n.progress("%s: %s, %s", r.Spec.World,
		textfmt.Plural(n.summary.runs(r.Spec.World), "run"), textfmt.Plural(len(n.summary.Failures), "failure"))
	return true
}

// isOrdinary selects the simulated runs with new seeds, whose mix is the same in every nightly run.
func isOrdinary(r *planner.Result) bool {
	return experiment.Simulated(r.Spec.World) && r.Cell.Group == r.Spec.World && r.Entry == nil && r.Outcome != nil
}

// enter adds a run of a known failure, which may be nil, or of the matrix.
func (n *night) enter(ctx context.Context, r *planner.Result, known *entry) {
	if r.Status() == tally.Interrupted {
		n.noteStopped(ctx, r)
		return
	}
	r.Number = n.counted
	n.ledger.Add(r.Run)
	n.noteRun(ctx, r, known)
}

// show updates the cell of an entered run.
func (n *night) show(r *planner.Result, known *entry) {
	stage, scope := n.summary.stage(r.Cell.Group), n.cfg.scopeOfRun(r)
	if !r.Series.Extra || r.Status() != tally.Unknown || known != nil { // the ledger names undecided aimed runs
		c := stage.cell(scope)
		stage.project(c, n.ledger.SumOf(stage.Name, c.Name))
		if r.Err == nil && r.Entry == nil && known == nil {
			c.Availability.add(availabilityOf(r.Outcome.Run.History))
		}
	}
	if r.Status() == tally.Held && !experiment.Simulated(r.Spec.World) {
		stage.addPass(scope, new(r.Outcome.Record()), r.Answers)
	}
}

// noteRun saves the failure of an entered run at once, and removes its directory unless the summary refers to it.
func (n *night) noteRun(ctx context.Context, r *planner.Result, known *entry) {
	n.show(r, known)
	n.code.Add(r.Cover)
	coverage.ExpectLogs(&n.ledger, coverage.ExpectedIn(r.Outcome))
	if n.see(r, known) {
		n.publish(ctx)
	}
	if r.Path == "" {
		return
	}
	n.measureRates(r)
	isExample := func(s *sighting) bool { return s.example.Path == r.Path }
	if r.Reported() || n.summary.refersTo(r.Path) || slices.ContainsFunc(n.sightings, isExample) {
		n.saved = append(n.saved, r.Path)
	} else {
		r.Discard()
	}
}
