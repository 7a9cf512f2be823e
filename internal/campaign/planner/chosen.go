package planner

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/nemesis"
)

// This file reports where a sequence does less than the user's scenarios and faults seem to ask for.

// checkChosen returns an error if a scenario of the user does not apply.
func (q *Sequence) checkChosen() error {
	for _, x := range q.Scenarios {
		err := x.Unfit
		if err == nil && x.Own && x.Composed {
			err = q.checkPatterns(x)
		}

		servesTheName := func(y *Scenario) bool { return y.Unfit == nil && (y.Formerly == x.Name || x.Formerly == y.Name) }
		if err != nil && x.Chosen() && (x.Own || !slices.ContainsFunc(q.Scenarios, servesTheName)) {
			return fmt.Errorf("the scenario %s does not apply: %w", x.Name, err)
		}
	}
	return nil
}

// checkPatterns returns an error if an available pattern fits into no run that insists on it.
func (q *Sequence) checkPatterns(x *Scenario) error {
	for i, track := range x.Tracks {
		for _, p := range track.Patterns {
			insisting := *x.Entry
			insisting.Tracks = append(slices.Clone(x.Tracks[:i]), catalogue.Track{Patterns: []catalogue.Pattern{p}, Essential: true})

			_, err := q.sample(slot{scenario: &Scenario{Entry: &insisting}}, x.spaces[0])
			if err != nil && p != nil && x.spaces[0].offersAll(p) {
				return fmt.Errorf("%s fits into no run: check its nodes and times, "+
					"and that its faults do not clash with each other or with all earlier patterns", nemesis.List(p))
			}
		}
	}
	return nil
}

func (w *Space) offersAll(p catalogue.Pattern) bool {
	return !slices.ContainsFunc(p, func(f nemesis.Spec) bool {
		_, ok := w.Offer(f, true)
		return !ok
	})
}

// Notes returns sentences on the parts of the user's scenarios and faults that are left out.
func (q *Sequence) Notes() (notes []string) {
	for _, x := range q.Scenarios {
		if x.Chosen() {
			notes = append(notes, q.notesOn(x)...)
		}
		if x.Random && !x.Chosen() && q.Main().pool.timed() {
			notes = append(notes, q.droppedFaults("a run with all listed faults", x, extremePeriod)...)
		}
	}
	return notes
}

func (q *Sequence) notesOn(x *Scenario) (notes []string) {
	for i, w := range q.Spaces {
		if _, err := q.sample(slot{scenario: x}, w); err != nil && slices.Index(q.Spaces, w) == i {
			notes = append(notes, fmt.Sprintf("The scenario %s leaves out the workload %s, because %v.",
				x.Name, w.Workload().Name, err))
		}
	}

	for _, track := range x.Tracks {
		for _, p := range track.Patterns {
			if x.Own && x.Composed && !x.spaces[0].offersAll(p) {
				notes = append(notes, fmt.Sprintf("The scenario %s leaves out %s, which is not available in this hunt.",
					x.Name, nemesis.List(p)))
			}
		}
	}
	return slices.Compact(append(notes, q.droppedFaults("the scenario "+x.Name, x, 1)...))
}

// droppedFaults returns a sentence for each kind of periodic fault that has less than half of its episodes in some runs
// of a scenario. stride is the distance between their turns.
func (q *Sequence) droppedFaults(where string, x *Scenario, stride int) (notes []string) {
	const sampledRuns = 16

	requested, scheduled := map[string]int{}, map[string]int{}
	for i := range sampledRuns {
		run, err := q.sample(slot{scenario: x, turn: i * stride}, x.spaces[0])
		if err != nil || run.Spec.Freeze {
			continue
		}

		periodic := map[string]bool{}
		faults, _ := run.Spec.FaultList() // The run is valid.
		for _, f := range faults {
			if f.When.Every > 0 && f.When.Times == 0 {
				periodic[f.Kind] = true
				requested[f.Kind] += int(run.Spec.During / f.When.Every)
			}
		}
		for _, e := range run.Spec.Schedule {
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
