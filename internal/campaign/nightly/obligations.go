package nightly

import (
	"context"
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// enoughRuns is the sample from which too many undecided runs are no longer attributed to chance.
const enoughRuns = 12

// require returns the planner of a spec's setting and faults. The first call enters its promises as obligations.
func (n *night) require(s experiment.Spec) *planner.Planner {
	for _, p := range n.planners {
		if p.Spec.World == s.World && p.Spec.Nemesis == s.Nemesis && n.cfg.rowOf(&p.Spec) == n.cfg.rowOf(&s) {
			return p
		}
	}
	checked := checkers.SortClaims(slices.Concat(s.Judged(), s.Claimed()))
	s.Claims = slices.DeleteFunc(checked, func(c checkers.Claim) bool {
		d, _ := checkers.Define(c)
		return d.Incidental && len(checked) > 1
	})
	s.Promised = true
	r := planner.Request{Spec: s, Pinned: n.cfg.chosen(new(s)), Options: n.cfg.withSelf(experiment.Options{})}
	r.RunProbe = n.runProbe
	r.Rounds = math.MaxInt // the stages bound them by time
	if n.cfg.namedFaults(s.World) == "" {
		r.DefaultFaults = "all"
		allFaults := experiment.Simulated(s.World) || nemesis.IsAll(n.cfg.DockerNemesis)
		r.AnyFault = allFaults && s.SettingDefaults().Nemesis == ""
	}
	p := planner.New(&n.ledger, r)
	n.planners = append(n.planners, p)
	return p
}

// nextNeeded plans a run for an undecided cell, or else for one of some obligations in a world.
func (n *night) nextNeeded(stage *Stage, world string, unmet []ledger.Obligation) (experiment.Spec, bool) {
	if undecided := n.undecidedSpecs(stage); len(undecided) > 0 {
		return n.reseeded(undecided[0]), true
	}
	return n.serve(world, unmet)
}

// undecidedSpecs returns a spec of each series that is unknown but could still hold with enoughRuns, because one
// undecided run in two says little.
func (n *night) undecidedSpecs(stage *Stage) (specs []experiment.Spec) {
	for _, series := range n.ledger.Counts.Keys() {
		s, inStage := stage.specs[series]
		count := n.ledger.Counts[series]
		if inStage && count.Status() == tally.Unknown && tally.Tolerated(count.Undecided, enoughRuns) {
			specs = append(specs, s)
		}
	}
	return specs
}

func (n *night) reseeded(s experiment.Spec) experiment.Spec {
	s.Seed = n.seed(settleSeeds + n.settled)
	n.settled++
	return s
}

// serve plans a run for an obligation of a world that has attempts left.
func (n *night) serve(world string, unmet []ledger.Obligation) (experiment.Spec, bool) {
	for _, p := range n.planners {
		if p.Spec.World != world {
			continue
		}
		if run, ok := p.Retry(unmet); ok {
			run.Spec.Claims = nil // only the promises under its faults
			return n.reseeded(run.Spec), true
		}
	}
	return experiment.Spec{}, false
}

// settle makes the simulated runs that the ledger still needs. Those on which the verdict depends may use
// the reserve for shrinking, if nothing has failed.
func (n *night) settle(ctx context.Context, stage *Stage) {
	for ctx.Err() == nil && n.left(n.deadline()) > 4*n.pace {
		unmet := n.ledger.Blocking()
		if n.left(n.searchEnd()) > 0 {
			unmet = append(unmet, n.ledger.Unmet()...)
		} else if len(n.summary.Failures) > 0 {
			return
		}
		s, needed := n.nextNeeded(stage, n.simulated(), unmet)
		if !needed {
			return
		}
		r := n.execute(ctx, s, experiment.Options{})
		n.enter(ctx, stage, &r)
	}
}
