package verdict

import (
	"fmt"
	"math"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// z95 is the 97.5 % quantile of the normal distribution: two-sided 95 %.
const z95 = 1.959963984540054

// Wilson returns the 95 % score interval of the rate broken/runs, with both ends in [0, 1]. For no runs
// it returns (0, 1). Unlike the normal approximation it is valid at 0 of n, the usual case in a matrix:
// 0 of 50 means below 7.1 %, not 0 %.
//
// See E. B. Wilson, Probable inference, the law of succession, and statistical inference, JASA 22
// (1927), 209–212, and, for small n, Brown, Cai, DasGupta, Interval estimation for a binomial
// proportion, Statistical Science 16 (2001).
func Wilson(broken, runs int) (lo, hi float64) {
	if runs <= 0 {
		return 0, 1
	}
	n, p := float64(runs), float64(broken)/float64(runs)
	const z2 = z95 * z95
	centre := (p + z2/(2*n)) / (1 + z2/n)
	half := z95 / (1 + z2/n) * math.Sqrt(p*(1-p)/n+z2/(4*n*n))
	lo, hi = max(0, centre-half), min(1, centre+half)
	// At the ends the formula gives 0 and 1 but for rounding.
	if broken <= 0 {
		lo = 0
	}
	if broken >= runs {
		hi = 1
	}
	return lo, hi
}

// Rate is a violation rate with its 95 % confidence interval. The interval assumes independent cases, so
// it is too narrow when the violations of a run come in bursts.
type Rate struct {
	What   string  `json:"what"` // the unit, in the singular: "read"
	Broken int     `json:"broken"`
	Of     int     `json:"of"`
	Low    float64 `json:"low"`  // of the interval, 0 to 1
	High   float64 `json:"high"` // see [Wilson]
}

// RateOf returns a rate with its interval. The unit what is in the singular.
func RateOf(broken, of int, what string) *Rate {
	r := &Rate{What: what, Broken: broken, Of: of}
	r.Low, r.High = Wilson(broken, of)
	return r
}

// String returns "12 of 430 reads broken". It omits the interval, which adds nothing to a violation that was seen.
func (r *Rate) String() string {
	return fmt.Sprintf("%s of %s broken", textfmt.Count(r.Broken), textfmt.Plural(r.Of, r.What))
}

// Interval formats the interval with two significant digits: "1.6–4.8 %".
func (r *Rate) Interval() string {
	return percentDigits(r.Low) + "–" + percentDigits(r.High) + " %"
}

// percentDigits prints a part of 1 in percent.
func percentDigits(p float64) string {
	switch p *= 100; {
	case p == 0:
		return "0"
	case p < 0.01:
		return fmt.Sprintf("%.1g", p)
	case p < 1:
		return fmt.Sprintf("%.2f", p)
	case p < 10:
		return fmt.Sprintf("%.1f", p)
	}
	return fmt.Sprintf("%.0f", p)
}

// dkw is how far the distribution function of n measured values may be from the
// true one, anywhere, with 95 % confidence.
//
// Source: A. Dvoretzky, J. Kiefer, J. Wolfowitz, Asymptotic minimax character of
// the sample distribution function, Annals of Mathematical Statistics 27 (1956);
// the constant: P. Massart, The tight constant in the DKW inequality, Annals of
// Probability 18 (1990).
func dkw(n int) float64 {
	if n <= 0 {
		return 1
	}
	return math.Sqrt(math.Log(2/0.05) / (2 * float64(n)))
}
