package weak

import (
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// swapChains orders the values of a register that were written once, by the compare-and-sets that expected them.
type swapChains struct {
	view.View
	writes     map[history.Value]int
	expectedBy map[history.Value][]int
	successors map[history.Value]map[int]bool // a cache
}

func swapChainsOf(v view.View, initial history.Value) swapChains {
	c := swapChains{v, map[history.Value]int{initial: 1}, map[history.Value][]int{}, map[history.Value]map[int]bool{}}
	for i := range v.Len() {
		if o := v.At(i); o.F == history.CAS && o.Outcome != history.Fail {
			c.expectedBy[o.Arg] = append(c.expectedBy[o.Arg], i)
		}
	}
	for i := 0; i < v.Len() && len(c.expectedBy) > 0; i++ {
		if value, wrote := view.Writes(v.At(i)); wrote {
			c.writes[value]++
		}
	}
	return c
}

// replaced reports whether an operation is a compare-and-set that replaced a value, directly or through others.
func (c swapChains) replaced(op int, value history.Value) bool {
	if o := c.At(op); o.F != history.CAS || o.Arg2 == value {
		return false
	}
	if c.successors[value] == nil {
		c.successors[value] = make(map[int]bool)
		c.collect(value, c.successors[value])
	}
	return c.successors[value][op]
}

func (c swapChains) collect(value history.Value, found map[int]bool) {
	for _, swap := range c.expectedBy[value] {
		if c.writes[value] == 1 && !found[swap] {
			found[swap] = true
			c.collect(c.At(swap).Arg2, found)
		}
	}
}
