package hunt

import (
	"flag"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// Package planted gives them, with a bug in the store.
var (
	calibrated = flag.String("setting", "", "calibrate the bounds on the whole swarm of this `setting`")
	broken     = flag.String("claim", string(checkers.Linearizable), "the claim that it breaks now and then")
)

// Runs of the swarm are cut into short hunts. The bounds of each are held against what the other runs
// show, which it has not seen.
func TestBoundsAreRight(t *testing.T) {
	c := small("majority-query-tag", 200, 200)
	c.Base.Rate = 1500
	if *calibrated != "" {
		c = Usual(sut.Subject(), experiment.Sim)
		c.Base.Setting, c.Base.Promised, c.Seeds = *calibrated, true, 300
	}
	claim := checkers.Claim(*broken)
	c.Base.Claims, c.Unguided, c.KeepGoing = []checkers.Claim{claim}, true, true
	w, err := newSwarm(t.Context(), c.Base, c.Pinned)
	require.NoError(t, err)
	h := hunter{Config: c, swarm: w}
	var runs []*observation
	for number := range c.numbers {
		runs = append(runs, h.try(t.Context(), task{number: number}))
	}
	all := reportOf(c.Search, runs).Total().Claims[claim]
	require.Positive(t, all.Broken, "there is nothing to miss")
	rate := float64(all.Broken) / float64(all.Broken+all.Held)

	var hunts, silent, wrongRate, wrongNovelty int
	for _, size := range []int{5, 10, 20, 50, 100} {
		for first := 0; first+size <= len(runs); first += size {
			r := reportOf(c.Search, runs[first:first+size])
			bounds, others, novel := r.Thoroughness(), slices.Concat(runs[:first], runs[first+size:]), 0.0
			for _, o := range others {
				if slices.ContainsFunc(o.behaviours, func(b string) bool { _, seen := r.Behaviours[b]; return !seen }) {
					novel++
				}
			}
			hunts++
			if novel/float64(len(others)) > bounds.Novelty {
				wrongNovelty++
			}
			if bound, unseen := bounds.Rates[claim]; unseen {
				if silent++; rate > bound {
					wrongRate++
				}
			}
		}
	}
	t.Logf("rate %.1f %%; %d hunts, of which %d found nothing; wrong bounds: %d of the rate, %d of a new behaviour", 100*rate, hunts, silent, wrongRate, wrongNovelty)
	require.Positive(t, silent, "every hunt has found it: no bound of its rate was tried")
	require.LessOrEqual(t, wrongRate, hunts/20, "the rate is above its bound")
	require.LessOrEqual(t, wrongNovelty, hunts/20, "new behaviours are likelier than their bound")
}
