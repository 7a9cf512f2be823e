package hunt

import (
	"cmp"
	"context"
	"sync"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// planAimed asks the planner for the aimed runs of the hunt, unless the user has named scenarios. Servers without
// quorums get none: they have time for few runs, and the hunt's own scenarios were chosen for them.
func (h *hunter) planAimed(ctx context.Context) {
	w, world := h.swarm, experiment.WorldNamed(h.Base.World)
	suited := world.StateMachines || w.deployed.N > 0
	if !suited || h.Scenarios != "" || h.Partial || w.freezes { // the campaign of a partial hunt has its own
		h.aimed = noAimedRuns
		return
	}
	r := planner.Request{Spec: h.Base, Pinned: h.Pinned, AnyFault: h.Base.Nemesis == "", Options: h.Run}
	r.Options.Counted = true
	r.Spec.Nodes, r.Spec.N = w.calm.Nodes, w.calm.N
	r.Spec.Nemesis = r.Spec.Felt(cmp.Or(h.Base.Nemesis, "all"))
	if w.grows {
		r.Spec.Adjust(experiment.AddNodes)
	}
	h.aimed = sync.OnceValue(func() (runs []planner.Run) {
		can := r.Probe(ctx, new(ledger.Ledger)) // other runs of the hunt may test what it omits
		can.CompactionSteps, can.RecoverySteps = r.StepFinders(ctx, &h.missedSteps)
		for round := range planner.RoundsFor(world.Name, world.Campaign.Runs) {
			runs = append(runs, r.Aim(round, can)...)
		}
		return runs
	})
}

func noAimedRuns() []planner.Run { return nil }

// aimedLead returns the lead of the i-th aimed run, if there is one.
func (h *hunter) aimedLead(i int) (lead, bool) {
	if i >= len(h.aimed()) {
		return lead{}, false
	}
	return lead{aimed: &h.aimed()[i]}, true
}

// aimedAt returns the lead of a simulated run if it is an aimed one. These take one place in every so many, beginning
// at a number of runs after the opening.
func (h *hunter) aimedAt(number, first, every int) (lead, bool) {
	place := number - h.report.openingRuns() - first
	if place < 0 || place%every != 0 {
		return lead{}, false
	}
	return h.aimedLead(place / every)
}

// expectAimed makes the report name the aimed runs that the hunt did not reach, and the steps that got none.
func (h *hunter) expectAimed() {
	for _, planned := range h.aimed() {
		run := ledger.Run{Series: ledger.Series{Scope: campaign.ScopeOf(&planned.Spec)}}
		planned.MarkAimed(&run)
		h.report.demands.Expect(run.Series)
	}
	h.report.demands.Merge(&h.missedSteps)
}
