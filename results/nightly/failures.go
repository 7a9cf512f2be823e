package nightly

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/hunt"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/results/trial"
)

// executed is a finished run, seen in the light of its setting's promises.
type executed struct {
	spec experiment.Spec
	cell string
	out  *trial.Outcome // nil if nothing was recorded
	err  error
	took time.Duration

	expect   func(checkers.Claim) subject.Expectation
	promised []checkers.Result // the results of promised claims
	broken   []checkers.Claim  // the promises that were broken
	known    *campaign.Known   // the known failure that it repeats, if any
}

func (n *night) execute(ctx context.Context, s experiment.Spec, o experiment.Options) executed {
	began := n.cfg.now()
	out, err := experiment.Execute(ctx, s, o)
	r := newExecuted(s, out, err)
	r.took = n.cfg.now().Sub(began)
	return r
}

func newExecuted(s experiment.Spec, out *trial.Outcome, runErr error) executed {
	d, err := s.Deployed()
	r := executed{spec: s, cell: cellName(&s, &d), out: out, err: runErr, expect: d.Expect}
	if err != nil || out == nil { // an invalid spec is the cause of runErr
		return r
	}
	for _, result := range out.Results {
		if d.Expect(result.Claim).Holds {
			r.promised = append(r.promised, result)
			if result.Verdict == checkers.Broken {
				r.broken = append(r.broken, result.Claim)
			}
		}
	}
	return r
}

// save gives a simulated run that failed a run directory, and adds it to the summary. The first
// failure of its kind is shrunk for up to a fiftieth of the budget. Others, and known failures,
// are saved as they are.
func (n *night) save(ctx context.Context, stage *Stage, r *executed) error {
	o := campaign.SaveOptions{Root: n.runsDir()}
	seen := slices.ContainsFunc(n.summary.Failures, func(f Failure) bool {
		return f.Test.Setting == r.spec.Setting && len(r.broken) > 0 && slices.Contains(f.Claims, r.broken[0])
	})
	if len(r.broken) > 0 && r.err == nil && r.known == nil && !seen {
		o.Claim, o.Time, o.Seeds = r.broken[0], min(n.cfg.Budget/50, n.left(n.until(100))), hunt.ShrinkSeeds
		r.spec.Claims = r.broken[:1]
	}
	saved, err := campaign.Save(ctx, r.spec, o)
	if saved.Dir == nil {
		return fmt.Errorf("running %s again for its counterexample: %w", r.spec.Name(), err)
	}
	again := newExecuted(saved.Spec, saved.Outcome, err)
	again.cell, again.known = r.cell, r.known
	n.addFailure(stage, &again, saved.Dir)
	return nil
}

// addFailure adds a saved run to the summary if it broke a promise or failed.
func (n *night) addFailure(stage *Stage, r *executed, dir *results.Dir) {
	f := Failure{Stage: stage.Name, Cell: r.cell, Claims: r.broken, Command: results.JoinCommand(r.spec.Command()), Path: filepath.ToSlash(dir.Path()), known: r.known}
	if run, err := results.Peek(dir.Path()); err == nil {
		f.Test, f.Command = run.Test, run.Test.ReplayCommand()
		if r.out != nil && experiment.Simulated(r.spec.World) {
			f.Test.HistoryHash = r.out.Hash
		}
	}
	switch {
	case r.err != nil:
		f.Reason = "the run failed: " + r.err.Error()
	case len(r.broken) > 0:
		claim := r.broken[0]
		f.Reason = fmt.Sprintf("%s: %s (promised: %s)", claim, r.out.Result(claim).Reason, r.expect(claim).Reason)
	default:
		return
	}
	n.summary.Failures = append(n.summary.Failures, f)
}
