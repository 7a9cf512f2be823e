package hunt

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// programStrategy draws the runs of whole programs, and fits them to measurements of the system.
type programStrategy struct{ plainScenarios }

func (programStrategy) newPlanner(h *hunter) search {
	p := programPlanner{simulated: simulated{h: h}}
	if _, onlyCrashPoints := h.namesCrashPoints(); onlyCrashPoints {
		return &crashPlanner{programPlanner: p}
	}
	return &p
}

func (programStrategy) defaults(base experiment.Spec, pinned []string) (experiment.Spec, []string) {
	return forServers(base, pinned)
}

func (programStrategy) describe(ctx context.Context, w *swarm, o experiment.Options) {
	w.storesFiles = storesFiles(w.deployed.System, w.calm.Nodes)
	w.survey = w.newSurvey(ctx, o)
	w.costly = true
}

func (programStrategy) candidates(w *swarm, p parameter) []value { return p.programs.values(w, p.flag) }

func (programStrategy) pool(w *swarm, possible []nemesis.Spec) pool {
	p := pool{targets: simulatedTargets, period: serverPeriod}
	p.addAll(possible, func(f nemesis.Spec) bool { return f.Traits().Any(harness.NotHunted) && !w.suitsServers(f) })
	return p
}
