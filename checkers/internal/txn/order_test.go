package txn

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// serialOrder returns the committed transactions, as indices into Ops, in a topological order of the
// graph of a form of serializability; nil for another claim, or if there is none. Run one after
// the other they explain a history of lists.
func serialOrder(h *history.History, c verdict.Claim, opts verdict.Options) (ops []int) {
	l := levels[c]
	if l.tier != serializable {
		return nil
	}
	a := analyze(load(h, opts, limits{}), h, nil, limits{})
	if a.decide(l) != "" || a.refutes(l) {
		return nil
	}
	rank, _ := a.wholeGraph().components(1<<ww | 1<<wr | 1<<rw | a.declared | formEdges[l.form] | writeRules[l.form] | readRules[l.form])
	for t, committed := range a.committed {
		if committed {
			ops = append(ops, t)
		}
	}
	slices.SortFunc(ops, func(t, u int) int { return cmp.Compare(rank[t], rank[u]) })
	return ops
}
