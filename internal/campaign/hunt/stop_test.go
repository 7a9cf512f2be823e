package hunt

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

func TestRunsOfServersStopEarly(t *testing.T) {
	testsize.Long(t)
	plans := func(change func(*Config)) (h *hunter, all []experiment.Spec) {
		h, specs := serverHunt(t, func(c *Config) { c.Seeds, c.Base.Workload = 2, "register"; change(c) })
		for _, s := range specs {
			all = append(all, h.economize(s))
		}
		return h, all
	}
	_, all := plans(func(*Config) {})
	for _, s := range all {
		require.True(t, s.Brief)
		require.Subset(t, s.StopOn, []checkers.Claim{checkers.Linearizable, checkers.NoCrash})
		require.NotContains(t, s.StopOn, checkers.Recovers, "it is not promised")

		f := Failure{Claim: checkers.NoCrash, Test: Record(s)}
		again, err := f.Spec(s.Subject)
		require.NoError(t, err)
		require.Equal(t, s.StopOn, again.StopOn, "a case judges one claim, but has to end as its run did")
	}

	_, all = plans(func(c *Config) { c.KeepGoing = true })
	for _, s := range all {
		require.Equal(t, []checkers.Claim{checkers.NoCrash}, s.StopOn)
	}

	h, all := plans(func(c *Config) { c.Pinned = []string{briefFlag, stopOnFlag} })
	require.False(t, all[0].Brief)
	require.Empty(t, all[0].StopOn)
	require.Subset(t, h.report.Args, []string{"--brief=false", "--stop-on="})
}

func TestInterruptedHuntDoesNotRunServersAgain(t *testing.T) {
	_, specs := serverHunt(t, func(c *Config) { c.Seeds = 1 })
	f, root := Failure{Claim: checkers.NoCrash, Test: Record(specs[0])}, t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, _, err := f.Keep(ctx, []*subject.Subject{specs[0].Subject}, root, experiment.ShrinkOptions{Time: time.Hour})
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, Record(specs[0]).Schedule, f.Test.Schedule)
	left, err := os.ReadDir(root)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestHuntVariesASizeThatScales(t *testing.T) {
	testsize.Long(t)
	for least, want := range map[int][]int{0: {4}, 1: {1, 3, 4, 6}, 4: {4, 6}} {
		_, specs := serverHunt(t, func(c *Config) {
			set := &c.Base.Subject.Settings[0]
			set.Nodes, set.MinNodes = 4, least
			c.Seeds, c.Base.Workload, c.Base.Nemesis = 80, "register", "kill,power,pause"
		})
		sizes := map[int]bool{}
		for _, s := range specs {
			sizes[s.Nodes] = true
			require.GreaterOrEqual(t, s.Nodes, least)
		}
		for _, n := range want {
			require.Contains(t, sizes, n, "MinNodes %d", least)
		}
		require.Equal(t, least == 0, len(sizes) == 1)
	}
}

func TestOnlyNewCausesAreShrunk(t *testing.T) {
	r := newReport(Question{Search: Search{KeepGoing: true}}, Shard{Of: 1})
	r.Regressions = []Failure{{Claim: checkers.NoCrash, Case: "known.json"}}
	r.Blocks = []*Tally{{Failures: []Failure{
		{Claim: checkers.Linearizable, Signature: []string{"log:a"}},
		{Claim: checkers.Converges, Signature: []string{"log:a"}},
		{Claim: checkers.Recovers, Signature: []string{"log:b"}},
	}}}
	for i, want := range []bool{false, true, false, true} {
		require.Equal(t, want, r.WorthShrinking(i), i)
	}
}
