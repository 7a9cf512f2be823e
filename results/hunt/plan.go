package hunt

import (
	"slices"

	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
)

// This file decides what each run of a hunt is: a scenario, a random run, or one that follows a lead.

// ofServers reports whether the nodes are whole programs.
func (q *Question) ofServers() bool { return experiment.WorldNamed(q.World).Compiled }

// openingRuns returns how many runs the opening has, in which the scenarios take turns. A hunt of
// servers has one round, because its scenarios continue to take turns afterwards.
func (q *Question) openingRuns() int {
	if q.ofServers() {
		return len(q.opening())
	}
	return openingRounds * len(q.opening())
}

// drawn reports whether a run is independent of all others.
func (q *Question) drawn(number int) bool {
	return number < q.openingRuns() || q.Scenarios != "" || q.Search.drawn(number)
}

// plan returns the swarm of a run, and completes its lead.
func (h *hunter) plan(number int, from *lead) *swarm {
	rng, opening := h.chances(number, ofWorkloads), h.report.opening()
	if from.parent != nil {
		w := h.swarmOf(&from.parent.test)
		if other := pick(rng, h.swarms); from.exposure == nil && other != w && rng.IntN(2) == 0 {
			w, from.moved = other, true
		}
		return w
	}
	if from.retry != "" {
		return h.planScenario(from.retry, rng.IntN(h.Block), from)
	}
	if number < h.report.openingRuns() || h.Scenarios != "" {
		return h.planScenario(opening[number%len(opening)], number/len(opening), from)
	}
	if !h.report.ofServers() {
		return pick(rng, h.swarms)
	}
	// Of six runs, three are scenarios and one is random. The other two are guided, unless there is no guidance yet.
	i := number % h.Block
	place := slices.Index([]int{1, 2, 4}, i%6)
	switch {
	case h.rotation != nil && place >= 0:
		turn := (number-i)/2 + i/6*3 + place - len(opening)/2
		name := h.rotation[max(turn, 0)%len(h.rotation)]
		return h.planScenario(name, 1+h.earlierTurns(name, max(turn, 0)), from)
	case h.rotation != nil && i%3 == 0 && rng.IntN(4) > 0:
		return h.planScenario(pick(rng, h.rotation), rng.IntN(h.Block), from)
	}
	w := pick(rng, h.swarms)
	if from.due = w.faults.due(h.Base.Seed, number/6); i%6 != 5 {
		from.due = w.faults.due(rng.Uint64(), 0)
	}
	return w
}

// planScenario gives a run a scenario that has had some runs already, and returns its swarm. Each run
// of a scenario has the next workload, and neighbouring scenarios start with different ones.
func (h *hunter) planScenario(name string, earlier int, from *lead) *swarm {
	able := h.able(name)
	w := able[(uint64(earlier+slices.Index(h.report.opening(), name))+h.Base.Seed)%uint64(len(able))]
	from.focus = &w.foci[slices.IndexFunc(w.foci, func(f focus) bool { return f.Name == name })]
	return w
}

// earlierTurns counts the turns of a scenario before the given turn of the rotation.
func (h *hunter) earlierTurns(name string, turn int) (n int) {
	for i, other := range h.rotation {
		if other == name {
			n += (turn + len(h.rotation) - 1 - i) / len(h.rotation)
		}
	}
	return n
}

// rotate returns the names of the applicable scenarios, each as often as its weight and evenly spaced.
func (h *hunter) rotate(scenarios []scenario) (names []string) {
	n := len(scenarios)
	for step := range n * maxWeight {
		for i, s := range scenarios {
			// Each scenario goes round at the speed of its weight, from its own starting point.
			weight := max(1, s.Weight)
			if (step*weight+(n-1-i)*maxWeight)%(n*maxWeight) < weight && len(h.able(s.Name)) > 0 {
				names = append(names, s.Name)
			}
		}
	}
	return names
}

// able returns the swarms to which a scenario applies.
func (h *hunter) able(scenario string) []*swarm {
	return slices.DeleteFunc(slices.Clone(h.swarms), func(w *swarm) bool { return w.unfit[scenario] != nil })
}

// swarmOf returns the swarm of a run's workload, or nil if the hunt does not have that workload.
func (h *hunter) swarmOf(t *results.Test) *swarm {
	of := h.Base.Subject
	set, _ := of.Setting(h.Base.Setting) // the swarms have resolved it
	its, _ := of.Workload(t.Workload, set)
	for _, w := range h.swarms {
		if ours, _ := of.Workload(w.base.Workload, set); ours.Name == its.Name {
			return w
		}
	}
	return nil
}
