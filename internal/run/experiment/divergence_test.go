package experiment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

func TestDivergenceAgreesWithVerdicts(t *testing.T) {
	for setting, converges := range map[string]checkers.Verdict{
		"one-one": checkers.Held, "read-repair-only": checkers.Broken,
	} {
		s := experiment.Default(sut.Subject(), experiment.Sim)
		s.Setting, s.Nemesis, s.Seed = setting, "partition", 1
		s.SetDuration(4 * time.Second)
		s.Claims = checkers.UsualClaims()
		dir, err := results.Create(t.TempDir(), setting)
		require.NoError(t, err)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
		require.NoError(t, err)

		samples, cut := out.Run.Samples, out.Run.History.Faults[0]
		require.Equal(t, checkers.Broken, out.Result(checkers.FreshReads).Verdict, setting)
		require.True(t, slices.ContainsFunc(samples, func(x harness.Sample) bool {
			return x.Differ > 0 && cut.Start < x.At && x.At < cut.End
		}), "%s has stale reads, so its replicas differed", setting)
		final := out.Result(checkers.Converges)
		require.Equal(t, converges, final.Verdict, setting)
		require.Equal(t, final.Violations, samples[len(samples)-1].Differ, setting)
	}
}

func TestAgreementFollowsTheRepairInterval(t *testing.T) {
	const repairInterval = 200 * time.Millisecond // of the reference store's anti-entropy

	s := isolatedNode("one-one", checkers.Converges)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Agreement: true})
	require.NoError(t, err)
	require.Equal(t, execute1(t, s).Hash, out.Hash, "measuring changes nothing")

	// In each interval a node compares itself with one of its two peers.
	a := out.Agreement()
	require.True(t, a.Agreed)
	require.Less(t, a.After-a.Resolution, 2*repairInterval)
	require.Greater(t, a.After, a.Resolution, "the keys differed at the first comparison")
	require.InDelta(t, s.Duration()/200, a.Resolution, float64(10*time.Millisecond))
	require.Greater(t, a.MostKeys, 10)

	out, err = experiment.Execute(t.Context(), isolatedNode("read-repair-only", checkers.Converges), experiment.Options{Agreement: true})
	require.NoError(t, err)
	require.False(t, out.Agreement().Agreed)
	require.Equal(t, out.Result(checkers.Converges).Violations, out.Agreement().KeysLeft)
}
