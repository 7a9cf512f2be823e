package confidence

import "math"

// Excess estimates how much larger the counts in a are than those in b. The score is the mean of
// (x-y)/(x+y) over all pairs, with 0 for two zeros. It lies in [-1, 1], and it measures presence and
// frequency on one scale: a count that is positive only in a scores 1, and one that is three times as
// high scores 0.5. Neither sample may be empty.
//
// The score is a two-sample U-statistic, whose variance follows from each observation's mean over
// the other sample (E. R. DeLong et al., Biometrics 44, 1988). Each sample gets two more deviations
// of size 1, so that a few equal observations do not yield an interval without width.
func Excess(a, b []float64) (score, standardError float64) {
	ofA, ofB := make([]float64, len(a)), make([]float64, len(b))
	for i, x := range a {
		for j, y := range b {
			if x != y {
				d := (x - y) / (x + y)
				ofA[i] += d / float64(len(b))
				ofB[j] += d / float64(len(a))
			}
		}
		score += ofA[i] / float64(len(a))
	}
	variance := func(means []float64) float64 {
		squares := 2.0
		for _, m := range means {
			squares += (m - score) * (m - score)
		}
		return squares / float64(len(means)*len(means))
	}
	return score, math.Sqrt(variance(ofA) + variance(ofB))
}

// Deviations returns how many standard errors two-sided intervals must extend so that n of them hold simultaneously, by
// Bonferroni's inequality. It is 1.96 for one interval.
func Deviations(n int) float64 { return math.Sqrt2 * math.Erfcinv(risk/float64(n)) }
