// Package confidence computes upper bounds on the failure rate that a series of runs may have missed.
// Each bound has 95 % confidence, and counts only runs drawn independently of earlier results.
package confidence

import (
	"math"
	"strconv"
)

// risk is the probability that a bound is wrong.
const risk = 0.05

// Unseen bounds the probability that a run shows a behaviour that none of n runs has shown. For runs of different kinds
// it bounds the mean probability. It is about 3/n.
//
// Source: C. J. Clopper, E. S. Pearson, Biometrika 26 (1934), one-sided at no success.
func Unseen(n int) float64 { return 1 - math.Pow(risk, 1/float64(n)) }

// Discoveries has, for each behaviour, the number of the first run that showed it.
type Discoveries map[string]int

// Add notes what a run has shown. Runs may be added in any order.
func (d Discoveries) Add(run int, behaviours ...string) {
	for _, b := range behaviours {
		if first, seen := d[b]; !seen || run < first {
			d[b] = run
		}
	}
}

// Novelty bounds the chance, 0 to 1, that one more independent run shows a behaviour that is not in
// d. independent are the numbers of such runs so far, ascending. Others, such as guided ones, may
// lie between them.
//
// Let k of the last m independent runs have discovered something, run i with the chance p(i) given all before it. The
// product of exp(-[i discovered]) / (1 - p(i)(1-1/e)) is a martingale of mean 1, so it stays below 1/risk (J. Ville,
// Étude critique de la notion de collectif, 1939). The set of known behaviours only grows, so the probability for the
// next run is at most every p(i); solving for it gives the bound. The Good–Turing estimate is not a bound, and is too
// low under guidance (Böhme, Liyanage, Wüstholz, Estimating residual risk in greybox fuzzing, ESEC/FSE 2021).
func (d Discoveries) Novelty(independent []int) float64 {
	discovered := map[int]bool{}
	for _, run := range d {
		discovered[run] = true
	}
	last, k := independent[len(independent)/2:], 0.0
	for _, run := range last {
		if discovered[run] {
			k++
		}
	}
	return min(1, math.Expm1((math.Log(risk)-k)/float64(len(last)))/math.Expm1(-1))
}

// Percent writes a bound above 0, rounded up to two digits: "0.31 %".
func Percent(bound float64) string {
	decimals := max(0, 1-int(math.Floor(math.Log10(100*bound))))
	scale := math.Pow10(decimals)
	return strconv.FormatFloat(math.Ceil(100*bound*scale-1e-9)/scale, 'f', decimals, 64) + " %"
}

// weakest is the largest bound that is worth printing. Ten runs without a failure do not reach it, and eleven do.
const weakest = 0.25

// Informative reports whether an upper bound on a probability excludes enough to be printed. Terminals and pages
// omit other bounds; JSON reports have all of them.
func Informative(bound float64) bool { return bound <= weakest }
