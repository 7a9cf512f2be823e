package hunt

import (
	"errors"
	"math/rand/v2"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// restore returns the spec of an earlier run.
func (w *swarm) restore(o *observation) (s experiment.Spec, err error) {
	s = w.base
	s.Plan = o.test.Plan
	s.Schedule, err = nemesis.Decode(o.test.Schedule)
	return s, err
}

// mutate changes a run's parameters, kinds of fault or schedule. The mutant has a new seed, so that races can
// resolve differently.
func (w *swarm) mutate(rng *rand.Rand, seed uint64, parent *observation) (s experiment.Spec, err error) {
	if s, err = w.restore(parent); err != nil {
		return s, err
	}
	s.Seed = seed
	if s.Freeze && !w.freezes && w.costly {
		return s, errors.New("a frozen run of programs is too long to be mutated")
	}
	switch way := rng.IntN(4); {
	case way == 0 && w.free != nil:
		vary(rng, &s, pick(rng, w.free), pick(rng, w.free))
		if was := &parent.test; s.Nodes != was.Nodes || s.N != was.N || s.During != was.During {
			s.Schedule = nil
		}
	case way == 1 || len(s.Schedule) == 0 || w.faults.timed():
		s.Nemesis, s.Schedule = nemesis.List(w.faults.toggle(rng, parent.listed)), nil
	default:
		for range 1 + rng.IntN(4) {
			s.Schedule = nemesis.Mutate(rng, s.Schedule, s.During)
		}
	}
	return s, nil
}
