package planner

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// This file derives runs from what a subject declares: its actions, and the quorums that its promises cover.

// forEachAction returns the steps of a scenario. Those that are given for each action are repeated with its name.
func (a *fitter) forEachAction(e *catalogue.Entry) (all []catalogue.Step) {
	d, _ := a.Spec.Deployed() // The request is valid.
	actions := nemesis.ClusterOf(d.System, a.Spec.Nodes).Routine()
	if e.During == catalogue.Action { // The crash is armed on the lead, so the action has to run there.
		actions = xslices.Filter(actions, func(x harness.Action) bool { return x.Target == "" || x.Target == "leader" })
	}

	for _, step := range e.Steps {
		if step.PerAction == nil {
			all = append(all, step)
			continue
		}
		for _, action := range actions {
			for _, inner := range step.PerAction {
				if inner.Faults != nil && inner.Faults[0].Kind == harness.ActionKind {
					inner.Faults = []nemesis.Spec{namedAction(action, inner.Faults[0])}
				}
				all = append(all, inner)
			}
		}
	}
	return all
}

// namedAction returns an action with the target of a step, unless the subject has given it one.
func namedAction(action harness.Action, step nemesis.Spec) nemesis.Spec {
	step.Variant = action.Name
	if action.Target != "" {
		step.Options = ""
	}
	return step
}

// expectDeclared enters each action and membership change of a run. It is an omission of its own until
// some run has decided a claim under it.
func (r *Request) expectDeclared(l *ledger.Ledger, run *Run) {
	for _, series := range r.declaredIn(run) {
		l.Plan(series, ledger.Plan{})
	}
}

// explainDeclared notes that a run has tried its actions and membership changes, so time has not ruled them out.
func (r *Request) explainDeclared(l *ledger.Ledger, run *Run) {
	for _, series := range r.declaredIn(run) {
		l.Explain(series, "it failed in every run, or no node was in the state of its target")
	}
}

// declaredIn returns the series of the actions and membership changes of a run.
func (r *Request) declaredIn(run *Run) (all []ledger.Series) {
	faults, _ := run.Spec.FaultList() // The run is valid.
	for _, f := range faults {
		if f.Kind == harness.ActionKind || f.Reconfigures() {
			all = append(all, ledger.Part(r.scope(), ledger.Fault, ledger.FaultName(f)))
		}
	}
	return all
}

// withLeastRedundancy returns a fitter for the smallest quorums that the setting's promises cover with a rule. It wants
// only those promises, because the author may have made the others for the default quorums alone.
func (a *fitter) withLeastRedundancy() (*fitter, error) {
	s := withFaults(a.Spec, nil)
	setting, _ := s.Subject.Setting(s.Setting) // The request is valid.
	usual, _ := s.Deployed()

	var ruled []checkers.Claim
	for _, c := range a.wanted {
		hasRule := func(p subject.Promise) bool { return p.Claim == c && p.If != "" }
		if slices.ContainsFunc(setting.Promises, hasRule) && usual.Expect(c).Holds {
			ruled = append(ruled, c)
		}
	}
	if ruled == nil || s.R != 0 || s.W != 0 || a.pins("n") {
		return nil, errors.New("no promise has a rule about quorums that the run may choose")
	}

	// A store whose nodes all hold every key may pass N on without heeding it.
	leastN := usual.N
	if s.Nodes > usual.N || a.can.ExtraNodes {
		leastN = 1
	}
	if !shrinkQuorums(&s, leastN, usual, ruled) {
		return nil, errors.New("the promises cover no smaller quorums")
	}

	bare := *a
	bare.Request = new(*a.Request)
	bare.Spec = withFaults(s, a.listed)
	bare.wanted = checkers.SortClaims(append(ruled, checkers.NoCrash))
	bare.flags = fmt.Sprintf("--n %d --r %d --w %d", s.N, s.R, s.W)
	return &bare, nil
}

// shrinkQuorums gives a spec the fewest replicas, and then the smallest read quorum, with which some claims are promised.
// It reports whether that leaves less redundancy than usual.
func shrinkQuorums(s *experiment.Spec, leastN int, usual subject.Deployed, claims []checkers.Claim) bool {
	for s.N = leastN; s.N <= usual.N; s.N++ {
		for s.R = 1; s.R <= s.N; s.R++ {
			for s.W = 1; s.W <= s.N; s.W++ {
				promised := Promises(s)
				lapses := func(c checkers.Claim) bool { return !promised(c) }
				if s.Validate() == nil && !slices.ContainsFunc(claims, lapses) {
					return s.N < usual.N || s.R < usual.R
				}
			}
		}
	}
	return false
}
