package simstore_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/internal/simstore"
)

// underDamage runs a setting in the simulator, and sees that nothing breaks which theory promises.
func underDamage(t *testing.T, setting, faults string, seed uint64) *trial.Outcome {
	t.Helper()
	s := experiment.Default(simstore.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Rate, s.Seed = setting, faults, 200, seed
	s.SetDuration(8 * time.Second)
	d, err := s.Deployed()
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	for _, c := range append(s.Claimed(), checkers.NoCrash) {
		if d.Expect(c).Holds {
			require.NotEqual(t, checkers.Broken, out.Result(c).Verdict, "%s %s seed %d: %s", setting, faults, seed, out.Result(c).Reason)
		}
	}
	return out
}

// Disks that forget cost even a correct store what it has acknowledged.
func TestForgetfulDisksLoseData(t *testing.T) {
	for _, faults := range []string{"disk:lying:all,power:all", "disk:truncate:all:4KiB", "disk:rollback:all"} {
		out := underDamage(t, "abd", faults, 1)
		require.Equal(t, checkers.Broken, out.Result(checkers.Linearizable).Verdict, faults)
		require.Equal(t, checkers.Held, out.Result(checkers.Tested).Verdict, out.Story())
	}
}

// A node that refuses a log with zeros in it is excused, but a cluster of them has not recovered.
func TestRefusingDamagedFiles(t *testing.T) {
	for size, want := range map[string]checkers.Verdict{"one": checkers.Held, "majority": checkers.Unknown, "all": checkers.Unknown} {
		out := underDamage(t, "abd", "disk:zero:"+size+"@1s-1050ms,kill:all@3s-4s", 1)
		require.Contains(t, out.Result(checkers.NoCrash).Reason, "after damage to its files")
		require.Contains(t, out.Result(checkers.Recovers).Reason, "stopped because of damaged files")
		require.Equal(t, want, out.Result(checkers.Recovers).Verdict, out.Story())
	}
}
