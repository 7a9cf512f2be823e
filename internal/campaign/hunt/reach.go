package hunt

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Scenario is a scenario with which a hunt starts.
type Scenario struct {
	Name string `json:"name"`
	// Inapplicable is why the hunt cannot run it. It is empty if the hunt can.
	Inapplicable string `json:"inapplicable,omitempty"`
	// Optional means that the hunt can hold without a counted run of it.
	Optional bool `json:"optional,omitempty"`
}

// ScenarioRuns counts the runs of a scenario.
type ScenarioRuns struct {
	Runs    int `json:"runs"`
	Counted int `json:"counted"`
	// Ineffective runs tested enough, but the scenario's first fault did not take effect. They are not among Counted.
	Ineffective int `json:"ineffective,omitempty"`
	// Unstarted runs had a single node, which did not start.
	Unstarted int `json:"unstarted,omitempty"`
	// Why is the reason of the first run that did not count.
	Why string `json:"why,omitempty"`
}

// openingRounds is how many runs a scenario gets before its first fault is considered ineffective.
const openingRounds = 3

// opening returns the names of the applicable scenarios.
func (q *Question) opening() (names []string) {
	for _, s := range q.Opening {
		if s.Inapplicable == "" {
			names = append(names, s.Name)
		}
	}
	return names
}

// inapplicable reports whether the runs show that their scenario does not apply.
func (n ScenarioRuns) inapplicable() bool {
	return n.Counted == 0 && n.Ineffective >= openingRounds || n.Runs > 0 && n.Unstarted == n.Runs
}

// required returns the names of the scenarios without which the hunt is unknown.
func (q *Question) required() (names []string) {
	for _, s := range q.Opening {
		if s.Inapplicable == "" && !s.Optional {
			names = append(names, s.Name)
		}
	}
	return names
}

// scenarioDoubts returns a sentence for the applicable scenarios that no counted run had.
func (r *Report) scenarioDoubts(t *Tally) (all []string) {
	var untried []string
	for _, name := range r.required() {
		switch n := t.Scenarios[name]; {
		case n.Counted > 0, n.inapplicable():
		case n.Runs == 0:
			untried = append(untried, name)
		default:
			all = append(all, fmt.Sprintf("the scenario %s had %s, and none counted: %s",
				name, textfmt.Plural(n.Runs, "run"), n.Why))
		}
	}
	if untried != nil && r.Shard.Of == 1 && r.Lost == nil {
		remedy := "use at least " + textfmt.Plural(openingRounds*len(r.opening()), "run")
		if r.inRealTime() {
			remedy = huntLonger
		}
		all = append(all, fmt.Sprintf("%s had no run (%s): %s",
			textfmt.Plural(len(untried), "scenario"), textfmt.List(untried), remedy))
	}
	return all
}

// reachText returns sentences on the scenarios and faults that the hunt did and did not reach.
func (r *Report) reachText(t *Tally) (sentences []string) {
	var reached, unreached, inapplicable []string
	for _, s := range r.Opening {
		switch n := t.Scenarios[s.Name]; {
		case s.Inapplicable != "":
			inapplicable = append(inapplicable, s.Name+" ("+s.Inapplicable+")")
		case n.Runs > 0 && n.Unstarted == n.Runs:
			inapplicable = append(inapplicable, s.Name+" (the system does not start with one node)")
		case n.Counted == 0 && n.Ineffective >= openingRounds:
			inapplicable = append(inapplicable, s.Name+" (its first fault never took effect)")
		case n.Counted > 0:
			reached = append(reached, s.Name+" "+textfmt.Count(n.Counted))
		case s.Optional:
			unreached = append(unreached, s.Name)
		}
	}
	if reached != nil {
		sentences = append(sentences, "Counted runs per scenario: "+textfmt.List(reached)+".")
	}
	if unreached != nil {
		sentences = append(sentences, "Optional scenarios without a counted run: "+textfmt.List(unreached)+".")
	}
	if inapplicable != nil {
		sentences = append(sentences, "Scenarios that do not apply: "+textfmt.List(inapplicable)+".")
	}
	if missed := slices.DeleteFunc(slices.Clone(r.Pool), func(f string) bool { return t.Injected[f] > 0 }); len(missed) > 0 {
		sentences = append(sentences, "Faults that no counted run had: "+textfmt.List(missed)+".")
	}
	return sentences
}
