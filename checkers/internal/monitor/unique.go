package monitor

import (
	"math"

	"github.com/assay-chaos/assay/harness/history"
)

// Unique identifiers.
//
// A history is linearizable iff no two ok operations returned the same identifier: the
// specification asks nothing of their order, and an operation of unknown outcome, which can
// only use one up, is left out. So every part of a linearizable history is linearizable.
//
// Expected O(n) time, at most 16 bytes an operation. Nothing is left to the search.

func decideUnique(in Input) Ruling {
	n, ok := in.madeOf(history.Generate, history.Generate)
	if !ok {
		return undecided(notOfModel)
	}
	table := newValueTable(n, math.MinInt64, math.MaxInt64, func(i int32) history.Value { return in.op(i).Out })
	for i := range int32(n) {
		if o := in.op(i); o.Outcome == history.OK {
			slot := table.slot(o.Out)
			if first := *slot - 1; first >= 0 {
				return in.broken([]int32{first, i}, "%s returned the same identifier as %s", in.describe(i), in.describe(first))
			}
			*slot = i + 1
		}
	}
	return in.heldAt(func() (all []instant) {
		for i := range int32(n) {
			if o := in.op(i); o.Outcome == history.OK {
				all = append(all, instant{at: o.Call, op: i})
			}
		}
		return all
	})
}

func uniqueNeeds(Input) Needs { return func(int32, []int32) []int32 { return nil } }
