package planner

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/nemesis"
)

// A Sequence is the endless list of a request's scenarios. No result of a run changes it.
type Sequence struct {
	// Spaces has the workloads, beginning with the request's. One that is listed twice gets twice as many runs.
	Spaces []*Space
	// Scenarios are in the order of their priority.
	Scenarios []*Scenario
	// Ledger has the obligations and what the sequence leaves out. It also has the series of the first round, which are
	// omissions until they get a run.
	Ledger ledger.Ledger

	assumed       Abilities // before any probe
	random        *Scenario
	aimedPromises []checkers.Claim // see [Sequence.requireAimedPromises]

	opening []slot
	round   []slot // each later round; see [Sequence.arrange]
	// openingRounds is the number of rounds in the opening, and arranged means that round is valid.
	openingRounds int
	arranged      bool
}

// A Scenario is an entry of the catalogue, or of the user's file, with its part in a sequence.
type Scenario struct {
	*catalogue.Entry
	// Unfit is why the scenario does not apply, or nil. It is known only once the later rounds have been arranged.
	Unfit error

	spaces   []*Space        // to which it applies
	sample   Run             // shows how much work a run is
	expected []ledger.Series // in the first round
	opens    int             // its turns in the opening
	turns    int             // in each later round
}

// A slot is a turn of a scenario.
type slot struct {
	scenario *Scenario
	round    int
	turn     int // the earlier slots of the scenario
	seed     uint64

	// fixed means that the slot belongs to the first round. It draws nothing, and may have several runs.
	fixed bool
	// sample means that the run only shows whether the scenario applies, so it needs no site and no random load.
	sample bool
	// due, if not nil, are the faults of which a random run has one, and no other.
	due []nemesis.Spec
}

// The seeds of aimed runs are far from those of ordinary runs, and differ between requests with neighbouring seeds.
const seedsPerRound, seedsPerEntry, seedsPerWalk = 100_003, 1000, 41

// NewSequence returns the sequence of a Go test or a matrix, which stays within what the subject declares.
func NewSequence(r Request) *Sequence {
	all := slices.Concat(catalogue.FirstRound(r.Spec.World), catalogue.Later(r.Spec.World))
	q := newSequence(newSpace(r, false), xslices.Filter(all, (*catalogue.Entry).Aimed))
	q.require()
	q.opening = q.firstRounds(RoundsFor(r.Spec.World, r.world().Campaign.Runs))
	if r.Rounds > 0 {
		q.expectFirstRound()
	}
	return q
}

// Explore returns the sequence of a hunt. Its runs go beyond what the subject declares: they have any fault that the
// world can inject unless the user has listed some, other loads and workloads, and other cluster sizes. The request's
// Scenarios must not be nil.
func Explore(r Request) (*Sequence, error) {
	main, err := exploredSpace(r)
	if err != nil {
		return nil, err
	}

	q := newSequence(main, r.Scenarios)
	if _, err := q.sample(slot{scenario: q.random}, main); err != nil {
		return nil, fmt.Errorf("no valid run can be generated: %w", err)
	}
	q.addWorkloads()
	q.arrange()
	q.require()
	q.expectFaults()
	q.openExploration()
	return q, q.checkChosen()
}

func newSequence(main *Space, entries []*catalogue.Entry) *Sequence {
	q := &Sequence{Spaces: []*Space{main}}
	q.assumed = Abilities{Deletes: main.Spec.Subject.Deletes || main.Spec.RemovesElements(), values: []string{string(valueform.Control)}}
	q.random = &Scenario{Entry: main.random, spaces: []*Space{main}}
	for _, e := range entries {
		if main.includes(e) {
			q.Scenarios = append(q.Scenarios, &Scenario{Entry: e})
		}
	}
	return q
}

// Main returns the space of the request's workload.
func (q *Sequence) Main() *Space { return q.Spaces[0] }

func (q *Sequence) hasFirstRound() bool {
	return slices.ContainsFunc(q.opening, func(s slot) bool { return s.fixed })
}

// From returns a request for the part of the sequence that begins at a position. The caller adds the functions that
// execute its runs. Such parts are independent of each other, so each makes its own probes.
func (q *Sequence) From(position int) Request {
	r := q.Main().Request
	r.sequence = q
	r.from = position
	return r
}

// at returns the slot at a position, counted from 0.
func (q *Sequence) at(position int) slot {
	if position < len(q.opening) {
		return q.opening[position]
	}

	q.arrange()
	later := position - len(q.opening)
	rounds, i := later/len(q.round), later%len(q.round)

	s := q.round[i]
	s.round = q.openingRounds + rounds
	s.turn += s.scenario.opens + rounds*s.scenario.turns
	s.seed = q.Main().Spec.Seed + uint64(position)
	if !q.Main().explores { // [Request.Named] derives the round from the seed.
		s.seed = q.Main().Spec.Seed + uint64(s.round*seedsPerRound+seedsPerEntry+i*seedsPerWalk)
	}
	return s
}

// positionOf returns the position at which a round begins.
func (q *Sequence) positionOf(round int) int {
	if round <= q.openingRounds {
		return xslices.Count(q.opening, func(s slot) bool { return s.round < round })
	}
	q.arrange()
	return len(q.opening) + (round-q.openingRounds)*len(q.round)
}

// runsAt returns the runs of a slot. If its scenario does not apply, an exploration makes a random run instead.
func (q *Sequence) runsAt(s slot, know knowledge) (runs []Run) {
	if s.fixed {
		runs, _ = q.Main().fixedRuns(s, know) // expectFirstRound has entered the obstacle.
	} else if run, err := q.draw(s, know); err == nil {
		runs = []Run{run}
	}

	if runs == nil && q.Main().explores && s.scenario != q.random {
		return q.runsAt(slot{scenario: q.random, round: s.round, turn: int(s.seed % seedsPerRound), seed: s.seed}, know)
	}
	for i := range runs {
		runs[i].slot = s
	}
	return runs
}

// Round returns the runs of a round, counted from 0, for a subject with some abilities.
func (q *Sequence) Round(round int, can Abilities) (runs []Run) {
	for position, end := q.positionOf(round), q.positionOf(round+1); position < end; position++ {
		runs = append(runs, q.RunsAt(position, can)...)
	}
	return runs
}

// RunsAt is like [Sequence.Round] for one slot.
func (q *Sequence) RunsAt(position int, can Abilities) []Run {
	return q.runsAt(q.at(position), can.known)
}
