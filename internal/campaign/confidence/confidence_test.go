package confidence

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUnseen(t *testing.T) {
	for n, want := range map[int]string{0: "100 %", 1: "95 %", 20: "14 %", 100: "3.0 %", 1000: "0.30 %", 1_000_000: "0.00030 %"} {
		require.Equal(t, want, Percent(Unseen(n)), n)
	}
	require.Equal(t, 1.0, Discoveries{}.Novelty(nil))
}

// The test below tries a few distributions only, and a bound that is a third too low passes it.
func TestNovelty(t *testing.T) {
	d, runs := Discoveries{}, make([]int, 200)
	for i := range runs {
		runs[i] = 2 * i
	}
	d.Add(300, "early")
	d.Add(198, "early")
	d.Add(301, "guided")
	require.InDelta(t, 0.0467, d.Novelty(runs), 1e-4, "(1 - 0.05^(1/100)) / (1 - 1/e)")
	d.Add(200, "one", "run")
	d.Add(398, "last", "early")
	require.InDelta(t, 0.0771, d.Novelty(runs), 1e-4, "(1 - (0.05/e²)^(1/100)) / (1 - 1/e)")
}

// Behaviours have known chances here. Two runs in three are guided, and only repeat what is known.
func TestNoveltyIsCalibrated(t *testing.T) {
	const hunts, runs, behaviours = 200, 900, 200
	for _, decay := range []float64{1.3, 1.7, 3} {
		chances := make([]float64, behaviours)
		for b := range chances {
			chances[b] = math.Pow(float64(b+1), -decay)
		}
		rng, wrong, naive := rand.New(rand.NewPCG(1, 2)), 0, 0
		for range hunts {
			d, none := Discoveries{}, 1.0
			var drawn, all []int
			for run := 0; run < runs; run += 3 {
				drawn, all = append(drawn, run), append(all, run, run+1, run+2)
				for b, p := range chances {
					if rng.Float64() < p {
						d.Add(run, strconv.Itoa(b))
					}
				}
			}
			for b, p := range chances {
				if _, seen := d[strconv.Itoa(b)]; !seen {
					none *= 1 - p
				}
			}
			require.Less(t, d.Novelty(drawn), 4*(1-none)+0.1, "a bound has to say something")
			if d.Novelty(drawn) < 1-none {
				wrong++
			}
			if d.Novelty(all) < 1-none {
				naive++
			}
		}
		require.LessOrEqual(t, wrong, hunts/20)
		if decay < 2 {
			require.Greater(t, naive, hunts/20, "to count guided runs is wrong, and this test can tell")
		}
	}
}

func TestFewRunsGiveNoInformativeBound(t *testing.T) {
	for n, want := range map[int]bool{0: false, 1: false, 4: false, 10: false, 11: true, 1000: true} {
		require.Equal(t, want, Informative(Unseen(n)), n)
	}
	require.False(t, Informative(math.NaN()))
}
