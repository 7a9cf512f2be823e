package planner

import (
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/nemesis"
)

// draw returns the run of a slot that is not fixed. Successive runs of a scenario have the next workload.
func (q *Sequence) draw(s slot, know knowledge) (Run, error) {
	x := s.scenario
	place := uint64(s.turn)
	if q.Main().repeatable() && s.due == nil { // Neighbouring scenarios begin with different workloads.
		place += q.Main().Spec.Seed + uint64(slices.Index(q.Scenarios, x)+1)
	}
	return x.spaces[place%uint64(len(x.spaces))].draw(s, know)
}

// sample returns a run of a slot in a space, without making a probe.
func (q *Sequence) sample(s slot, w *Space) (Run, error) {
	s.sample = true
	s.seed = uint64(s.turn)
	return w.draw(s, q.assumed.known)
}

// runStream separates the random numbers that choose a run from those of the run itself.
const runStream = 0x68756e74 << 8

// draw fits the scenario of a slot, with other random choices until they give a valid run.
func (w *Space) draw(s slot, know knowledge) (_ Run, obstacle error) {
	e := s.scenario.Entry
	a := w.fitterFor(s, know)
	a.rng = rand.New(rand.NewPCG(s.seed, runStream))

	var step string
	if e.Sites != "" && !s.sample {
		steps := know(Details).stepsFor(e)
		if len(steps) == 0 {
			return Run{}, errors.New("the server has no such step")
		}
		site := steps[s.turn%len(steps)]
		step = site.Name
		s.seed = nemesis.SeedWithLead(s.seed, site.Node, w.Spec.Nodes)
	}

	// The most frequent error is the obstacle. The others come from single unlucky draws.
	counts := map[string]int{}
	for range attemptsFor(e) {
		runs, err := a.fit(e, s.seed, step)
		if err == nil {
			run := pick(a.rng, runs)
			if run.Spec, err = w.Resolve(run.Spec); err == nil {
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

func (w *Space) fitterFor(s slot, know knowledge) fitter {
	a := w.fitter(s.turn, know)
	a.due = s.due
	a.asConfigured = s.fixed || s.sample || (s.turn == 0 && !w.repeatable())
	a.general = !s.scenario.Aimed()

	if a.general {
		a.Request = new(w.Request)
		a.Pinned = w.fixed
		a.wanted = w.Spec.Claims
	} else if w.doubted != nil {
		a.wanted = checkers.SortClaims(slices.Concat(a.wanted, w.doubted))
	}
	return a
}
