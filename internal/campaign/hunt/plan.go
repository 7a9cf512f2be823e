package hunt

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// This file decides what each run of a hunt is: a scenario, a random run, or one that follows a lead.

// ofServers reports whether the nodes are whole programs.
func (q *Question) ofServers() bool { return experiment.WorldNamed(q.World).Compiled }

// openingRuns returns how many runs precede the first guided one. In a hunt of state machines, the scenarios of the
// opening take turns in them.
func (q *Question) openingRuns() int {
	if q.ofServers() {
		return len(q.opening())
	}
	return openingRounds * len(q.opening())
}

// guidedPeriod is the interval of the runs of servers that may serve the backlog.
const guidedPeriod = 8

// drawn reports whether a run is independent of all others.
func (q *Question) drawn(number int) bool {
	switch {
	case number < q.openingRuns() || q.Scenarios != "" || q.inRealTime():
		return true
	case !q.ofServers() || q.Opening == nil: // hunts of earlier releases had no slots
		return q.Search.drawn(number)
	}
	guided := (number-q.openingRuns())%guidedPeriod == guidedPeriod-1
	unprepared := number%q.Block < MostJobs && q.Inherited == nil
	return !guided || q.Unguided || unprepared
}

// follow returns the swarm of a simulated run that its lead or the opening determines, and otherwise nil.
func (h *hunter) follow(number int, from *lead) *swarm {
	switch opening := h.report.opening(); {
	case from.aimed != nil:
		return h.swarm
	case from.serves != nil:
		return from.serves[0].swarm
	case from.parent != nil:
		return h.swarmOf(&from.parent.test)
	case from.retry != "":
		return h.planScenario(from.retry, h.rng(number, ofWorkloads).IntN(h.Block), from)
	case h.Scenarios != "", number < h.report.openingRuns() && !h.report.ofServers():
		return h.planScenario(opening[number%len(opening)], number/len(opening), from)
	}
	return nil
}

// occurrences counts a value among the first n elements of a repeated cycle.
func occurrences[T comparable](cycle []T, value T, n int) (count int) {
	for i, other := range cycle {
		if other == value {
			count += (n + len(cycle) - 1 - i) / len(cycle)
		}
	}
	return count
}

// planScenario gives a run a scenario that has had some runs already, and returns its swarm. Each run of a scenario
// has the next workload, and the next combination for that workload. Neighbouring scenarios start with different
// workloads.
func (h *hunter) planScenario(name string, earlier int, from *lead) *swarm {
	able, index := h.able(name), slices.Index(h.report.opening(), name)
	start := (h.rng(0, ofWorkloads).IntN(len(able)) + index) % len(able)
	able = slices.Concat(able[start:], able[:start])
	w := able[earlier%len(able)]
	from.scenario = w.scenarioNamed(name)
	seed := rand.NewPCG(h.Base.Seed, uint64(index*len(able)+slices.Index(able, w))).Uint64()
	from.turn = &turn{seed, occurrences(able, w, earlier), earlier}
	// A fault on one class of files may meet no call, and the hunt needs a run that counts.
	needed := w.costly && (earlier == 0 || from.retry != "")
	if first := from.scenario.firstFault(earlier); needed && !first.Has(catalogue.AllFiles) {
		from.first = first
	}
	return w
}

// rotate returns the names of the applicable scenarios, each as often as its weight and evenly spaced. Earlier
// scenarios begin earlier, except that those of the opening have just had a run.
func (h *hunter) rotate(scenarios []scenario) (names []string) {
	type place struct {
		name string
		at   float64
	}
	const latestPhase = 0.7 // a hunt of the default length then reaches every scenario
	var places []place
	for i, s := range scenarios {
		if len(h.able(s.Name)) == 0 {
			continue
		}
		weight, phase := max(1, s.Weight), latestPhase*float64(i)/float64(len(scenarios))
		if slices.Contains(h.opening, s.Name) {
			phase = latestPhase
		}
		for run := range weight {
			places = append(places, place{s.Name, (float64(run) + phase) / float64(weight)})
		}
	}
	slices.SortStableFunc(places, func(a, b place) int { return cmp.Compare(a.at, b.at) })
	for _, p := range places {
		names = append(names, p.name)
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
		if w.workload().Name == its.Name {
			return w
		}
	}
	return nil
}
