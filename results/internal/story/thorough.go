package story

import "github.com/assay-chaos/assay/checkers"

// Thoroughness says in a sentence how little one run with that verdict rules out; "" unless it held.
// Its operations are not independent of each other, so their number is no evidence.
func Thoroughness(v checkers.Verdict) string {
	if v != checkers.Held {
		return ""
	}
	return "One run is weak evidence: other seeds may still break a claim."
}
