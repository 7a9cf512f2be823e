package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

func TestRerunWithAnotherSetting(t *testing.T) {
	t.Chdir(t.TempDir())
	p := two(t)
	const dir = "runs/sim-majority-lww-3-2-2-clock-3"
	broken := status{results.ExitBroken}
	require.Equal(t, broken, call(t, p, "run", "-q", "--setting", "majority-lww", "--nemesis", "clock", "--seed", "3", "--duration", "3s", "--claims", "linearizable", "--out", "runs"))

	require.NoError(t, call(t, p, "rerun", "-q", dir, "--setting", "abd", "--runs", "10"))
	require.Equal(t, status{results.ExitUnknown}, call(t, p, "rerun", "-q", dir, "--setting", "abd", "--runs", "1", "--json"), "one run is too few")
	require.Equal(t, broken, call(t, p, "rerun", "-q", dir, "--recovery", "1s", "--runs", "1", "--out", "again"))
	require.Equal(t, broken, call(t, p, "replay", "-q", "again/sim-majority-lww-3-2-2-clock-3-rerun"))

	require.ErrorContains(t, call(t, p, "rerun", dir, "--env", "A=b"), "do not work in the sim world")
	require.ErrorContains(t, call(t, p, "rerun", dir, "--recovery", "0s"), "--recovery")
	require.ErrorContains(t, call(t, p, "rerun", dir, "--claim", "no-crash"), "nothing to rerun")
}
