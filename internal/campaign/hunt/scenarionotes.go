package hunt

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file reports where a hunt does less than the user's scenarios and faults seem to ask for.

// sampledRuns is how many runs of a scenario are planned to see which of its faults fit.
const sampledRuns = 16

// scenarioNotes returns sentences on the scenarios that the user has written or named.
func (h *hunter) scenarioNotes(scenarios []scenario) (notes []string) {
	for _, s := range scenarios {
		if !s.own && !s.named {
			continue
		}
		for i, w := range h.swarms {
			if why := w.unfit[s.Name]; why != nil && slices.Index(h.swarms, w) == i {
				notes = append(notes, fmt.Sprintf("The scenario %s leaves out the workload %s, because %v.",
					s.Name, w.workload().Name, why))
			}
		}
		w := h.able(s.Name)[0]
		runs := w.sample(lead{scenario: w.scenarioNamed(s.Name)})
		notes = append(notes, droppedFaults("the scenario "+s.Name, runs)...)
		for _, p := range slices.Concat(s.Patterns...) {
			if _, ok := w.offerPattern(p, true); !ok && s.own {
				notes = append(notes, fmt.Sprintf("The scenario %s leaves out %s, which is not available in this hunt.",
					s.Name, nemesis.List(p)))
			}
		}
	}
	if w := h.swarm; w.faults.timed() && h.Scenarios == "" {
		all := lead{due: slices.Concat(w.faults.groups...)}
		notes = append(notes, droppedFaults("a run with all listed faults", w.sample(all))...)
	}
	return slices.Compact(notes)
}

// sample plans some runs, without executing any for a survey.
func (w *swarm) sample(from lead) (runs []experiment.Spec) {
	trial := *w
	trial.survey = noSurvey
	for seed := range uint64(sampledRuns) {
		from.turn = &turn{number: int(seed)}
		s, err := trial.next(rand.New(rand.NewPCG(seed, 0)), seed, new(from))
		if err == nil {
			runs = append(runs, s)
		}
	}
	return runs
}

// droppedFaults returns a sentence for each kind of periodic fault that has less than half of its episodes in some runs.
func droppedFaults(where string, runs []experiment.Spec) (notes []string) {
	requested, scheduled := map[string]int{}, map[string]int{}
	for _, s := range runs {
		list, _ := s.FaultList() // the run is valid
		periodic := map[string]bool{}
		for _, f := range list {
			if f.When.Every > 0 && f.When.Times == 0 && !s.Freeze {
				periodic[f.Kind] = true
				requested[f.Kind] += int(s.During / f.When.Every)
			}
		}
		for _, e := range s.Schedule {
			if periodic[e.Fault.Kind()] {
				scheduled[e.Fault.Kind()]++
			}
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(requested)) {
		if 2*scheduled[kind] < requested[kind] {
			notes = append(notes, fmt.Sprintf(
				"In %s, only %d %% of the periodic %s faults are scheduled. The others would clash with other faults: "+
					"use longer periods, or fewer entries.", where, 100*scheduled[kind]/requested[kind], kind))
		}
	}
	return notes
}
