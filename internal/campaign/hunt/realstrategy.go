package hunt

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// realStrategy draws the runs of real processes, of which a hunt has only a few.
type realStrategy struct{}

func (realStrategy) newPlanner(h *hunter) search { return newRealPlanner(h) }

func (realStrategy) defaults(base experiment.Spec, pinned []string) (experiment.Spec, []string) {
	campaign.LightenLoad(&base, pinned)
	if !slices.Contains(pinned, "clients") {
		base.Adjust(experiment.AddClients)
	}
	return base, pinned
}

func (realStrategy) describe(_ context.Context, w *swarm, _ experiment.Options) {
	w.storesFiles = storesFiles(w.deployed.System, w.calm.Nodes)
	w.led = w.led && w.calm.Nodes > 1 // otherwise no node could take over
	// Beyond what they declare that they survive, many real systems need an operator.
	survives := w.deployed.Survives
	w.survivable = w.base.Nemesis == "" && survives != nil && *survives > 0
}

func (realStrategy) candidates(w *swarm, p parameter) []value {
	if p.realTime == nil {
		return []value{valueIn(w.base, p.flag)}
	}
	return p.realTime.values(w, p.flag)
}

func (realStrategy) pool(w *swarm, possible []nemesis.Spec) pool {
	p := pool{targets: []string{""}, notDurable: experiment.CheckDurable(w.calm)}
	if w.led {
		p.targets = []string{"", "", "leader"}
	}
	possible = slices.DeleteFunc(possible, func(f nemesis.Spec) bool {
		return !w.storesFiles && f.Traits().Any(harness.OnFiles|harness.LosesUnsynced|harness.AtSite)
	})
	p.addAll(possible, func(f nemesis.Spec) bool {
		unpromised := p.notDurable != nil && f.Traits().Any(harness.OnFiles)
		return unpromised || f.Traits().Any(harness.NotHunted|harness.AtSite) || (w.survivable && disablesMajority(f))
	})
	return p
}

func (realStrategy) order(w *swarm, all []scenario) []scenario {
	if w.led {
		return all
	}
	return leaderlessOrder(all)
}

// substitutes refuses a fault on other nodes, because the verdict rests on a few scenarios.
func (realStrategy) substitutes(entry, wanted nemesis.Spec) bool {
	bothOnLeader := entry.NeedsLeader() && wanted.NeedsLeader()
	return bothOnLeader || (entry.Variant == wanted.Variant && entry.Options == wanted.Options)
}
