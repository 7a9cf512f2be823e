package subject_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/subject"
)

func TestEnough(t *testing.T) {
	for _, c := range []struct{ broken, runs, enough int }{
		{20, 20, 14}, // 1 / C(34, 14) is 0.7e-9
		{100, 100, 6},
		{35, 100, 67},
		{1, 100, 0},
		{0, 100, 0},
		{0, 0, 0},
	} {
		require.Equal(t, c.enough, subject.Rate{Broken: c.broken, Runs: c.runs}.Enough(), "%d of %d", c.broken, c.runs)
	}
}

// Runs that are like the measured ones are never accused of silence, whatever their
// rate is.
func TestNoFalseAlarm(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	broken := func(rate float64, runs int) (n int) {
		for range runs {
			if rng.Float64() < rate {
				n++
			}
		}
		return n
	}
	for range 20_000 {
		rate := rng.Float64()
		enough := subject.Rate{Broken: broken(rate, 40), Runs: 40}.Enough()
		if enough > 0 {
			require.Positive(t, broken(rate, enough), "rate %v, %d runs", rate, enough)
		}
	}
}
