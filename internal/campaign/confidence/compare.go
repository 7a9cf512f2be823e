package confidence

import "math"

// AsFew returns the probability of at most k failures in n runs, if they fail at the same unknown
// rate as a baseline that had baseK failures in baseN runs. It is Fisher's exact test, one-sided, so
// it accounts for the uncertainty of the baseline.
func AsFew(k, n, baseK, baseN int) float64 {
	failures, p := k+baseK, 0.0
	if k >= min(n, failures) {
		return 1
	}
	for i := max(0, failures-baseN); i <= k; i++ {
		p += math.Exp(logChoose(n, i) + logChoose(baseN, failures-i) - logChoose(n+baseN, failures))
	}
	return min(p, 1)
}

func logChoose(n, k int) float64 {
	logFactorial := func(n int) float64 {
		v, _ := math.Lgamma(float64(n + 1))
		return v
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}
