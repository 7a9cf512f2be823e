package sut_test

import (
	"cmp"
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

var seeds = flag.Uint64("seeds", 0, "how many seeds TestSameSeedSameCalls runs twice (default: by the test size)")

// A cluster of the store's own program does the same to the last call of its host, whatever fails.
func TestSameSeedSameCalls(t *testing.T) {
	testsize.Long(t)
	for seed := uint64(1); seed <= cmp.Or(*seeds, testsize.Pick[uint64](1, 2)); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := experiment.Default(sut.Subject(), experiment.Program)
			s.Setting, s.Nemesis, s.Rate, s.Seed = "abd", "all", 50, seed
			s.SetDuration(2 * time.Second)
			_, different, err := experiment.Twice(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Empty(t, different)
		})
	}
}
