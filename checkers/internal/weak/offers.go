package weak

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// offers indexes the additions, insertions and sends of one key that did not fail.
type offers struct {
	key    view.KeyView
	number map[history.Value]int32 // values are numbered from 0
	calls  [][]int64               // by number, ascending
}

func isOffer(o *history.Op) bool { return o.F == history.Add || o.F == history.Send || o.F.Inserts() }

func offersOf(k view.KeyView) *offers {
	expected := k.Len() / 2
	all := &offers{key: k, number: make(map[history.Value]int32, expected), calls: make([][]int64, 0, expected)}
	firstCalls := make([]int64, k.Len()) // avoids an allocation per value
	for i := range k.Len() {
		o := k.At(i)
		if !isOffer(o) || o.Outcome == history.Fail {
			continue
		}
		n := all.numberOf(o.Arg)
		if all.calls[n] == nil {
			all.calls[n] = firstCalls[n : n : n+1]
		}
		all.calls[n] = append(all.calls[n], o.Call)
	}
	for _, calls := range all.calls {
		slices.Sort(calls)
	}
	return all
}

// numberOf returns the number of a value, and assigns one if the value is new.
func (all *offers) numberOf(v history.Value) int32 {
	n, known := all.number[v]
	if !known {
		n = int32(len(all.calls))
		all.number[v] = n
		all.calls = append(all.calls, nil)
	}
	return n
}

// explain reports whether the value with a number had been offered often enough by a time.
func (all *offers) explain(number int32, copies int, by int64) bool {
	calls := all.calls[number]
	return copies <= len(calls) && calls[copies-1] <= by
}

// invoked returns the offers of a value that were called by a time, as indices into History.Ops.
func (all *offers) invoked(v history.Value, by int64) (ops []int) {
	for i := range all.key.Len() {
		o := all.key.At(i)
		if isOffer(o) && o.Arg == v && o.Outcome != history.Fail && o.Call <= by {
			ops = append(ops, all.key.Index(i))
		}
	}
	return ops
}

// completedBefore reports whether operation a ended before b began, by the clock or by program order.
// Checkers need it where such an order excuses something, because retiming equal timestamps only adds violations.
func completedBefore(ops []history.Op, a, b int) bool {
	if a >= b || ops[a].Process != ops[b].Process {
		return ops[a].End() < ops[b].Call
	}
	return ops[a].End() <= ops[b].Call
}
