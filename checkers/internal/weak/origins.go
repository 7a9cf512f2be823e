package weak

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// origin summarizes the writes of one value.
type origin struct {
	value history.Value
	first int64 // least call of its writes
	last  int64 // greatest end of its writes; beginning for the initial value
	write int   // place in the history of the write with the greatest end, -1 for the initial value
}

// origins has one origin per value of a key, sorted by value. Workloads write ascending values, so it
// is much cheaper to build than a map.
type origins []origin

// originsOf returns the origin of every value of a key, the initial one included. It overwrites buf.
func originsOf(v view.View, initial history.Value, buf origins) origins {
	from := append(buf[:0], origin{initial, view.Beginning, view.Beginning, -1})
	ascending := true
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		if value, wrote := view.Writes(o); wrote {
			ascending = ascending && from[len(from)-1].value < value
			from = append(from, origin{value, o.Call, o.End(), v.Index(i)})
		}
	}
	if ascending {
		return from
	}
	return from.merged()
}

// merged sorts the origins of single writes, and combines those of one value.
func (s origins) merged() origins {
	slices.SortFunc(s, func(a, b origin) int { return cmp.Or(cmp.Compare(a.value, b.value), a.write-b.write) })
	out := s[:0]
	for _, w := range s {
		if len(out) == 0 || out[len(out)-1].value != w.value {
			out = append(out, w)
			continue
		}
		all := &out[len(out)-1]
		if all.first = min(all.first, w.first); w.last > all.last {
			all.last, all.write = w.last, w.write
		}
	}
	return out
}

func (s origins) find(v history.Value) (origin, bool) {
	for len(s) > 1 {
		if half := len(s) / 2; s[half].value <= v {
			s = s[half:]
		} else {
			s = s[:half]
		}
	}
	if len(s) == 0 || s[0].value != v {
		return origin{}, false
	}
	return s[0], true
}
