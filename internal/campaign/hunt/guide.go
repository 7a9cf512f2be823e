package hunt

import (
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// again returns a run as it was.
func (w *swarm) again(o *observation) (s experiment.Spec, err error) {
	s = w.base
	s.Plan = o.test.Plan
	s.Schedule, err = nemesis.Decode(o.test.Schedule)
	return s, err
}

// strike returns the parent with faults at the exposure. The seed stays, so that it comes again.
func (w *swarm) strike(l lead) (experiment.Spec, error) {
	s, err := w.again(l.parent)
	if err != nil {
		return s, err
	}
	strike := nemesis.Strike{Exposure: l.exposure.Exposure, For: 2 * s.OpTimeout, May: w.faults.aims}
	if !w.lengthens {
		strike.For = min(strike.For, s.During-strike.Begin())
	}
	schedule, added := strike.Into(s.Schedule)
	if schedule == nil || strike.For < s.OpTimeout {
		return s, errors.New("no fault can target the exposure")
	}
	list := slices.Clone(l.parent.listed)
	for _, f := range added {
		if !slices.Contains(list, f) { // beside kill:one too: promises are read from the list
			list = append(list, f)
		}
	}
	s.Nemesis, s.Schedule = nemesis.List(list), schedule
	at := strike.Begin()
	s.During = max(s.During, at+strike.For)
	if w.rereads && l.exposure.key >= 0 {
		key := s.KeyNumber(l.exposure.Key) // in a longer run a write-once key has another number
		s.Reread = workloads.Reread{Key: key, From: s.Before + at, To: s.Before + at + strike.For}.String()
	}
	return s, nil
}

// move returns a run of this swarm's workload with the faults, the options and the pace of a run of
// another one.
func (w *swarm) move(rng *rand.Rand, seed uint64, parent *observation) (experiment.Spec, error) {
	s, was := w.base, &parent.test
	if was.Freeze && !w.stills {
		return s, errors.New("a frozen run of programs is too long to be repeated")
	}
	vary(rng, &s, w.free...)
	s.Seed, s.Nemesis, s.With, s.Nodes, s.Clients, s.Rate, s.Burst = seed, was.Plan.Nemesis, was.With, was.Nodes, was.Clients, was.Rate, was.Burst
	s.Before, s.During, s.Recovery = was.Before, was.During, was.Recovery
	return s, nil
}

// mutate changes the load of a run, its kinds of faults or its schedule. The seed is new, so that
// every race is run anew.
func (w *swarm) mutate(rng *rand.Rand, seed uint64, parent *observation) (s experiment.Spec, err error) {
	if s, err = w.again(parent); err != nil {
		return s, err
	}
	if s.Seed = seed; s.Freeze && !w.stills && w.servers {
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
