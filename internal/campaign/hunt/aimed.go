package hunt

import (
	"cmp"
	"context"
	"sync"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// planAimed asks the planner for the aimed runs of the hunt, unless the user has named scenarios. Real servers without
// quorums get none: they have time for few runs, and the hunt's own scenarios were chosen for them.
func (h *hunter) planAimed(ctx context.Context) {
	w, world := h.swarm, experiment.WorldNamed(h.Base.World)
	suited := world.Simulated || w.deployed.N > 0
	if !suited || h.Scenarios != "" || h.Partial || w.freezes { // the campaign of a partial hunt has its own
		h.aimed = noAimedRuns
		return
	}
	r := planner.Request{Spec: h.Base, Pinned: h.Pinned, AnyFault: h.Base.Nemesis == ""}
	r.Spec.Nodes, r.Spec.N = w.calm.Nodes, w.calm.N
	r.Spec.Nemesis = r.Spec.Felt(cmp.Or(h.Base.Nemesis, "all"))
	if w.grows {
		r.Spec.Adjust(experiment.AddNodes)
	}
	h.aimed = sync.OnceValue(func() (runs []planner.Run) {
		var can planner.Abilities
		for _, probe := range r.Probes(&h.aimedPlan, &can) {
			h.probe(ctx, probe)
		}
		for round := range planner.RoundsFor(world.Name, world.Campaign.Runs) {
			runs = append(runs, r.Aim(&h.aimedPlan, round, can)...)
		}
		r.Expect(&h.aimedPlan, runs)
		return runs
	})
}

// aimedAfter returns how many runs of the rotation precede the aimed runs. A large server without quorums has time for
// about that many in five minutes, and the rotation's operator actions and workloads find more of its bugs.
func (h *hunter) aimedAfter() int {
	if h.report.ofServers() && h.swarm.deployed.N == 0 {
		return 110
	}
	return 0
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

// probe makes and enters a probe of the planner. One with a violation becomes the next run of the hunt.
func (h *hunter) probe(ctx context.Context, probe planner.Run) {
	// In real time these probes would take the time of the required scenarios, which come after them.
	if probe.Spec.CountSites {
		steps := ledger.Part(campaign.ScopeOf(&h.Base), ledger.Feature, "crashes at each step of a compaction")
		h.aimedPlan.Plan(steps, ledger.Plan{Obstacle: "in real time, Go tests and nightly runs have them"})
		return
	}

	o, out := h.observeWith(ctx, probe.Spec, h.Run)
	result := probe.Classify(ctx, out, o.err)
	probe.Learn(&result)
	if result.Status() == tally.Broken && o.failure != nil {
		o.from.aimed, o.run = &probe, result.Run
		h.brokenProbes = append(h.brokenProbes, o)
		return
	}
	h.discard(o)
	result.Ignored = true // The hunt's own runs report a subject that cannot start.
	h.aimedPlan.Add(result.Run)
}

// nextAttempt returns the next run of the search, or a broken probe in its place.
func (h *hunter) nextAttempt(number int) attempt {
	try := h.planner.plan(number)
	if len(h.brokenProbes) == 0 {
		return try
	}
	o := h.brokenProbes[0]
	h.brokenProbes = h.brokenProbes[1:]
	return func(context.Context) *observation { return o }
}
