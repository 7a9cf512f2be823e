package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The search for programs runs on state machines here, because their runs are cheap.
func TestProgramSearchLeavesTheNecessaryFault(t *testing.T) {
	testsize.Long(t)
	for _, c := range []struct {
		setting, faults, needed string
		claim                   checkers.Claim
	}{
		{"majority-lww", "clock@3s,pause@3s", "clock", checkers.Linearizable},
		{"abd-nofsync", "power:all@3s,pause@3s", "power", checkers.NoLostWrites},
	} {
		t.Run(c.setting, func(t *testing.T) {
			s := spec(c.setting, c.faults, 3)
			s.SetDuration(40 * time.Second)
			s.Nodes, s.Clients, s.Rate, s.Claims = 5, 60, 100, []checkers.Claim{c.claim}
			whole, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Greater(t, len(whole.Run.History.Faults), 8)
			original := whole.Result(c.claim)

			small, err := experiment.ShrinkAsPrograms(t.Context(), s, c.claim, experiment.ShrinkOptions{Time: time.Hour, Jobs: 1})
			require.NoError(t, err)
			require.True(t, small.Complete)
			require.Equal(t, 1, small.Faults)
			require.Equal(t, c.needed, small.Spec.Schedule[0].Fault.Kind())
			require.NotContains(t, small.Spec.Nemesis, "pause")
			require.LessOrEqual(t, small.Spec.Clients, 5)
			out, err := small.Run(t.Context(), experiment.Options{})
			require.NoError(t, err)
			require.True(t, failure.Of(&original).Symptom().In(out.Results))
			require.Len(t, out.Run.History.Ops, small.Ops)

			parallel, err := experiment.ShrinkAsPrograms(t.Context(), s, c.claim, experiment.ShrinkOptions{Time: time.Hour, Jobs: 3})
			require.NoError(t, err)
			require.Equal(t, small, parallel)
		})
	}
}

func TestProgramSearchStopsWithoutGains(t *testing.T) {
	s := spec("abd", "", 1)
	s.SetDuration(100 * time.Millisecond)
	require.Equal(t, 10, experiment.FutileRuns(t.Context(), s, 1, 100))
	require.Equal(t, 20, experiment.FutileRuns(t.Context(), s, 3, 100))
}

func TestShrinkPrograms(t *testing.T) {
	testsize.Long(t)
	s := programSpec(kv{})
	s.Nemesis, s.Rate, s.Clients, s.Claims = "power@3x,pause@2x", 9, 4, []checkers.Claim{checkers.NoLostWrites}
	s.SetDuration(12 * time.Second)
	schedule, err := s.Faults()
	require.NoError(t, err)
	require.Greater(t, len(schedule), 2)
	small, err := experiment.Shrink(t.Context(), s, checkers.NoLostWrites, experiment.ShrinkOptions{Time: time.Hour, Jobs: 1})
	require.NoError(t, err)
	require.Equal(t, 1, small.Faults)
	require.NotContains(t, small.Spec.Nemesis, "pause")
	require.Less(t, small.Spec.Clients, s.Clients)
}

// deleted is kv after its sources were removed.
type deleted struct{ kv }

func (deleted) Program() program.Program { return program.Program{Package: "./testdata/deleted"} }

func TestCachedPrograms(t *testing.T) {
	testsize.Long(t)
	s := programSpec(kv{})
	s.Rate = 20
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)

	s.Subject, s.Programs, s.CachedPrograms = programSpec(deleted{}).Subject, out.Record().Programs, true
	again, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, out.Hash, again.Hash)

	s.Programs.Nodes = out.Hash // a hash, but of no program
	_, err = experiment.Execute(t.Context(), s, experiment.Options{})
	require.ErrorContains(t, err, "not in this machine's cache")
	s.Programs.Nodes = "../program"
	_, err = experiment.Execute(t.Context(), s, experiment.Options{})
	require.ErrorContains(t, err, "is not the hash of a program")
}

func TestNodeFlags(t *testing.T) {
	testsize.Long(t)
	s := programSpec(kv{})
	s.NodeArgs, s.NodeEnv = []string{"--refuse"}, []string{"A=b c"}
	require.Subset(t, s.Command(), []string{"--arg=--refuse", "--env", "A=b c"})
	_, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.ErrorContains(t, err, "--refuse", "kv exits with its argument as the error")

	s.NodeEnv = []string{"A"}
	require.ErrorContains(t, s.Validate(), `--env "A": use name=value`)
	s.NodeEnv, s.Subject.Secrets = []string{"PASSWORD=correct-horse"}, []string{"correct-horse"}
	require.ErrorContains(t, s.Validate(), "contains a secret")
	machines := spec("abd", "", 1)
	machines.NodeArgs = s.NodeArgs
	require.ErrorContains(t, machines.Validate(), "do not work in the sim world")
}
