package planner

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/nemesis"
)

// A Sequence is the later rounds of a plan. Its methods may be called on any goroutine.
type Sequence struct {
	// Spaces has the workloads, beginning with the request's. One that is listed twice gets twice as many runs.
	Spaces []*Space
	// Scenarios are in the order of their priority.
	Scenarios []*Scenario
	// Ledger has what the sequence leaves out, and the aimed scenarios, which are omissions until they get a run.
	Ledger ledger.Ledger

	assumed        Abilities // before any probe
	random         *Scenario
	opening, round []Slot
	studies        sync.Map // *Study by topic
}

// A Scenario is an entry of the catalogue, or of the user's file, with its part in a sequence.
type Scenario struct {
	*catalogue.Entry
	// Unfit is why the scenario does not apply, or nil.
	Unfit error

	spaces []*Space // to which it applies
	sample Run      // shows how much work a run is
	opens  int      // its turns before the first round
	turns  int      // in each round
}

// A Slot is a place in a sequence.
type Slot struct {
	scenario *Scenario
	turn     int  // the earlier runs of the scenario
	sample   bool // the run only shows whether the scenario applies, so it needs no site and no random load

	// A run for a lack of evidence has the following; see evidence.go.
	purpose string
	due     []nemesis.Spec
	claims  []checkers.Claim
}

// Explore returns the sequence of a hunt. Its runs go beyond what the subject declares: they have any fault that the
// world can inject unless the user has listed some, other loads and workloads, and other cluster sizes. The request's
// Scenarios must not be nil, and its Execute makes the probes.
func Explore(r Request) (*Sequence, error) {
	main, err := exploredSpace(r)
	if err != nil {
		return nil, err
	}

	q := newSequence(main, r.Scenarios, Abilities{Deletes: r.Spec.Subject.Deletes, values: []string{string(valueform.Control)}})
	if _, err := q.sample(Slot{scenario: q.random}, main); err != nil {
		return nil, fmt.Errorf("no valid run can be generated: %w", err)
	}
	q.addWorkloads()
	q.arrange()
	return q, q.checkChosen()
}

func newSequence(main *Space, entries []*catalogue.Entry, assumed Abilities) *Sequence {
	q := &Sequence{Spaces: []*Space{main}, assumed: assumed}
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

// Slot returns the n-th place of the sequence, counted from 0.
func (q *Sequence) Slot(n int) Slot {
	if n < len(q.opening) {
		return q.opening[n]
	}

	n -= len(q.opening)
	slot := q.round[n%len(q.round)]
	slot.turn += slot.scenario.opens + n/len(q.round)*slot.scenario.turns
	return slot
}

// Prepare makes the probes that every run needs.
func (q *Sequence) Prepare(ctx context.Context) { q.study(ctx, basics) }

// Run returns the run of a slot, and first makes the probes that it needs. If those show that the slot's scenario does
// not apply, the run is a random one.
func (q *Sequence) Run(ctx context.Context, slot Slot, seed uint64) (Run, error) {
	var studies []*Study
	consult := func(of topic) Abilities {
		s := q.study(ctx, of)
		studies = xslices.AppendNew(studies, s)
		return s.can
	}

	run, err := q.draw(slot, seed, consult)
	if err != nil {
		run, err = q.draw(Slot{scenario: q.random, turn: int(seed % seedsPerRound)}, seed, consult)
	}
	run.Studies = studies
	return run, err
}

// draw returns the run of a slot. Successive runs of a scenario have the next workload.
func (q *Sequence) draw(slot Slot, seed uint64, consult func(topic) Abilities) (Run, error) {
	x := slot.scenario
	place := uint64(slot.turn)
	if !q.Main().inRealTime() && slot.due == nil { // Neighbouring scenarios begin with different workloads.
		place += q.Main().Spec.Seed + uint64(slices.Index(q.Scenarios, x)+1)
	}
	return x.spaces[place%uint64(len(x.spaces))].draw(slot, seed, consult)
}

// sample returns a run of a slot in a space, without making a probe.
func (q *Sequence) sample(slot Slot, w *Space) (Run, error) {
	slot.sample = true
	return w.draw(slot, uint64(slot.turn), func(topic) Abilities { return q.assumed })
}

// runStream separates the random numbers that choose a run from those of the run itself.
const runStream = 0x68756e74 << 8

// draw fits the scenario of a slot, with other random choices until they give a valid run.
func (w *Space) draw(slot Slot, seed uint64, consult func(topic) Abilities) (_ Run, obstacle error) {
	e := slot.scenario.Entry
	a := w.fitterFor(slot, consult)
	a.rng = rand.New(rand.NewPCG(seed, runStream))

	var step string
	if e.Sites != "" && !slot.sample {
		can := consult(topic(e.During))
		steps := can.stepsFor(e)
		if len(steps) == 0 {
			return Run{}, errors.New("the server has no such step")
		}
		site := steps[slot.turn%len(steps)]
		step = site.Name
		seed = nemesis.SeedWithLead(seed, site.Node, w.Spec.Nodes)
	}

	// The most frequent error is the obstacle. The others come from single unlucky draws.
	counts := map[string]int{}
	for range attemptsFor(e) {
		runs, err := a.fit(e, seed, step)
		if err == nil {
			run := pick(a.rng, runs)
			if run.Spec, err = w.Resolve(run.Spec, slot.claims...); err == nil {
				return run, nil
			}
		}

		counts[err.Error()]++
		if obstacle == nil || counts[err.Error()] > counts[obstacle.Error()] {
			obstacle = err
		}
		a.turn++ // The choices of this turn may be the obstacle.
	}
	return Run{}, obstacle
}

// attemptsFor bounds the draws for one run. A random run has to succeed, because it stands in for all others, and so does
// a scenario of the user.
func attemptsFor(e *catalogue.Entry) int {
	switch {
	case e.Random, e.Own:
		return 200
	case e.Aimed():
		return 2
	}
	return 12
}

func (w *Space) fitterFor(slot Slot, consult func(topic) Abilities) fitter {
	a := w.fitter(slot.turn, consult(basics))
	a.space = w
	a.consult = consult
	a.due = slot.due
	a.asConfigured = slot.sample || (slot.turn == 0 && w.inRealTime())
	a.general = !slot.scenario.Aimed()

	if a.general {
		a.Request = new(w.Request)
		a.Pinned = w.fixed
		a.wanted = w.Spec.Claims
	} else {
		a.wanted = checkers.SortClaims(slices.Concat(a.wanted, w.doubted))
	}
	return a
}
