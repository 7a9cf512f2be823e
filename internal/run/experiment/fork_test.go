package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

func TestForkChangesOnlyWhatFollowsIt(t *testing.T) {
	const at = 1500 * time.Millisecond
	run := func(forks ...harness.Fork) (before, after []history.Op) {
		s := spec("abd", "kill,partition", 3)
		s.Forks, s.Rate = forks, 100
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		for _, op := range out.Run.History.Ops {
			if op.Call >= int64(at) {
				after = append(after, op)
			} else if op.Return < int64(at) {
				before = append(before, op)
			}
		}
		return before, after
	}
	functions := func(ops []history.Op) (all []history.F) {
		for _, op := range ops[:50] {
			all = append(all, op.F)
		}
		return all
	}
	before, after := run()
	require.NotEmpty(t, before)
	for _, seed := range []uint64{8, 9} {
		forkedBefore, forkedAfter := run(harness.Fork{At: at, Seed: seed})
		require.Equal(t, before, forkedBefore)
		require.NotEqual(t, functions(after), functions(forkedAfter), "the load draws from the fork's seed")
		after = forkedAfter
	}
}

func TestForkedRunReplays(t *testing.T) {
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	s := spec("abd", "kill", 3)
	s.Rate, s.Forks = 100, []harness.Fork{{At: time.Second, Seed: 1 << 63}, {At: 2 * time.Second, Seed: 5}}
	require.False(t, s.Told())
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)

	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	stored, err := experiment.FromRecord(run.Test, subjects)
	require.NoError(t, err)
	require.Equal(t, s.Forks, stored.Forks)
	again, err := experiment.Execute(t.Context(), stored, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, out.Hash, again.Hash)
}

func TestInvalidForks(t *testing.T) {
	s := spec("abd", "", 1)
	s.Forks = []harness.Fork{{At: 2 * time.Second}, {At: time.Second}}
	require.ErrorContains(t, s.Validate(), "fork 1 is at 1s")
	s.Forks = []harness.Fork{{At: -1}}
	require.ErrorContains(t, s.Validate(), "fork 0 is at -1ns")
	s.World, s.Forks = experiment.Docker, []harness.Fork{{}}
	require.ErrorContains(t, s.Validate(), "need a simulated world")
}
