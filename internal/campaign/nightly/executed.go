package nightly

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/symptom"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// executed is a finished run with the results of its setting's promises.
type executed struct {
	spec  experiment.Spec
	scope Scope
	out   *trial.Outcome // nil if nothing was recorded
	err   error
	took  time.Duration
	dir   *results.Dir // nil if it has none

	promised []checkers.Result // the results of promised claims
	broken   []checkers.Result // those that were broken, ordered by symptom.BySeverity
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
	plan := s.Plan
	plan.N, plan.R, plan.W = d.N, d.R, d.W
	r := executed{spec: s, scope: scopeOf(plan), out: out, err: runErr}
	if err != nil || out == nil { // An invalid spec is the cause of runErr.
		return r
	}
	for _, result := range out.Results {
		if d.Expect(result.Claim).Holds {
			r.promised = append(r.promised, result)
			if result.Verdict == checkers.Broken {
				r.broken = append(r.broken, result)
			}
		}
	}
	slices.SortStableFunc(r.broken, symptom.BySeverity)
	return r
}

func (r *executed) command() string { return results.JoinCommand(r.spec.Command()) }

func (r *executed) path() string {
	if r.dir == nil {
		return ""
	}
	return filepath.ToSlash(r.dir.Path())
}

// count adds a run to its cell, and records its failure if it has one.
func (n *night) count(stage *Stage, r *executed) {
	if r.out != nil {
		n.summary.CrossCheck.Add(checkers.CrossCheckOf(r.out.Results))
	}
	switch {
	case stage.add(r):
		n.addFailure(stage, r)
	case r.known != nil:
		n.passed = append(n.passed, r.known.Name)
	}
}
