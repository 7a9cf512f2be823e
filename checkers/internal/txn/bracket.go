package txn

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
)

// A Bracket locates an isolation level that has no checker between two that have one.
type Bracket struct {
	Weaker, Stronger verdict.Claim
	// NoLostUpdates means that the level forbids lost updates, although Weaker allows them.
	NoLostUpdates bool
}

// Checker returns a checker by which c is broken if the weaker level is, and holds if the stronger
// level does. Otherwise c is unknown.
func (k Bracket) Checker(c verdict.Claim, opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		r := Checker(k.Weaker, opts)(in, b)
		if r.Verdict != verdict.Broken {
			r = k.fromStronger(Checker(k.Stronger, opts)(in, b))
		}
		r.Claim = c
		return r
	}
}

// fromStronger derives the result from that of the stronger level.
func (k Bracket) fromStronger(r verdict.Result) verdict.Result {
	if r.Verdict != verdict.Broken {
		return r
	}
	found := r.Isolation.Anomalies
	i := slices.IndexFunc(found, func(a verdict.Anomaly) bool { return a.Name == verdict.LostUpdate })
	if i < 0 || !k.NoLostUpdates {
		return verdict.Result{Key: -1, Code: code.NoEvidence, Reason: fmt.Sprintf(
			"this level lies between %s, which is not refuted, and %s, which is (%s): check one of those",
			k.Weaker, k.Stronger, found[0].Name)}
	}
	lost := found[i]
	r.Isolation.Anomalies, r.Ops = found[i:i+1], slices.Clone(lost.Ops)
	r.Violations, r.Rate = 1, nil // the stronger level also counts anomalies that this one allows
	r.Code, r.Detail = classify(lost)
	r.Reason = string(lost.Name) + ": " + lost.Evidence + standing(r.Isolation)
	return r
}
