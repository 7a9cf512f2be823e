package hunt

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// This file chooses the guided runs of servers. A hunt has only hundreds of runs but tens of thousands
// of behaviours, so each behaviour is weighed, where corpus.rare samples a few.

// weight favours a behaviour that few runs showed, whose latest run was cheap and has few descendants.
// It is an integer, so that every processor makes the same choice.
func (b *behaviour) weight() uint64 {
	n := uint64(min(b.uses+b.last.children, 1<<10))
	return 1 << 42 / (n * n * n) / max(1, b.last.work)
}

func (b *behaviour) hasLandmark() bool {
	_, ok := b.last.landmarks[b.name]
	return ok
}

// weighted returns the lead for a run of servers. Half of the leads branch from their parent at the
// landmark of a rare behaviour, and the others mutate it.
func (c *corpus) weighted(rng *rand.Rand) lead {
	branches := rng.IntN(2) == 0 && slices.ContainsFunc(c.all, (*behaviour).hasLandmark)
	var chosen *behaviour
	var sum uint64
	for _, b := range c.all {
		if w := b.weight(); w > 0 && (!branches || b.hasLandmark()) {
			if sum += w; rng.Uint64N(sum) < w {
				chosen = b
			}
		}
	}
	if chosen == nil {
		return lead{}
	}
	l := lead{parent: chosen.last}
	if l.parent.children++; branches {
		l.exposure = branchAt(rng, chosen.name, l.parent.landmarks[chosen.name], l.parent.test.Nodes)
	}
	return l
}

// branchAt returns an exposure at a landmark: its node loses power, is cut off, or loses its peers, or
// all nodes lose power.
func branchAt(rng *rand.Rand, name string, at landmark, nodes int) *exposure {
	var others []int
	for n := range nodes {
		if n != at.Node {
			others = append(others, n)
		}
	}
	node := []int{at.Node}
	x := pick(rng, []harness.Exposure{
		{Unsynced: node}, {Unsynced: node}, {Holders: node}, {Holders: node, Others: others},
		{Unsynced: slices.Sorted(slices.Values(append(node, others...)))},
	})
	x.Name, x.At = name, int64(at.At)
	return &exposure{Exposure: x, key: -1}
}
