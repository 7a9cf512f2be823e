// Package failure defines when two runs have the same failure: they break the same claim, with the
// same code, and for the same log pattern, invariant or assertion. The keys, nodes, values and
// times of the violations may differ.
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
	// Detail is the forbidden log pattern, the name of the invariant or the message of the assertion.
	// It is empty for other claims.
	Detail string `json:"detail,omitempty"`
}

// Of returns the kind of a broken result.
func Of(r *checkers.Result) Kind {
	k := Kind{Claim: r.Claim, Code: r.Code}
	if d, _ := checkers.Define(r.Claim); d.Watched() {
		k.Detail = r.Detail
	}
	return k
}

// Matches reports whether r is a failure of this kind.
func (k Kind) Matches(r *checkers.Result) bool {
	return r.Verdict == checkers.Broken && r.Claim == k.Claim &&
		(k.Code == "" || r.Code == k.Code) && (k.Detail == "" || r.Detail == k.Detail)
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
	if k.Detail != "" {
		return fmt.Sprintf("%s (%q)", k.Claim, k.Detail)
	}
	return fmt.Sprintf("%s (%s)", k.Claim, k.Code.Name())
}
