package experiment_test

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// The search never repeats a seed of a recipe, so the simulator can stand in for a real world.
func TestShrinkingByRepetition(t *testing.T) {
	s, root := spec("majority-lww", "clock@6x,pause@6x", 3), t.TempDir()
	s.SetDuration(time.Minute)
	s.Rate = 100
	o := experiment.ShrinkOptions{Time: time.Hour, Save: func(s *experiment.Spec) (experiment.Options, error) {
		dir, err := results.Create(root, s.Name())
		return experiment.Options{Dir: dir, Logf: t.Logf}, err
	}}
	schedule, err := s.Faults()
	require.NoError(t, err)
	require.Greater(t, len(schedule), 8)

	small, err := experiment.ShrinkRecipe(t.Context(), s, checkers.Linearizable, o)
	require.NoError(t, err)
	require.True(t, small.Complete)
	require.Equal(t, 1, small.Faults)
	require.Equal(t, "clock", small.Spec.Schedule[0].Fault.Kind())
	require.Zero(t, small.Spec.Schedule[0].At)
	require.True(t, small.Spec.StopOnViolation)
	require.Less(t, small.Spec.Rate, s.Rate)
	require.Equal(t, "5 of 5 runs", small.Recurrence.String())
	require.LessOrEqual(t, small.Runs, 10)
	left, err := os.ReadDir(root)
	require.NoError(t, err)
	require.Len(t, left, 1, "only the result keeps its directory")

	o.Time = 0
	o.Original, err = results.Load(small.Recurrence.ExampleDir.Path())
	require.NoError(t, err)
	same, err := experiment.ShrinkRecipe(t.Context(), small.Spec, checkers.Linearizable, o)
	require.NoError(t, err)
	require.Zero(t, same.Runs, "a stored failure is not run again")
	require.Equal(t, small.Recurrence.Example.Hash, same.Recurrence.Example.Hash)
	require.DirExists(t, o.Original.Path)

	small.Spec.Setting, o.Original = "abd", nil
	_, err = experiment.ShrinkRecipe(t.Context(), small.Spec, checkers.Linearizable, o)
	require.ErrorContains(t, err, "not broken again in 3 runs")
}
