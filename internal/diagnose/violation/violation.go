// Package violation locates a broken claim in its run, so that reports, timelines, explanations and
// shrinking agree on when and where it broke.
package violation

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Evidence is the kind of event that shows a violation.
type Evidence int

// The kinds of evidence.
const (
	None       Evidence = iota // no event shows it
	Crash                      // the first crash that no fault excuses
	Watched                    // a forbidden log line, a broken invariant or a failed assertion
	Operations                 // the last call or return of the counterexample
)

// Moment is when and where a violation became evident. It is zero without evidence.
type Moment struct {
	Evidence Evidence
	// At is on the history's clock. It is a lower bound if the violation includes the final state, as a lost write does.
	At    int64
	Nodes []int // sorted
}

// Locate returns the moment of a broken result. The account may be nil.
func Locate(h *history.History, a *harness.Account, r *checkers.Result) Moment {
	if r.Claim == checkers.NoCrash && a != nil {
		for _, c := range a.Crashes {
			if !c.Excused() {
				return Moment{Crash, c.At, []int{c.Node}}
			}
		}
	}
	if nodes, at, ok := watched(a, r); ok {
		return Moment{Watched, at, nodes}
	}
	var m Moment
	for _, i := range Ops(h, r) {
		o := &h.Ops[i]
		m.Evidence, m.At = Operations, max(m.At, o.Call, LastEvent(o))
		if o.Node >= 0 {
			m.Nodes = append(m.Nodes, int(o.Node))
		}
		if server, known := o.Server(); known {
			m.Nodes = append(m.Nodes, server)
		}
	}
	m.Nodes = xslices.SortedSet(m.Nodes)
	return m
}

// Ops returns the operations of a result's counterexample in call order: the minimal one, if it was
// minimized. It omits indices that are out of range, which a damaged file may have.
func Ops(h *history.History, r *checkers.Result) (ops []int) {
	named := r.Minimal
	if len(named) == 0 {
		named = r.Ops
	}
	ops = xslices.Filter(named, func(i int) bool { return i >= 0 && i < len(h.Ops) })
	slices.SortFunc(ops, func(a, b int) int { return cmp.Or(cmp.Compare(h.Ops[a].Call, h.Ops[b].Call), a-b) })
	return slices.Compact(ops)
}

// LastEvent returns when an operation returned, or when it was called if it never did.
func LastEvent(o *history.Op) int64 {
	if o.Return == history.Never {
		return o.Call
	}
	return o.Return
}
