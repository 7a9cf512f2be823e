package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func swarmOf(t *testing.T, faults string, pinned ...string) *swarm {
	base := Usual(sut.Subject(), experiment.Sim).Base
	base.Setting, base.Nemesis = "abd", faults
	w, err := newSwarm(t.Context(), base, pinned)
	require.NoError(t, err)
	return w
}

// drawnFrom returns some runs of a swarm.
func drawnFrom(t *testing.T, w *swarm) (runs []experiment.Spec) {
	for seed := range uint64(400) {
		s, err := w.next(rand.New(rand.NewPCG(seed, 0)), seed, nil)
		require.NoError(t, err)
		runs = append(runs, s)
	}
	return runs
}

// An entry or a value that the swarm cannot use is left out without a word.
func TestEveryPartOfAFocusIsDrawn(t *testing.T) {
	w := swarmOf(t, "")
	runs := drawnFrom(t, w)
	require.Len(t, w.foci, len(foci)-1, "all but the one that damages disks")
	for _, f := range w.foci {
		for _, text := range slices.Concat(f.faults...) {
			entry, ok := w.faults.offers(text, w.base.During)
			require.Equal(t, text != "", ok, text)
			has := func(s experiment.Spec) bool { return slices.Contains(strings.Split(s.Nemesis, ","), entry.String()) }
			require.True(t, !ok || slices.ContainsFunc(runs, has), "no run has %s", text)
		}
	}
	for _, f := range foci {
		for flag, values := range f.load {
			i := slices.IndexFunc(w.free, func(c choice) bool { return c.flag == flag })
			require.GreaterOrEqual(t, i, 0, flag)
			require.Subset(t, w.free[i].values, append([]string{}, values...), flag)
		}
	}
}

func TestFocusKeepsToWhatWasAskedFor(t *testing.T) {
	const asked = "disk:bitflip,partition:bridge,power@1s"
	w := swarmOf(t, asked, "keys")
	_, ok := w.faults.offers(slowSyncs, time.Second)
	require.False(t, ok)
	require.Len(t, w.foci, 3)
	for _, s := range drawnFrom(t, w) {
		require.Subset(t, strings.Split(asked, ","), strings.Split(s.Nemesis, ","))
		require.Equal(t, w.base.Keys, s.Keys)
	}
}
