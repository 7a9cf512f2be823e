package hunt

import (
	"math/rand/v2"
	"strings"

	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/experiment"
)

// corpus keeps a run for each behaviour of a block, and offers those of rare ones for mutation.
//
// Source: Lemieux, Sen, FairFuzz, ASE 2018.
type corpus struct {
	byName map[string]*behaviour
	// A family is the behaviours whose names are equal up to the colon. Each has the same chance,
	// or a thousand orders of messages would drown ten marks.
	families []string
	members  map[string][]*behaviour
}

type behaviour struct {
	uses int // runs that showed it, and mutants that were made for it
	last *observation
}

func newCorpus() *corpus {
	return &corpus{byName: map[string]*behaviour{}, members: map[string][]*behaviour{}}
}

// add leaves out runs that tested too little or failed: their mutants would do the same.
func (c *corpus) add(o *observation) {
	if o.idle != "" || o.failure != nil {
		return
	}
	for _, name := range o.behaviours {
		b := c.byName[name]
		if b == nil {
			b = new(behaviour)
			family, _, _ := strings.Cut(name, ":")
			if c.members[family] == nil {
				c.families = append(c.families, family)
			}
			c.byName[name], c.members[family] = b, append(c.members[family], b)
		}
		b.uses++
		b.last = o
	}
}

// tournament is of how many behaviours the rarest is taken.
const tournament = 8

// choose returns a run to mutate; nil if there is none.
func (c *corpus) choose(rng *rand.Rand) *observation {
	if c.families == nil {
		return nil
	}
	family := c.members[pick(rng, c.families)]
	rarest := pick(rng, family)
	for range tournament - 1 {
		if b := pick(rng, family); b.uses < rarest.uses {
			rarest = b
		}
	}
	rarest.uses++
	return rarest.last
}

// mutate changes the load of a run, its kinds of faults or its schedule. The seed is new, so that
// every race is run anew.
func (w *swarm) mutate(rng *rand.Rand, seed uint64, parent *observation) (s experiment.Spec, err error) {
	s = w.base
	s.Plan = parent.test.Plan
	s.Seed = seed
	if s.Schedule, err = nemesis.Decode(parent.test.Schedule); err != nil {
		return s, err
	}
	switch way := rng.IntN(4); {
	case way == 0 && w.free != nil:
		err = vary(rng, &s, pick(rng, w.free), pick(rng, w.free))
		if was := &parent.test; s.Nodes != was.Nodes || s.N != was.N || s.During != was.During {
			s.Schedule = nil
		}
	case way == 1 || len(s.Schedule) == 0:
		s.Nemesis, s.Schedule = w.faults.toggle(rng, s.Nemesis), nil
	default:
		for range 1 + rng.IntN(4) {
			s.Schedule = nemesis.Mutate(rng, s.Schedule, s.During)
		}
	}
	return s, err
}
