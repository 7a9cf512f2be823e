package confidence

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExcess(t *testing.T) {
	for _, c := range []struct {
		a, b []float64
		want float64
	}{
		{[]float64{1, 9}, []float64{0, 0, 0}, 1},
		{[]float64{0}, []float64{4}, -1},
		{[]float64{0, 0}, []float64{0}, 0},
		{[]float64{30, 30}, []float64{10}, 0.5},
		{[]float64{1, 1, 1, 0}, []float64{1, 0, 0, 0}, 0.5},
	} {
		score, standardError := Excess(c.a, c.b)
		require.InDelta(t, c.want, score, 1e-12, "%v", c)
		require.Positive(t, standardError)
	}
	require.InDelta(t, 1.96, Deviations(1), 0.001)
	require.InDelta(t, 3.48, Deviations(100), 0.01)
}

// For counts of 0 or 1, the true score is the difference of the two rates.
func TestExcessIntervalsCoverTheTruth(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	sample := func(n int, rate float64) []float64 {
		s := make([]float64, n)
		for i := range s {
			if r.Float64() < rate {
				s[i] = 1
			}
		}
		return s
	}
	for _, rates := range [][2]float64{{0.5, 0.5}, {0.9, 0.1}, {0.3, 0}, {0.97, 0.03}} {
		for _, n := range []int{5, 20} {
			covered := 0
			for range 1000 {
				score, standardError := Excess(sample(n, rates[0]), sample(n, rates[1]))
				if truth, reach := rates[0]-rates[1], Deviations(1)*standardError; score-reach <= truth && truth <= score+reach {
					covered++
				}
			}
			require.GreaterOrEqual(t, covered, 940, "%v, n = %d", rates, n)
		}
	}
}
