package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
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
	// Stalled runs waited in vain for the system to serve under a fault, as is correct for one without failover.
	Stalled int `json:"stalled,omitempty"`
	// Unstarted runs had a single node, which did not start.
	Unstarted int `json:"unstarted,omitempty"`
	// Why is the reason of the first run that did not count.
	Why string `json:"why,omitempty"`
}

func (n ScenarioRuns) plus(later ScenarioRuns) ScenarioRuns {
	return ScenarioRuns{
		Runs: n.Runs + later.Runs, Counted: n.Counted + later.Counted, Ineffective: n.Ineffective + later.Ineffective,
		Unstarted: n.Unstarted + later.Unstarted, Stalled: n.Stalled + later.Stalled, Why: cmp.Or(n.Why, later.Why),
	}
}

// scenarioRuns counts one run of a scenario.
func (o *observation) scenarioRuns() ScenarioRuns {
	reached := o.planned.Reached(&o.Run)
	switch {
	case o.Excused() && o.Excuse.Kind == ledger.SmallCluster:
		return ScenarioRuns{Runs: 1, Unstarted: 1, Why: o.idle}
	case !reached && o.MissedStep != "":
		return ScenarioRuns{Runs: 1, Stalled: 1, Why: o.MissedStep + " in time"}
	case o.idle != "" || o.ops == 0:
		return ScenarioRuns{Runs: 1, Why: o.idle}
	case !reached:
		return ScenarioRuns{Runs: 1, Ineffective: 1, Why: "its first fault did not take effect"}
	}
	return ScenarioRuns{Runs: 1, Counted: 1}
}

const openingRounds = planner.OpeningTurns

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
	neverReached := n.Counted == 0 && n.Ineffective+n.Stalled >= openingRounds
	return neverReached || (n.Runs > 0 && n.Unstarted == n.Runs)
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
		case n.Counted > 0, n.Stalled > 0, n.inapplicable():
		case n.Runs == 0:
			untried = append(untried, name)
		default:
			all = append(all, fmt.Sprintf("the scenario %s had %s, and none counted: %s",
				name, textfmt.Plural(n.Runs, "run"), n.Why))
		}
	}
	if untried != nil && r.Shard.Of == 1 && r.Lost == nil {
		remedy := "use at least " + textfmt.Plural(openingRounds*len(r.required()), "run")
		all = append(all, fmt.Sprintf("%s had no run (%s): %s",
			textfmt.Plural(len(untried), "scenario"), textfmt.List(untried), remedy))
	}
	return all
}

// describeScenarios adds the scenarios that the hunt did and did not reach.
func (r *Report) describeScenarios(v *view.Hunt, t *Tally) {
	var reached []view.Count
	var required, optional, inapplicable []string
	for _, s := range r.Opening {
		switch n := t.Scenarios[s.Name]; {
		case s.Inapplicable != "":
			inapplicable = append(inapplicable, s.Name+" ("+s.Inapplicable+")")
		case n.Runs > 0 && n.Unstarted == n.Runs:
			inapplicable = append(inapplicable, s.Name+" (the system does not start with one node)")
		case n.inapplicable():
			inapplicable = append(inapplicable, s.Name+" (no run reached its situation: "+n.Why+")")
		case n.Counted > 0:
			reached = append(reached, view.Count{Name: s.Name, Runs: n.Counted})
		case s.Optional:
			optional = append(optional, s.Name)
		default:
			required = append(required, s.Name)
		}
	}
	v.Scenarios = view.Counts{Title: "Counted runs per scenario", Rows: reached}
	v.Inapplicable = view.List{Title: "Scenarios that do not apply", Items: inapplicable}
	v.Gaps = append(v.Gaps,
		view.Gap{Title: "Scenarios without a counted run", Items: required, Noun: "scenario"},
		view.Gap{Title: "Optional scenarios without a counted run", Items: optional, Noun: "optional scenario"})
}

// describeFaults adds the faults that the hunt did and did not reach.
func (r *Report) describeFaults(v *view.Hunt, t *Tally) {
	if v.Faults.Title = "Counted runs per fault"; len(r.Claims) > 0 {
		v.Faults.Title = "Runs that tested your claims under each fault"
	}
	for _, kind := range slices.Sorted(maps.Keys(t.Faults)) {
		v.Faults.Rows = append(v.Faults.Rows, view.Count{Name: kind, Runs: t.Faults[kind]})
	}
	missed := slices.DeleteFunc(slices.Clone(r.Pool), func(f string) bool { return t.Injected[f] > 0 })
	v.Gaps = append(v.Gaps, view.Gap{Title: "Faults that no counted run had", Items: missed, Noun: "fault"})
}
