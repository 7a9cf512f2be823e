package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

func TestOnlyTheDefaultLoadHasColdKeys(t *testing.T) {
	base := experiment.Default(subjects[0], experiment.Docker)
	base.Setting = "abd"
	require.Contains(t, base.Command(), "--cold-keys=false", "as for the plan of an older version")

	s := base
	s.UseDefaults()
	require.True(t, s.ColdKeys)
	require.NotContains(t, s.Command(), "--cold-keys")
	s.Rate = 100
	require.NotContains(t, s.Command(), "--cold-keys", "a slow database has them too")
	s.World = experiment.Program
	require.Contains(t, s.Command(), "--cold-keys")

	for flag, value := range map[string]string{
		"keys": "5", "skew": "0.5", "nodes": "1", "workload": "set", "world": "sim",
		"cold-keys": "false",
	} {
		s := base
		require.NoError(t, flagsOf(&s).Set(flag, value))
		s.UseDefaults(flag)
		require.False(t, s.ColdKeys, flag)
	}
}

func TestLongerRunsGetMoreFaults(t *testing.T) {
	const list = "partition,kill"
	entries, err := nemesis.Parse(list)
	require.NoError(t, err)
	for seed := range uint64(10) {
		s := spec("abd", list, seed)
		s.SetDuration(30 * time.Second)
		s.Schedule, err = nemesis.Schedule(seed, entries, s.Nodes, s.During)
		require.NoError(t, err)
		require.True(t, s.Told(), "a run of the default length has the schedule of older versions")

		s.Schedule = nil
		s.SetDuration(3000 * time.Second)
		long, err := s.Faults()
		require.NoError(t, err)
		require.Greater(t, len(long), 30)
		var longest time.Duration
		for _, e := range long {
			require.Greater(t, e.For, 20*time.Second)
			longest = max(longest, e.For)
		}
		require.Greater(t, longest, s.During/10, "some fault outlasts timers of minutes")
	}
}

func TestOneRealNodeWaitsForNoReplicas(t *testing.T) {
	s := experiment.Default(subjects[0], experiment.Local)
	s.Setting, s.RecoverWithin = "abd", time.Minute
	require.Equal(t, time.Minute, s.WithWaits().Settle)
	s.Nodes = 1
	require.Equal(t, 5*time.Second, s.WithWaits().Settle)
	require.NotContains(t, s.Command(), "--settle")
	s.Settle = time.Minute
	require.Contains(t, s.Command(), "--settle")
}
