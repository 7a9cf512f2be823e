package sut_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// The store's own program keeps its promises when its disks fail, and goes on when they work.
func TestFailingDisks(t *testing.T) {
	for _, faults := range []string{"disk:eio:sync:all,power:all", "disk:full:all"} {
		t.Run(faults, func(t *testing.T) {
			t.Parallel()
			s := experiment.Default(sut.Subject(), experiment.Program)
			s.Setting, s.Nemesis, s.Rate, s.Seed = "abd", faults, 200, 1
			s.SetDuration(6 * time.Second)
			out, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			for _, c := range append(s.Claimed(), checkers.Tested, checkers.NoCrash) {
				require.Equal(t, checkers.Held, out.Result(c).Verdict, out.Story())
			}
		})
	}
}

// No call of the simulator's disk can fail: that is refused if it is named, and not drawn otherwise.
func TestDisksOfTheSimulator(t *testing.T) {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis = "abd", "disk:full"
	require.ErrorContains(t, s.Validate(), "use --world program")
	s.Nemesis = "disk"
	s.SetDuration(3 * time.Second)
	for s.Seed = range 5 {
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		require.Equal(t, checkers.Held, out.Result(checkers.Tested).Verdict, out.Story())
	}
}
