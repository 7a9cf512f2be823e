package monitor

import (
	"math"
	"math/bits"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/history"
)

// Unique identifiers.
//
// A history is linearizable iff no two ok operations returned the same identifier: the
// specification asks nothing of their order, and an operation of unknown outcome, which can
// only use one up, is left out. So every part of a linearizable history is linearizable.
//
// Expected O(n) time, about 6 bytes an operation. Nothing is left to the search.

func decideUnique(in Input) Ruling {
	n, ok := in.madeOf(history.Generate, history.Generate)
	if !ok {
		return undecided(notOfModel)
	}
	suspects := colliding(in)
	table := newValueTable(len(suspects), math.MinInt64, math.MaxInt64, func(k int32) history.Value { return in.op(suspects[k]).Out })
	for k, i := range suspects {
		if first := suspects[table.add(in.op(i).Out, int32(k))]; first != i {
			return in.broken(code.DuplicateID, []int32{first, i}, "%s returned the same identifier as %s", in.describe(i), in.describe(first))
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

// colliding returns the ok operations whose identifier shares a hash with another: all
// duplicates, and about 6 % of the rest. Unlike probes of a table, these accesses to memory
// do not wait for each other.
func colliding(in Input) (suspects []int32) {
	type word struct{ once, twice uint32 }
	filter := make([]word, in.Len()/2+1)
	bitOf := func(v history.Value) (*word, uint32) {
		at, rest := bits.Mul64(uint64(v)*0xbf58476d1ce4e5b9, uint64(len(filter)))
		return &filter[at], 1 << (rest >> 59)
	}
	for i := range in.Len() {
		w, bit := bitOf(in.At(i).Out)
		w.once, w.twice = w.once|bit, w.twice|w.once&bit
	}
	for i := range in.Len() {
		o := in.At(i)
		if w, bit := bitOf(o.Out); w.twice&bit != 0 && o.Outcome == history.OK {
			suspects = append(suspects, int32(i))
		}
	}
	return suspects
}
