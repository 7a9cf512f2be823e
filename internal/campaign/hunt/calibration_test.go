package hunt

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// Package planted gives them, with a bug in the store.
var (
	calibrated = flag.String("setting", "", "calibrate the bounds on the whole hunt of this `setting`")
	broken     = flag.String("claim", string(checkers.Linearizable), "the claim that it breaks now and then")
)

// Short hunts are made of runs of the plan. Their bounds are held against what all runs show.
func TestBoundsAreRight(t *testing.T) {
	testsize.Long(t)
	c := small("majority-query-tag", 200, 200)
	c.Base.Rate, c.Base.TailDelay = 1000, 20*time.Millisecond
	if *calibrated != "" {
		c = Usual(sut.Subject(), experiment.Sim)
		c.Base.Setting, c.Base.Promised, c.Seeds = *calibrated, true, 300
	}
	claim := checkers.Claim(*broken)
	c.Base.Claims, c.Unguided, c.KeepGoing = []checkers.Claim{claim}, true, true
	h := hunterOf(t, c)
	var runs []*observation
	for number := range c.Seeds {
		runs = append(runs, h.observe(t.Context(), h.planned(t, number)))
	}
	all := reportOf(c.Search, runs).Total().Claims[claim]
	rate := float64(all.Broken) / float64(all.Broken+all.Held)

	t.Logf("%d of %d runs break %s", all.Broken, all.Broken+all.Held, claim)
	require.True(t, *calibrated != "" || rate > 0.04, "no hunt of these sizes could have too low a bound")

	rng := rand.New(rand.NewPCG(1, 1))
	var verdicts []*observation // without behaviours, which take long to add up
	for _, o := range runs {
		verdicts = append(verdicts, &observation{ops: o.ops, idle: o.idle, Result: planner.Result{Run: ledger.Run{Answers: o.Answers}}})
	}
	for _, size := range []int{10, 20, 40, 80} {
		samples := testsize.Pick(200, 1000)
		wrongRate := 0
		for range samples {
			rng.Shuffle(len(verdicts), func(i, j int) { verdicts[i], verdicts[j] = verdicts[j], verdicts[i] })
			if bound, unseen := reportOf(c.Search, verdicts[:size]).Thoroughness().Rates[claim]; unseen && rate > bound {
				wrongRate++
			}
		}
		wrongNovelty, windows := 0, len(runs)/size
		for i := range windows {
			r, others := reportOf(c.Search, runs[i*size:][:size]), slices.Concat(runs[:i*size], runs[(i+1)*size:])
			all := len(others)
			novel := slices.DeleteFunc(others, func(o *observation) bool {
				return !slices.ContainsFunc(o.behaviours, func(b string) bool { _, seen := r.Behaviours[b]; return !seen })
			})
			if float64(len(novel))/float64(all) > r.Thoroughness().Novelty {
				wrongNovelty++
			}
		}
		t.Logf("hunts of %d runs: the bound of the rate is wrong in %d of %d, that of a new behaviour in %d of %d", size, wrongRate, samples, wrongNovelty, windows)
		require.LessOrEqual(t, wrongRate, samples/20, "the rate is above its bound")
		require.LessOrEqual(t, wrongNovelty, windows/20, "new behaviours are likelier than their bound")
	}
}
