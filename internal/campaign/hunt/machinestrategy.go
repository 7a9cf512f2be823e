package hunt

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// machineStrategy draws the runs of state machines, which are cheap.
type machineStrategy struct{ plainScenarios }

func (machineStrategy) newPlanner(h *hunter) search { return &machinePlanner{simulated{h: h}} }

func (machineStrategy) defaults(base experiment.Spec, pinned []string) (experiment.Spec, []string) {
	return base, pinned
}

func (machineStrategy) describe(_ context.Context, w *swarm, _ experiment.Options) {
	w.storesFiles = true
}

func (machineStrategy) candidates(w *swarm, p parameter) []value { return p.machines.values(w, p.flag) }

func (machineStrategy) pool(_ *swarm, possible []nemesis.Spec) pool {
	p := pool{targets: simulatedTargets, period: 500 * time.Millisecond}
	// Disk errors are possible only for a state machine that handles them.
	p.addAll(possible, func(f nemesis.Spec) bool {
		return f.Traits().Any(harness.NotHunted) && !f.Traits().Any(harness.FailsDisk)
	})
	return p
}
