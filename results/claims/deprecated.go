// Package claims lists claims and predicts them for a quorum setting.
//
// Deprecated: Use package [checkers]. The predictions are in [theory], which is outside the supported API.
package claims

import (
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Setting is a store's configuration, as far as theory needs it.
//
// Deprecated: Use [theory.Setting].
type Setting = theory.Setting

// Faults are a run's faults, as far as theory needs them.
//
// Deprecated: Use [theory.Faults].
type Faults = theory.Faults

// Expectation is what theory predicts for a claim.
//
// Deprecated: Use [subject.Expectation].
type Expectation = subject.Expectation

// Use is how a workload uses the store.
//
// Deprecated: Use [workloads.Use].
type Use = workloads.Use

// The values of [Use].
//
// Deprecated: Use [workloads.UsePlain] and the constants after it.
const (
	Plain   = workloads.UsePlain
	Changed = workloads.UseChanged
	Blind   = workloads.UseBlind
	Spread  = workloads.UseSpread
	Posted  = workloads.UsePosted
	Cached  = workloads.UseCached
	Leased  = workloads.UseLeased
	Fenced  = workloads.UseFenced
)

// FaultsOf summarizes a list of faults.
//
// Deprecated: Use [theory.FaultsOf].
func FaultsOf(specs []nemesis.Spec) Faults { return theory.FaultsOf(specs) }

// Expect returns whether a setting promises a claim under the faults, and why.
//
// Deprecated: Use [theory.Expect].
func Expect(s Setting, claim checkers.Claim, f Faults) Expectation { return theory.Expect(s, claim, f) }

// Claimed returns the claims that are commonly made for a profile of the
// reference store, or nil if there is no such profile.
//
// Deprecated: Use [theory.Claimed].
func Claimed(profile string) []checkers.Claim {
	p, err := sut.ProfileByName(profile)
	if err != nil {
		return nil
	}
	return theory.Claimed(p.Theory(p.Nodes()))
}

// All returns the six main claims about registers.
//
// Deprecated: Use [checkers.Claims] or [checkers.ClaimsWhere].
func All() []checkers.Claim {
	return []checkers.Claim{
		checkers.Linearizable, checkers.FreshReads, checkers.NoLostWrites, checkers.Converges, checkers.Available, checkers.Recovers,
	}
}

// Weaker returns further claims about registers.
//
// Deprecated: Use [checkers.Claims] or [checkers.ClaimsWhere].
func Weaker() []checkers.Claim {
	return []checkers.Claim{
		checkers.Sequential, checkers.ReadYourWrites, checkers.MonotonicReads, checkers.MonotonicWrites, checkers.WritesFollowReads, checkers.BoundedStaleness,
		checkers.NoPhantoms, checkers.NoComebacks, checkers.NoResurrections, checkers.NoDuplicates, checkers.ConvergesWhenRead, checkers.ServesBySide,
	}
}

// Special returns the claims about sets, counters and banks.
//
// Deprecated: Use [checkers.Claims] or [checkers.ClaimsWhere].
func Special() []checkers.Claim {
	return []checkers.Claim{
		checkers.NoLostElements, checkers.Counted, checkers.Conserved,
	}
}

// Known returns [All] followed by [Weaker].
//
// Deprecated: Use [checkers.Claims] or [checkers.ClaimsWhere].
func Known() []checkers.Claim { return append(All(), Weaker()...) }

// Any returns [Known] followed by [Special].
//
// Deprecated: Use [checkers.Claims] or [checkers.ClaimsWhere].
func Any() []checkers.Claim { return append(Known(), Special()...) }

// Parse parses a list such as "linearizable,converges"; "all" means [All].
//
// Deprecated: Use [checkers.ParseClaims].
func Parse(list string) ([]checkers.Claim, error) { return checkers.ParseClaims(list, All()) }

// Sorted returns the distinct claims in the order of the matrix.
//
// Deprecated: Use [checkers.SortClaims].
func Sorted(cs []checkers.Claim) []checkers.Claim { return checkers.SortClaims(cs) }

// List joins the names of claims with commas.
//
// Deprecated: Use [strings.Join].
func List(cs []checkers.Claim) string {
	return strings.Join(xslices.Strings(cs), ", ")
}
