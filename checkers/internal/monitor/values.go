package monitor

import (
	"math/bits"

	"github.com/assay-chaos/assay/harness/history"
)

// valueTable finds the entry of a value in an array that its user keeps. Values that lie
// close together are their own index; others are hashed, with open addressing. It takes at
// most 16 bytes an entry.
//
// Its time is that of its cache misses. So the bits of a slot that the entry leaves free hold
// more of the hash, which spares most looks into the array.
type valueTable struct {
	slots   []uint32 // 0: free
	entries uint32   // the bits of a slot that are an entry's place + 1
	least   history.Value
	dense   bool
	valueOf func(entry int32) history.Value
	loaded  uint32 // keeps the loads of prefetch from being optimised away
}

// newValueTable makes room for the entries below n, with values from least to most.
func newValueTable(n int, least, most history.Value, valueOf func(int32) history.Value) valueTable {
	size, span := uint64(2)<<bits.Len(uint(n)), uint64(most)-uint64(least)
	t := valueTable{entries: uint32(size/2 - 1), least: least, dense: span < size, valueOf: valueOf}
	if t.dense {
		size = span + 2 // the last slot stays free, for values out of range
	}
	t.slots = make([]uint32, size)
	clear(t.slots) // a fresh page that is read before it is written faults twice
	return t
}

// home returns the first slot to try for a value, and the rest of its hash.
func (t *valueTable) home(v history.Value) (k, rest uint64) {
	if t.dense {
		return min(uint64(v)-uint64(t.least), uint64(len(t.slots)-1)), 0
	}
	return bits.Mul64(uint64(v)*0x9e3779b97f4a7c15, uint64(len(t.slots)))
}

// prefetchRun is how many values are prefetched in a row, so that their misses overlap.
const prefetchRun = 128

func (t *valueTable) prefetch(v history.Value) {
	k, _ := t.home(v)
	t.loaded |= t.slots[k]
}

// slot returns where a value stands or would have to, and the bits of its hash there.
func (t *valueTable) slot(v history.Value) (slot *uint32, tag uint32) {
	k, rest := t.home(v)
	for tag = uint32(rest>>32) &^ t.entries; ; k = (k + 1) & uint64(len(t.slots)-1) {
		if s := t.slots[k]; t.dense || s == 0 || s&^t.entries == tag && t.valueOf(t.entry(s)) == v {
			return &t.slots[k], tag
		}
	}
}

func (t *valueTable) entry(slot uint32) int32 { return int32(slot&t.entries) - 1 }

// find returns the first entry of a value, or none.
func (t *valueTable) find(v history.Value) int32 {
	slot, _ := t.slot(v)
	return t.entry(*slot)
}

// add returns the first entry of a value, which is x if it had none.
func (t *valueTable) add(v history.Value, x int32) int32 {
	slot, tag := t.slot(v)
	if *slot == 0 {
		*slot = tag | uint32(x+1)
	}
	return t.entry(*slot)
}
