package verdict

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// The ends are the roots p of (x/n − p)² = z² p(1−p)/n: by bisection for the
// listed values, and put back into the equation for all others.
func TestWilson(t *testing.T) {
	for _, c := range []struct {
		broken, runs int
		lo, hi       float64
	}{
		{0, 0, 0, 1},
		{0, 50, 0, 0.0713476},
		{50, 50, 0.9286524, 1},
		{1, 50, 0.0035393, 0.1049544},
		{5, 10, 0.2365931, 0.7634069},
	} {
		lo, hi := Wilson(c.broken, c.runs)
		require.InDelta(t, c.lo, lo, 1e-6, "%d of %d", c.broken, c.runs)
		require.InDelta(t, c.hi, hi, 1e-6, "%d of %d", c.broken, c.runs)
	}
	for runs := 1; runs < 60; runs++ {
		for broken := 0; broken <= runs; broken++ {
			p := float64(broken) / float64(runs)
			lo, hi := Wilson(broken, runs)
			require.True(t, 0 <= lo && lo <= p && p <= hi && hi <= 1)
			for _, end := range []float64{lo, hi} {
				if end > 0 && end < 1 {
					require.InDelta(t, z95, math.Abs(p-end)/math.Sqrt(end*(1-end)/float64(runs)), 1e-6)
				}
			}
		}
	}
}

// The band of Dvoretzky, Kiefer, Wolfowitz and Massart: 95 of 100 samples keep
// within it everywhere.
func TestFigures(t *testing.T) {
	f := FigureOf("age", "ms", []int64{3e6, 1e6, 2e6}, 1e6)
	require.Equal(t, 2.0, f.Quantiles[0].Value)
	require.Equal(t, 3.0, f.Max)
	require.Equal(t, "age: p50 2 (1–3), p95 3 (1–3), p99 3 (1–3), max 3 ms, of 3", f.String())
	require.Equal(t, "age: nothing was measured", FigureOf("age", "ms", nil, 1).String())
	r := rand.New(rand.NewPCG(3, 3))
	outside := 0
	const samples = 400
	for range samples {
		values := make([]int64, 300)
		for i := range values {
			values[i] = r.Int64N(1e9)
		}
		for _, q := range FigureOf("uniform", "", values, 1e9).Quantiles {
			if q.Q < q.Low || q.Q > q.High && q.High < float64(values[299])/1e9 {
				outside++
				break
			}
		}
	}
	require.Less(t, outside, samples/20)
}

func TestRate(t *testing.T) {
	require.Equal(t, "12 of 430 reads broken", RateOf(12, 430, "read").String())
	require.Equal(t, "0–0.004 %", RateOf(0, 100_000, "read").Interval())
	require.Equal(t, "100", percentDigits(1))
}
