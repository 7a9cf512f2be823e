package nightly

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// This file spends the end of the budget on the simulated failures. Its experiments separate or join them; see group.go.

// triage examines the failures, and then shrinks and measures those that lack this.
func (n *night) triage(ctx context.Context) {
	n.runControls(ctx)
	until := n.deadline().Add(-min(n.savingTime(), n.left(n.deadline())/4))
	began := n.cfg.now()
	for ctx.Err() == nil {
		end := until
		if len(n.toShrink()) > 0 {
			end = began.Add(until.Sub(began) * 3 / 4)
		}
		if n.left(end) == 0 || !n.experiment(ctx, end) {
			break
		}
	}
	n.shrinkFailures(ctx)
	n.publish(ctx)
	n.removeUnusedRuns()
}

// experiment makes the most useful experiment, and reports whether one was left.
func (n *night) experiment(ctx context.Context, until time.Time) bool {
	groups := xslices.Filter(n.groups(), func(g *group) bool { return g.members[0].repeatable() })
	ctx, cancel := n.withDeadline(ctx, until)
	defer cancel()
	for i, g := range groups {
		for _, later := range groups[i+1:] {
			lead, other := g.members[0], later.members[0]
			if _, tried := lead.settings[other.setting]; !tried && !later.settled() && n.resembles(g, other) {
				n.tryInSetting(ctx, lead, other.setting)
				return true
			}
		}
	}
	for _, g := range groups {
		if lead := g.members[0]; !g.settled() && !lead.tried {
			n.examine(ctx, lead, ingredient.Known{})
			return true
		}
	}
	for _, g := range groups {
		for _, s := range g.doubtful() {
			if !s.tried {
				n.examine(ctx, s, ingredient.Known{Profile: g.profile, Accepted: n.acceptsByName(g)})
				return true
			}
		}
	}
	return false
}

// mostVariations bounds the runs that look for a failure under one change.
func mostVariations(world string) int {
	if experiment.WorldNamed(world).StateMachines {
		return 60
	}
	return 12
}

// vary executes the nth variation of a run with the checks of all its promises. It is not ok if the run cannot have
// a symptom. Its findings are not entered, because an experiment may have faults that the user did not ask for.
func (n *night) vary(ctx context.Context, s experiment.Spec, nth int, symptom failure.Kind) (_ planner.Result, ok bool) {
	if nth > 0 {
		s = campaign.Variation(s, nth)
	}
	s.Claims = nil
	s.Claims = xslices.AppendNew(s.Judged(), symptom.Claim)
	r := n.execute(ctx, planner.Run{Spec: s}, experiment.Options{})
	counted := slices.ContainsFunc(r.Answers, func(a ledger.Answer) bool { return a.Claim == symptom.Claim })
	return r, r.Err == nil && counted
}

// examine finds the ingredients that a sighting needs, and the symptoms that accompany it; see [ingredient.Examine].
func (n *night) examine(ctx context.Context, s *sighting, known ingredient.Known) {
	n.progress("examining: %s", s.example.Cell)
	s.tried = true
	counts := map[failure.Kind]int{}
	try := func(spec experiment.Spec, nth int) (*experiment.Spec, bool) {
		r, ok := n.vary(ctx, spec, nth, s.symptom)
		if !ok || !r.Has(s.symptom) {
			return nil, ok
		}
		for _, found := range r.Findings {
			counts[found.Symptom()]++
		}
		return &r.Spec, true
	}
	s.profile, s.spec = ingredient.Examine(s.spec, known, mostVariations(s.spec.World), try)
	if len(counts) == 0 && s.repeats != nil { // A reproducer checks only one claim.
		try(s.spec, 0)
	}
	s.examined = ctx.Err() == nil
	if len(counts) == 0 {
		return
	}
	s.with = nil
	for symptom, runs := range counts {
		if 2*runs > counts[s.symptom] {
			s.with = append(s.with, symptom)
		}
	}
}

// tryInSetting records whether the run of a sighting has its symptom in another setting too.
func (n *night) tryInSetting(ctx context.Context, s *sighting, setting string) {
	s.settings[setting] = false
	spec := s.spec
	spec.Schedule, _ = spec.Faults() // the run is valid
	spec.R, spec.W = n.cfg.Overrides.R, n.cfg.Overrides.W
	n.cfg.choose(&spec, setting)
	for nth := range mostVariations(spec.World) {
		r, ok := n.vary(ctx, spec, nth, s.symptom)
		s.settings[setting] = r.Has(s.symptom)
		if !ok || s.settings[setting] {
			return
		}
	}
}

// toShrink returns the simulated violations whose reproducers are not yet both small and measured.
func (n *night) toShrink() (waiting []*sighting) {
	for _, g := range n.current {
		lead := g.members[0]
		complete := g.entry != nil && lead == g.entry.repeated && g.entry.Test.Small && g.entry.Test.Recurrence != nil
		if lead.repeatable() && !lead.shrunk && !complete {
			waiting = append(waiting, lead)
		}
	}
	return waiting
}

// shrinkFailures divides the remaining time among the waiting failures.
func (n *night) shrinkFailures(ctx context.Context) {
	n.publish(ctx) // Each shrunk run is compared with the one that was saved for its failure.
	waiting := n.toShrink()
	for i, s := range waiting {
		n.progress("shrinking: %s", s.example.Cell)
		left := n.left(n.deadline())
		share := (left - min(left/2, n.savingTime())) / time.Duration(len(waiting)-i)
		if err := n.shrink(ctx, s, share*2/3); err != nil { // The rest is for measuring the failure's rate.
			n.note("the failure of %s was not shrunk, so the next nightly run tries again: %v", s.example.Cell, err)
		}
	}
}

// shrink replaces the saved run of a sighting with a smaller one.
func (n *night) shrink(ctx context.Context, s *sighting, limit time.Duration) error {
	if limit < time.Millisecond || ctx.Err() != nil {
		return errors.New("there was no time")
	}
	spec := s.spec
	spec.Claims = []checkers.Claim{s.symptom.Claim}
	o := campaign.SaveOptions{Root: n.runsDir(), Claim: s.symptom.Claim, MustShrink: true}
	o.Time = limit
	if n.cfg.clock != nil { // As in withDeadline, the machine's speed must not matter.
		o.Time = time.Hour
	}
	o.Seeds, o.Jobs = hunt.ShrinkSeeds, n.cfg.Workers
	o.SameNodes = n.cfg.Quorums != nil
	o.Admits = func(smaller *experiment.Spec) bool {
		return ingredient.Profile{Maybe: ingredient.Of(smaller)}.Has(s.profile.Needs...)
	}
	saved, err := campaign.Save(ctx, spec, o)
	if saved.Dir == nil {
		return err
	}
	if saved.Outcome == nil || !s.symptom.In(saved.Outcome.Results) {
		why := cmp.Or(err, errors.New("the smaller run has another failure"))
		return errors.Join(why, os.RemoveAll(saved.Dir.Path()))
	}
	s.shrunk = true
	original := n.exampleFor(s)
	n.adopt(ctx, s, &saved, err)
	n.keepIfDifferent(original, s, &saved)
	s.example.Test.Small = saved.Runs > 1
	if s.example.Test.Small {
		s.example.ShrunkTo = saved.Ops
	}
	n.checkpoint()
	return nil
}

// exampleFor returns the saved run of the failure that a sighting belongs to.
func (n *night) exampleFor(s *sighting) Failure {
	for _, g := range n.current {
		if slices.Contains(g.members, s) {
			return g.example().example
		}
	}
	return s.example
}

// keepIfDifferent keeps the original run of a shrunk sighting, if the two may show different bugs. It becomes a
// regression case, so later nightly runs still look for it after the other bug is fixed.
func (n *night) keepIfDifferent(original Failure, s *sighting, shrunk *campaign.Saved) {
	// Shrinking began with the result of the examination, which may already have lost the original's faults.
	run, err := results.Load(original.Path)
	if err != nil || run.History == nil || run.Verdicts == nil || !s.symptom.In(run.Verdicts.Results) {
		return // Saving it has failed, which is reported.
	}
	difference := experiment.Difference(run, trial.Report(shrunk.Outcome), s.symptom.Claim)
	if difference == "" {
		return
	}

	s.example.Original = &original
	s.example.Difference = difference

	unshrunk := original.Test
	unshrunk.Claims = []checkers.Claim{s.symptom.Claim}
	_, err = campaign.WriteCase(filepath.Join(n.cfg.Dir, campaign.CasesDir), unshrunk)
	n.saveErr = cmp.Or(n.saveErr, err)
}
