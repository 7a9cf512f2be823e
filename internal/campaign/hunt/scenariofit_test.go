package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
)

func swarmOf(t *testing.T, setting, faults string, pinned ...string) *swarm {
	c := Usual(sut.Subject(), experiment.Sim)
	c.Base.Setting, c.Base.Nemesis, c.Pinned = setting, faults, pinned
	return hunterOf(t, c).swarm
}

// drawnFrom returns some runs of a swarm.
func drawnFrom(t *testing.T, w *swarm, n uint64) (runs []experiment.Spec) {
	for seed := range n {
		s, err := w.next(rand.New(rand.NewPCG(seed, 0)), seed, &lead{})
		require.NoError(t, err)
		runs = append(runs, s)
	}
	return runs
}

// An entry or a value that the swarm cannot use is left out without a word.
func TestEveryPartOfAScenarioIsDrawn(t *testing.T) {
	testsize.Long(t)
	var runs []experiment.Spec
	swarms := []*swarm{swarmOf(t, "abd", ""), swarmOf(t, "caspaxos", ""), swarmOf(t, "abd", "disk:bitflip,partition,link")}
	for _, w := range swarms {
		runs = append(runs, drawnFrom(t, w, 600)...)
	}
	// These runs are costly to draw: many fault lists have no survivable schedule, which takes every draft to find out.
	still := asked(t, "claims", "progresses").swarm
	swarms, runs = append(swarms, still), append(runs, drawnFrom(t, still, testsize.Pick[uint64](30, 600))...)
	for _, r := range builtinScenarios()[experiment.Sim] {
		for _, text := range slices.Concat(r.Faults...) {
			if text == catalogue.NoFault {
				continue
			}
			list, err := nemesis.Parse(strings.Replace(text, "@throughout", "@0s-"+runs[0].During.String(), 1))
			require.NoError(t, err)
			has := func(s experiment.Spec) bool {
				all, _ := nemesis.Parse(s.Nemesis)
				return slices.ContainsFunc(all, func(f nemesis.Spec) bool {
					return f.Variant == list[0].Variant && f.Options == list[0].Options && f.Kind == list[0].Kind
				})
			}
			require.True(t, slices.ContainsFunc(runs, has), "no run has %s", text)
		}
		for flag, values := range r.values {
			acceptsAll := func(w *swarm) bool { return len(w.possible(values)) == len(values) }
			require.True(t, slices.ContainsFunc(swarms, acceptsAll), "%s %v", flag, r.Load[flag])
		}
	}
}

func TestScenarioKeepsToWhatWasAskedFor(t *testing.T) {
	const asked = "disk:bitflip,partition:bridge,power@1s"
	w := swarmOf(t, "abd", asked, "keys")
	_, ok := w.faults.offers(nemesis.Spec{Kind: "disk", Variant: "slow"}, true)
	require.False(t, ok)
	require.Len(t, w.scenarios, 6, "five scenarios, of which combined has the weight 2")
	for _, s := range drawnFrom(t, w, 600) {
		require.Subset(t, strings.Split(asked, ","), strings.Split(s.Nemesis, ","))
		require.Equal(t, w.base.Keys, s.Keys)
	}
}

func TestNoPromiseAboutTimeCountsOnASlowNetwork(t *testing.T) {
	w := swarmOf(t, "abd", "")
	s := w.calm
	counts := func(c checkers.Claim) bool {
		run, err := s.Resolve()
		require.NoError(t, err)
		return w.counts(run, c)
	}
	require.True(t, counts(checkers.Recovers))
	s.TailDelay = 50 * time.Millisecond
	require.False(t, counts(checkers.Recovers))
	require.True(t, counts(checkers.Linearizable))
	require.True(t, counts(checkers.NoCrash))
	w.base.TailDelay = s.TailDelay
	require.True(t, counts(checkers.Recovers), "the user has asked for that network")
}
