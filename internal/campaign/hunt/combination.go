package hunt

import (
	"math/rand/v2"

	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A combination is the choices that make one run of a scenario.
type combination struct {
	factors []planner.Factor
	take    []func(index int)
}

// addChoice adds a choice among some values. An element that is listed twice is taken twice as often.
func addChoice[T any](c *combination, values []T, take func(T)) {
	c.factors = append(c.factors, planner.FactorOf(texts(values...)))
	c.take = append(c.take, func(i int) { take(values[i]) })
}

// atRandom makes all choices, in order.
func (c *combination) atRandom(rng *rand.Rand) {
	for i, take := range c.take {
		take(rng.IntN(len(c.factors[i])))
	}
}

// inTurn is like atRandom, but successive turns cover all pairs of values.
func (c *combination) inTurn(t turn) {
	for i, level := range planner.Combination(c.factors, t.seed, t.number) {
		c.take[i](level)
	}
}

// A turn identifies a run among those of one scenario.
type turn struct {
	seed    uint64 // differs between workloads
	number  int    // of earlier runs with its workload
	overall int    // earlier runs with any workload
}

// addLoad adds the parameters of a scenario. Each option of the subject is a choice of its own.
func (w *swarm) addLoad(c *combination, s *experiment.Spec, f *fittedScenario) {
	for _, choice := range f.load {
		if choice.flag == optionsFlag && f.Load[optionsFlag] == nil && w.options != nil {
			w.addOptions(c, s)
		} else {
			addChoice(c, choice.values, func(v value) { v.applyTo(s) })
		}
	}
}
