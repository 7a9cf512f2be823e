package hunt

import "math/rand/v2"

// This file chooses the guided runs of servers. A hunt has only hundreds of runs but tens of thousands
// of behaviours, so each behaviour is weighed, where corpus.rare samples a few.

// weight favours a behaviour that few runs showed, whose latest run was cheap and has few descendants.
// It is an integer, so that every processor makes the same choice.
func (b *behaviour) weight() uint64 {
	n := uint64(min(b.uses+b.last.children, 1<<10))
	return 1 << 42 / (n * n * n) / max(1, b.last.work)
}

// weighted chooses the parent of a mutant of servers, in proportion to the weights of its behaviours.
func (c *corpus) weighted(rng *rand.Rand) lead {
	var chosen *behaviour
	var sum uint64
	for _, b := range c.all {
		if w := b.weight(); w > 0 {
			if sum += w; rng.Uint64N(sum) < w {
				chosen = b
			}
		}
	}
	if chosen == nil {
		return lead{}
	}
	chosen.last.children++
	return lead{parent: chosen.last}
}
