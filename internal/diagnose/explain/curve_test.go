package explain

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

const ms = time.Millisecond

// searched returns the curve of a run of 300 ms with a fault at 100 ms, after a search on a known chance.
func searched(seed uint64, runs int, chance func(t time.Duration) float64) *curve {
	c, r := newCurve(300*ms, []history.Fault{{Start: int64(100 * ms)}}), rand.New(rand.NewPCG(seed, 0))
	for n := 0; n < runs && !c.settled(20); n++ {
		i := c.next(n)
		c.add(i, r.Float64() < chance(c.time(i)))
	}
	return c
}

// steps returns a chance that changes after two times.
func steps(low float64, first time.Duration, middle float64, second time.Duration, high float64) func(time.Duration) float64 {
	return func(t time.Duration) float64 {
		switch {
		case t > second:
			return high
		case t > first:
			return middle
		}
		return low
	}
}

func TestWindowContainsTheRise(t *testing.T) {
	for name, c := range map[string]struct {
		low, middle, high float64
		first, second     time.Duration
		runs              int
		widest            time.Duration
	}{
		"at the fault": {0, 1, 1, 100 * ms, 100 * ms, 20, ms},
		"elsewhere":    {0, 1, 1, 217 * ms, 217 * ms, 40, ms},
		"noisy":        {0.1, 0.9, 0.9, 53 * ms, 53 * ms, 100, 10 * ms},
		"high at 0":    {0.4, 1, 1, 170 * ms, 170 * ms, 150, 30 * ms},
		"two steps":    {0, 0.45, 1, 100 * ms, 200 * ms, 100, 130 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			right := 0
			for seed := range uint64(20) {
				w := searched(seed, c.runs, steps(c.low, c.first, c.middle, c.second, c.high)).rise()
				if w != nil && w.From <= c.first && c.second < w.To && w.To-w.From <= c.widest {
					right++
				}
			}
			require.GreaterOrEqual(t, right, 17)
		})
	}
}

func TestFlatCurveHasNoWindow(t *testing.T) {
	for _, chance := range []float64{0, 0.2, 0.5, 0.8, 1} {
		windows := 0
		for seed := range uint64(20) {
			c := searched(seed, 60, func(time.Duration) float64 { return chance })
			if c.rise() != nil {
				windows++
			}
			if chance == 1 || chance < 0.5 {
				require.Equal(t, chance == 1, c.failsFromStart())
			}
		}
		require.LessOrEqual(t, windows, 1, "chance %v", chance)
	}
}

func TestPartialRiseHasAWindow(t *testing.T) {
	c := newCurve(300*ms, nil)
	for i := range 20 {
		c.add(90, false)
		c.add(110, i%2 == 0)
	}
	w := c.rise()
	require.NotNil(t, w)
	require.Equal(t, []int{0, 20, 10, 20}, []int{w.Before.Failed, w.Before.Runs, w.After.Failed, w.After.Runs})
}

func TestFewRunsSupportNoWindow(t *testing.T) {
	require.Nil(t, searched(1, 5, steps(0, 100*ms, 1, 100*ms, 1)).rise())
}

func TestFitIsMonotoneAndRowsKeepAllRuns(t *testing.T) {
	c := searched(1, 300, func(t time.Duration) float64 { return float64(t%(150*ms)) / float64(150*ms) })
	points := c.chances()
	for i := range points[1:] {
		require.LessOrEqual(t, points[i].Fit, points[i+1].Fit+1e-9)
	}
	rows, runs := summarize(points, c.rise()), 0
	require.LessOrEqual(t, len(rows), maxRows)
	for _, r := range rows {
		runs += r.Runs
	}
	require.Equal(t, 300, runs)
}

func TestGridHasRoundSteps(t *testing.T) {
	for end, step := range map[time.Duration]time.Duration{0: ms, 4 * time.Second: ms, 10 * time.Second: 5 * ms, time.Hour: time.Second} {
		require.Equal(t, step, newCurve(end, nil).step)
	}
}
