// Package failure defines when two runs have the same failure: they break the same claim, with the
// same code, and for the same crash, log pattern, invariant or assertion. The keys, nodes, values and
// times of the violations may differ.
package failure

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/crashsig"
)

// Kind identifies a failure across runs.
type Kind struct {
	// Claim is empty if the run could not be carried out.
	Claim checkers.Claim `json:"claim"`
	// Code is empty for a result that was stored before codes existed. It then matches any code.
	Code checkers.Code `json:"code,omitempty"`
	// Detail identifies a crash, a forbidden log pattern, an invariant, an assertion or an error.
	// It is empty for other claims.
	Detail string `json:"detail,omitempty"`
}

// Of returns the kind of a broken result.
func Of(r *checkers.Result) Kind {
	k := Kind{Claim: r.Claim, Code: r.Code}
	if d, _ := checkers.Define(r.Claim); d.Told {
		k.Detail = r.Detail
	}
	return k.normalized()
}

// OfCrash returns the kind of failure that a run with this crash has, unless a fault excuses the crash.
func OfCrash(c harness.Crash) Kind {
	unexcused := harness.Crash{How: c.How, Log: c.Log, Fatal: c.Fatal}
	in := checkers.Input{History: new(history.History), Account: &harness.Account{Crashes: []harness.Crash{unexcused}}}

	results := checkers.Check(in, []checkers.Claim{checkers.NoCrash}, checkers.Budget{}, checkers.JudgeOptions{})
	return Of(&results[0])
}

// normalized converts the signature of a crash that an earlier release stored.
func (k Kind) normalized() Kind {
	if k.Claim == checkers.NoCrash {
		k.Detail = crashsig.Normalize(k.Detail)
	}
	return k
}

// variable matches the words of an error that differ between runs.
var variable = regexp.MustCompile(`\S*\d\S*`)

// OfError returns the kind of an error that ended a run.
func OfError(err error) Kind {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return Kind{Detail: variable.ReplaceAllString(line, "#")}
}

// Covers reports whether other is the same failure. What an earlier release did not store matches anything.
func (k Kind) Covers(other Kind) bool {
	k, other = k.normalized(), other.normalized()
	if k.Claim == "" { // an error has nothing but its detail
		return k == other
	}

	sameDetail := k.Detail == "" || crashsig.Covers(k.Detail, other.Detail)
	return k.Claim == other.Claim && (k.Code == "" || k.Code == other.Code) && sameDetail
}

// Symptom returns the kind without its code, which depends on the load. A smaller or varied run has the same failure
// if it has this symptom.
func (k Kind) Symptom() Kind {
	k.Code = ""
	return k.normalized()
}

// Compare orders causes before their consequences. Crashes and failed assertions come first, because they
// identify a bug most precisely.
func (k Kind) Compare(other Kind) int {
	if k.Claim == other.Claim {
		return cmp.Or(cmp.Compare(k.Code, other.Code), cmp.Compare(k.Detail, other.Detail))
	}
	order := checkers.Claims()
	return cmp.Or(
		cmp.Compare(k.rank(), other.rank()),
		cmp.Compare(slices.Index(order, k.Claim), slices.Index(order, other.Claim)),
		cmp.Compare(k.Claim, other.Claim),
	)
}

func (k Kind) rank() int {
	d, _ := checkers.Define(k.Claim)
	if d.Told {
		return -1
	}
	return d.Symptom
}

// Matches reports whether r is a failure of this kind.
func (k Kind) Matches(r *checkers.Result) bool {
	return r.Verdict == checkers.Broken && k.Covers(Of(r))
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
