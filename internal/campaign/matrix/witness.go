package matrix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// merit ranks the runs that broke a claim: one that broke it as a promise, then an ordinary one, then any other.
func merit(run *planner.Result, claim checkers.Claim) int {
	switch {
	case run == nil:
		return 0
	case run.Verdict(claim) == checkers.Broken && !run.Ignored:
		return brokenPromise
	case run.Cell.Extra:
		return 1
	}
	return 2
}

const brokenPromise = 3

// noteFailures keeps a run that is the best example of something in its cell, and announces a broken promise.
func (w *sweep) noteFailures(ctx context.Context, cl *cell, run *planner.Result) {
	if run.Excused() {
		return
	}
	if cl.failed == nil && run.Status() == tally.Failed {
		cl.failed = run
		if w.Out != "" {
			_, err := trial.SaveFailedStart(run.Err, w.Out) // The run's error then names the directory.
			w.err = errors.Join(w.err, err)
		}
	}
	var promises []checkers.Claim
	for _, a := range slices.Concat(run.Answers, run.Uncounted) {
		if a.Verdict != checkers.Broken || merit(run, a.Claim) <= merit(cl.witnesses[a.Claim], a.Claim) {
			continue
		}
		cl.witnesses[a.Claim] = run
		if merit(run, a.Claim) == brokenPromise {
			promises = append(promises, a.Claim)
		}
	}
	if promises == nil {
		return
	}
	where := cl.row.label
	if run.Spec.Nodes > cl.row.spec.Nodes { // an aimed run has enlarged the cluster
		where += " on " + textfmt.Plural(run.Spec.Nodes, "node")
	}
	w.announce(ctx, run, fmt.Sprintf("%s: %s under %s, seed %d", checkers.ListClaims(promises), where, cl.mix.Name, run.Seed))
}

// announce saves and reports a run that broke promises, even after an interrupt.
func (w *sweep) announce(ctx context.Context, run *planner.Result, what string) (line string) {
	if run.Dir == nil && w.Out != "" {
		w.err = cmp.Or(w.err, w.saveRun(context.WithoutCancel(ctx), run))
	}
	line = "BROKEN  " + what
	if run.Dir != nil {
		line += "; see " + run.Dir.Path()
	}
	if w.Announce != nil {
		w.Announce(line)
	}
	return line
}

// saveRun repeats a simulated run to write its directory. The same matrix gives it the same name.
func (w *sweep) saveRun(ctx context.Context, run *planner.Result) error {
	o := campaign.SaveOptions{Root: w.Out, Name: func(*experiment.Spec) string { return run.Name }, Replace: true}
	if run.Err == nil {
		o.Run.Known = run.Outcome
	}
	saved, err := w.save(ctx, run.Spec, o)
	failedAsBefore := run.Err != nil && saved.Outcome != nil
	if err != nil && !failedAsBefore {
		return fmt.Errorf("running %s again for its counterexample: %w", run.Name, err)
	}
	run.Dir = saved.Dir
	return nil
}

// wantsExample reports whether a cell is to have the path of its counterexample.
func (w *sweep) wantsExample(c results.Cell, witness *planner.Result) bool {
	return c.Broken > 0 && w.Out != "" &&
		(!w.OneExample || !w.hasExample || c.Expected == results.Holds || witness.Dir != nil)
}

// link gives some cells the path of their counterexample, which may have to be saved first.
func (w *sweep) link(run *planner.Result, cells []*results.Cell) {
	if run.Dir != nil {
		for _, c := range cells {
			c.Path = filepath.ToSlash(run.Dir.Path())
		}
		return
	}
	w.series.Rerun(func(ctx context.Context) campaign.Delivery {
		err := w.saveRun(ctx, run)
		if err != nil && ctx.Err() != nil {
			return nil
		}
		return func() bool {
			w.err = cmp.Or(w.err, err)
			if run.Dir != nil {
				w.link(run, cells)
			}
			return w.err == nil
		}
	})
}
