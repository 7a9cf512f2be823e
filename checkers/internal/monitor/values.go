package monitor

import (
	"math/bits"

	"github.com/assay-chaos/assay/harness/history"
)

// valueTable finds the entry of a value in an array that its user keeps. Values that lie
// close together are their own index; others are hashed, with open addressing. It takes at
// most 16 bytes an entry.
type valueTable struct {
	slots   []int32 // an entry's place + 1; 0: free
	least   history.Value
	dense   bool
	valueOf func(entry int32) history.Value
}

// newValueTable makes room for n values from least to most.
func newValueTable(n int, least, most history.Value, valueOf func(int32) history.Value) valueTable {
	size, span := uint64(2)<<bits.Len(uint(n)), uint64(most)-uint64(least)
	t := valueTable{least: least, dense: span < size, valueOf: valueOf}
	if t.dense {
		size = span + 2 // the last slot stays free, for values out of range
	}
	t.slots = make([]int32, size)
	return t
}

// slot returns where a value stands or would have to.
func (t *valueTable) slot(v history.Value) *int32 {
	last := uint64(len(t.slots) - 1)
	if t.dense {
		return &t.slots[min(uint64(v)-uint64(t.least), last)]
	}
	for k := uint64(v) * 0x9e3779b97f4a7c15 >> bits.LeadingZeros64(last); ; k = (k + 1) & last {
		if s := t.slots[k]; s == 0 || t.valueOf(s-1) == v {
			return &t.slots[k]
		}
	}
}
