// Package failure defines when two runs have the same failure: they break the same claim, with the
// same code. The keys, nodes, values and times of the violations may differ.
package failure

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers"
)

// Kind identifies a failure across runs.
type Kind struct {
	Claim checkers.Claim `json:"claim"`
	// Code is empty for a result that was stored before codes existed. It then matches any code.
	Code checkers.Code `json:"code,omitempty"`
}

// Of returns the kind of a broken result.
func Of(r *checkers.Result) Kind { return Kind{r.Claim, r.Code} }

// Matches reports whether r is a failure of this kind.
func (k Kind) Matches(r *checkers.Result) bool {
	return r.Verdict == checkers.Broken && r.Claim == k.Claim && (k.Code == "" || r.Code == k.Code)
}

// In reports whether the results of a run include a failure of this kind. False does not mean that
// the claim held: it may be unknown, or broken with another code.
func (k Kind) In(results []checkers.Result) bool {
	r := checkers.ResultOf(results, k.Claim)
	return k.Matches(&r)
}

// String returns the kind as in "linearizable (stale read)".
func (k Kind) String() string {
	if k.Code == "" {
		return string(k.Claim)
	}
	return fmt.Sprintf("%s (%s)", k.Claim, k.Code.Name())
}
