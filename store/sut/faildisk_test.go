package sut_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// The store's own program keeps its promises when its disks fail, and goes on when they work.
func TestFailingDisks(t *testing.T) {
	testsize.Long(t)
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
