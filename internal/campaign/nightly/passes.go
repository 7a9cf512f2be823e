package nightly

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
)

// Passes counts the runs of a cell that had one variant, and in which the same promises held.
type Passes struct {
	Scope Scope `json:"scope"`
	Variant
	Claims []checkers.Claim `json:"claims"`
	Runs   int              `json:"runs"`
}

// Variant is what comparable runs must share besides their world and [Scope].
type Variant struct {
	Subject  string `json:"subject"`
	Workload string `json:"workload"`
	Release  string `json:"release,omitempty"`
	With     string `json:"with,omitempty"`
}

func variantOf(t *results.Test) Variant { return Variant{t.Subject, t.Workload, t.Release, t.With} }

func (st *Stage) addPass(scope Scope, t *results.Test, held []ledger.Answer) {
	claims := xslices.Map(held, func(a ledger.Answer) checkers.Claim { return a.Claim })
	first := Passes{Scope: scope, Variant: variantOf(t), Claims: claims}
	passes := xslices.FindOrAppend(&st.Passes, first, func(p Passes) bool {
		return p.Scope == scope && p.Variant == first.Variant && slices.Equal(p.Claims, claims)
	})
	passes.Runs++
}

// CountPasses returns how many runs like a real-time test passed and checked a claim; "" stands for any claim.
// Earlier releases recorded neither variants nor claims, so their count is not exact: it covers the whole scope.
func CountPasses(s *Summary, t *results.Test, claim checkers.Claim) (runs int, exact bool) {
	for _, st := range s.Stages {
		for _, c := range st.Cells {
			if st.Name != t.World || c.Promises == 0 || c.scope() != scopeOfTest(t) {
				continue
			}
			if st.Passes == nil && s.Ledger == nil {
				return max(0, c.Runs-c.undecided()-c.Failed-c.Broken), false
			}
			for _, p := range st.Passes {
				if p.Scope == c.Scope && p.Variant == variantOf(t) && (claim == "" || slices.Contains(p.Claims, claim)) {
					runs += p.Runs
				}
			}
		}
	}
	return runs, true
}
