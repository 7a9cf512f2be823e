package planner

import (
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/nemesis"
)

// firstRounds returns the slots of the first round, repeated some times. The user's own scenarios have other slots.
func (q *Sequence) firstRounds(times int) (slots []slot) {
	w := q.Main()
	q.openingRounds = times

	for round := range q.openingRounds {
		for _, x := range q.Scenarios {
			index := slices.Index(catalogue.FirstRound(w.Spec.World), x.Entry)
			if index >= 0 && x.Unfit == nil {
				slots = append(slots, slot{scenario: x, round: round, turn: round, seed: w.seedOf(round, index), fixed: true})
				x.opens++
			}
		}
	}

	// A slow store or a busy machine has time for only a part of the round.
	if !w.repeatable() {
		slices.SortStableFunc(slots, func(a, b slot) int { return urgency(a.scenario.Entry) - urgency(b.scenario.Entry) })
	}
	return slots
}

// seedOf returns the seed of a scenario by its place in the catalogue's first round.
func (r *Request) seedOf(round, index int) uint64 {
	return r.Spec.Seed + uint64(round*seedsPerRound+(index+1)*seedsPerEntry)
}

// urgency orders the first round in real time, the lowest first.
func urgency(e *catalogue.Entry) int {
	switch {
	case e.Early:
		return 0
	case !e.Optional:
		return 1
	case e.During == catalogue.Compaction:
		return 2
	}
	return 3
}

// fixedRuns returns the runs of a slot of the first round: one for each site, extreme of the options or walk, if the
// scenario has those. The error says why the scenario does not fit.
func (w *Space) fixedRuns(s slot, know knowledge) (runs []Run, obstacle error) {
	e := s.scenario.Entry
	a := w.fitterFor(s, know)
	add := func(seed uint64, step string) {
		fitted, _ := a.fit(e, seed, step) // The error is the same as below.
		runs = append(runs, fitted...)
	}

	plain, obstacle := a.fit(e, s.seed, "")
	switch {
	case e.Sites != "":
		for _, site := range know(Details).stepsFor(e) {
			add(nemesis.SeedWithLead(s.seed, site.Node, w.Spec.Nodes), site.Name)
		}
	case e.Options:
		for _, with := range optionsOf(w.Spec, false).extremes() {
			add(s.seed, with)
		}
	default:
		runs = plain
		for walk := 1; walk < max(e.Walks, e.Seeds); walk++ {
			add(s.seed+uint64(walk*seedsPerWalk), "")
		}
	}
	return runs, obstacle
}

// expectFirstRound enters the scenarios of the first round, and those that only the user's choices rule out.
func (q *Sequence) expectFirstRound() {
	w := *q.Main()
	w.AimAtPromises = true // The runs for other claims depend on the ordinary runs.

	var all []Run
	for _, x := range q.Scenarios {
		index := slices.Index(catalogue.FirstRound(w.Spec.World), x.Entry)
		if index < 0 {
			continue
		}

		s := slot{scenario: x, seed: w.seedOf(0, index), fixed: true}
		runs, obstacle := w.fixedRuns(s, q.assumed.known)
		if obstacle != nil {
			w.fitterFor(s, q.assumed.known).enterUnfit(&q.Ledger, x.Entry)
		}
		if x.Unfit == nil {
			x.expected = xslices.Map(runs, func(run Run) ledger.Series { return run.series })
			all = append(all, runs...)
		}
	}

	for _, run := range all {
		q.Ledger.Plan(run.series, ledger.Plan{Obstacle: w.Limit})
		w.expectDeclared(&q.Ledger, &run)
	}
	q.requireAimedPromises(all)
}

// OpeningTurns is how many runs a scenario gets before its first fault is taken to have no effect.
const OpeningTurns = 3

// earlyPeriod is the number of first-round slots before each early scenario that is not aimed.
const earlyPeriod = 3

// openExploration gives a hunt its opening: what the user has asked for, and then the first round. The early scenarios
// that are not aimed are spread over the start of that round, because they find most bugs of large servers.
func (q *Sequence) openExploration() {
	w := q.Main()
	applicable := xslices.Filter(q.Scenarios, func(x *Scenario) bool { return x.Unfit == nil })
	open := func(x *Scenario, due []nemesis.Spec) {
		seed := w.Spec.Seed + uint64(len(q.opening))
		q.opening = append(q.opening, slot{scenario: x, turn: x.opens, seed: seed, due: due})
		x.opens++
	}

	turns := 1
	if w.world().StateMachines { // Their runs are cheap.
		turns = OpeningTurns
	}
	for turn := range turns {
		for _, x := range applicable {
			hasNamedFaults := x.Random && turn == 0 && w.NamedFaults() != nil // Its first run has them all.
			if x.Chosen() || hasNamedFaults {
				open(x, nil)
			}
		}
	}

	var first []slot
	if !w.Continues {
		first = q.firstRounds(1)
		q.expectFirstRound()
	}
	for _, kind := range q.essentialFaults() {
		if !slices.ContainsFunc(first, func(s slot) bool { return s.scenario.Early && s.scenario.sample.injects(kind) }) {
			open(q.random, w.faultsNamed(kind))
		}
	}

	for _, x := range applicable {
		early := x.Early || (!x.Optional && !w.world().StateMachines)
		if early && !x.Aimed() && !x.Chosen() {
			n := min(earlyPeriod, len(first))
			q.opening = append(q.opening, first[:n]...)
			first = first[n:]
			open(x, nil)
		}
	}
	q.opening = append(q.opening, first...)
}

// injects reports whether a run has a fault, which is a kind or a [ledger.FaultName].
func (r *Run) injects(name string) bool {
	faults, _ := r.Spec.FaultList() // The run is valid.
	return slices.ContainsFunc(faults, func(f nemesis.Spec) bool { return isNamed(f, name) })
}

func isNamed(f nemesis.Spec, name string) bool { return f.Kind == name || ledger.FaultName(f) == name }
