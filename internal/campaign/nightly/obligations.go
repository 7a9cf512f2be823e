package nightly

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

const (
	// enoughRuns is the sample from which too many undecided runs are no longer attributed to chance.
	enoughRuns = 12
	// mostAttempts bounds the runs that are planned for one obligation.
	mostAttempts = 4
)

// require enters the promises of a spec's setting under each of its faults.
func (n *night) require(s experiment.Spec) {
	need := ledger.Default
	if n.cfg.namedFaults(s.World) != "" {
		need = ledger.Required
	}
	checked := slices.Concat(s.Judged(), s.Answered())
	s.Claims, s.Promised = nil, true
	n.required[campaign.ScopeOf(&s)] = s
	var promises ledger.Ledger
	campaign.Require(&promises, campaign.ScopeOf(&s), s, need)
	for o, e := range promises.Evidence {
		if !slices.Contains(checked, o.Claim) {
			continue
		}
		n.ledger.Require(o, e.Need)
		if n.duties[o] == nil {
			n.duties[o] = &duty{spec: &s}
		}
	}
}

// A duty has the spec from which an obligation came, and counts the runs that were planned for it.
type duty struct {
	spec     *experiment.Spec
	attempts int
}

// nextNeeded plans a run for an undecided cell, or else for one of some obligations in a world.
func (n *night) nextNeeded(stage *Stage, world string, unmet []ledger.Obligation) (experiment.Spec, bool) {
	if undecided := stage.undecidedSpecs(); len(undecided) > 0 {
		return n.reseeded(undecided[0]), true
	}
	return n.serve(world, unmet)
}

// undecidedSpecs returns a spec of each cell that is unknown but could still hold with enoughRuns, because one
// undecided run in two says little.
func (st *Stage) undecidedSpecs() (specs []experiment.Spec) {
	for _, c := range st.Cells {
		if c.status() == tally.Unknown && tally.Tolerated(c.Undecided, enoughRuns) {
			specs = append(specs, st.specs[c.Scope])
		}
	}
	return specs
}

func (n *night) reseeded(s experiment.Spec) experiment.Spec {
	s.Seed = n.seed(settleSeeds + n.settled)
	n.settled++
	return s
}

// serve plans a run for the first obligation of a world that has attempts left.
func (n *night) serve(world string, unmet []ledger.Obligation) (experiment.Spec, bool) {
	for _, o := range unmet {
		d := n.duties[o]
		if o.World != world || d == nil || d.attempts == mostAttempts {
			continue
		}
		d.attempts++
		if s, ok := campaign.Narrow(*d.spec, o); ok {
			return n.reseeded(s), true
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
