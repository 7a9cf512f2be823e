package violation

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// watched returns the nodes and the time of a forbidden log line, a broken invariant or a failed assertion.
func watched(a *harness.Account, r *checkers.Result) (nodes []int, at int64, ok bool) {
	switch {
	case a == nil:
	case r.Claim == checkers.NoForbiddenLog && a.Logs != nil:
		for _, m := range a.Logs.Never {
			if m.Pattern == r.Detail && m.First != nil {
				return []int{m.First.Node}, m.First.At, true
			}
		}
	case r.Claim == checkers.Assertions:
		if x := a.Assertions.FirstViolated(); x != nil {
			return []int{x.Failed.Node}, x.Failed.At, true
		}
	case r.Claim == checkers.Invariants:
		for _, x := range a.Invariants {
			if c := x.Conflict; x.Name == r.Detail && c != nil {
				return xslices.SortedSet([]int{c.Earlier.Node, c.Later.Node}), c.Later.At, true
			}
		}
	}
	return nil, 0, false
}
