package hunt

import (
	"context"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A strategy is how runs are drawn in one kind of world. Unlike its planner, it has no state.
type strategy interface {
	newPlanner(*hunter) search
	// defaults returns the spec that runs vary, and the flags that they do not vary.
	defaults(base experiment.Spec, pinned []string) (experiment.Spec, []string)
	// describe completes what a swarm knows about its system.
	describe(context.Context, *swarm, experiment.Options)
	// candidates returns the values of a parameter in random runs.
	candidates(*swarm, parameter) []value
	// pool returns the faults of random runs, of those that are possible.
	pool(w *swarm, possible []nemesis.Spec) pool
	// order returns the scenarios in the order of their first runs.
	order(*swarm, []scenario) []scenario
	// substitutes reports whether an entry of the pool can stand for a fault of a scenario.
	substitutes(entry, wanted nemesis.Spec) bool
}

func strategyOf(world string) strategy {
	switch w := experiment.WorldNamed(world); {
	case !w.Simulated:
		return realStrategy{}
	case w.Compiled:
		return programStrategy{}
	}
	return machineStrategy{}
}

// plainScenarios uses scenarios as they are written.
type plainScenarios struct{}

func (plainScenarios) order(_ *swarm, all []scenario) []scenario { return all }

func (plainScenarios) substitutes(_, _ nemesis.Spec) bool { return true }

// simulatedTargets are those of random faults in a simulator.
var simulatedTargets = []string{"", "", "majority", "all"}
