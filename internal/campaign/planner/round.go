package planner

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// arrange finds the scenarios that apply, and gives them their slots in the later rounds. That takes about as long as
// planning a round, so a default test never does it.
func (q *Sequence) arrange() {
	if q.arranged {
		return
	}
	q.arranged = true

	var applicable []*Scenario
	for _, x := range q.Scenarios {
		q.fitToSpaces(x)
		if x.Unfit != nil && x.Named && x.Aimed() { // The user may want its faults for other claims.
			x.Entry = new(*x.Entry)
			x.Claims = nil
			q.fitToSpaces(x)
		}

		if x.Unfit == nil {
			applicable = append(applicable, x)
		}
		if x.sample.nodesBelowN > 0 {
			q.omitSize(x)
		}
	}

	if applicable == nil && q.Main().explores {
		applicable = []*Scenario{q.random}
		q.random.sample, _ = q.sample(slot{scenario: q.random}, q.Main()) // Explore has checked it.
	}
	q.assignTurns(applicable)
	q.round = rotation(applicable)
}

func (q *Sequence) fitToSpaces(x *Scenario) {
	for _, w := range q.Spaces {
		// The probes have seen the sites that the main workload reaches.
		if x.Sites != "" && w != q.Main() {
			continue
		}

		run, err := q.sample(slot{scenario: x}, w)
		if err == nil {
			x.spaces = append(x.spaces, w)
		}
		if err == nil && len(x.spaces) == 1 {
			x.sample = run
		}
		x.Unfit = cmp.Or(x.Unfit, err)
	}
	if x.spaces != nil {
		x.Unfit = nil
	}
}

// omitSize enters that a scenario runs on more nodes than it asks for.
func (q *Sequence) omitSize(x *Scenario) {
	s := &x.sample.Spec
	deployed, _ := s.Deployed() // The sample is valid.

	feature := x.Name + " on " + textfmt.Plural(x.sample.nodesBelowN, "node")
	obstacle := fmt.Sprintf("N = %d needs %d nodes, which the runs had instead", deployed.N, s.Nodes)
	q.Ledger.Plan(ledger.Part(q.Main().scope(), ledger.Feature, feature), ledger.Plan{Obstacle: obstacle})
}

// Required reports whether a hunt needs a run of the scenario that counts.
func (x *Scenario) Required() bool { return x.Named || (x.Own && !x.Optional) }

// mostTurns bounds the turns of a cheap scenario in a round.
const mostTurns = 3

// assignTurns gives a scenario as many turns as its weight. Without one, it gets about the work of a median run.
func (q *Sequence) assignTurns(scenarios []*Scenario) {
	works := xslices.Map(scenarios, func(x *Scenario) float64 { return x.sample.work() })
	sorted := slices.Sorted(slices.Values(works))

	// The weights follow the finds on large servers, whose actions and workloads give a scenario many different runs.
	w := q.Main()
	weighs := w.world().StateMachines || w.pool.actions() != nil || len(q.Spaces) > 1

	for i, x := range scenarios {
		switch {
		case x.Chosen():
			x.turns = max(1, x.Weight)
		case x.Weight > 0 && (weighs || x.Aimed() || x.Random):
			x.turns = x.Weight
		case x.Weight > 0 || !x.Aimed():
			x.turns = 1
		default:
			cheapness := int(math.Round(sorted[len(sorted)/2] / works[i]))
			x.turns = max(1, min(cheapness, mostTurns), x.Walks)
		}
	}
}

// What the parts of a run cost, in operations.
const (
	workPerSecond = 20 // the timers of an idle server
	workPerFault  = 40 // an election or a restart, and the wait for it
)

// work counts what a run asks of its nodes. Unlike its time, that is the same on every machine.
func (r *Run) work() float64 {
	s := &r.Spec
	operations := s.Duration().Seconds() * s.Rate
	if s.MaxOps > 0 {
		operations = min(operations, float64(s.MaxOps))
	}
	for _, step := range r.Entry.Steps {
		if writes, err := strconv.Atoi(strings.TrimSuffix(step.Await, "-writes")); err == nil {
			operations += float64(writes * r.Entry.Repeat)
		}
	}

	waiting := workPerSecond*s.Duration().Seconds() + workPerFault*float64(len(s.Schedule))
	return float64(s.Nodes) * (operations + waiting)
}

// rotation returns the slots of a round. The turns of each scenario are evenly spaced, and earlier scenarios begin earlier.
// The aimed ones are spread over the whole round, like the others, so that any part of it has both.
func rotation(scenarios []*Scenario) (round []slot) {
	position := map[*Scenario]float64{}
	for _, similar := range xslices.GroupBy(scenarios, func(x *Scenario) bool { return x.Aimed() }) {
		for i, x := range similar {
			position[x] = float64(i) / float64(len(similar))
		}
	}
	for _, x := range scenarios {
		for turn := range x.turns {
			round = append(round, slot{scenario: x, turn: turn})
		}
	}

	at := func(s slot) float64 { return (float64(s.turn) + position[s.scenario]) / float64(s.scenario.turns) }
	slices.SortStableFunc(round, func(a, b slot) int { return cmp.Compare(at(a), at(b)) })
	return round
}
