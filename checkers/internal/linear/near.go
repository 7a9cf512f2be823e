package linear

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// NearMiss is how close the zones of two values came to crossing.
type NearMiss struct {
	// Kind names the first operation to end with the newer value, and the last to begin with the
	// older: "write/read" is nearly a stale read, "read/read" nearly a new/old inversion. It
	// begins with "unacknowledged-" if the write of the newer value has no known outcome.
	Kind string
	// Margin is how much later the second could have begun; negative if the zones do cross.
	Margin time.Duration
}

// NearMisses returns the closest miss of each kind, by kind.
//
// Two clusters contradict each other iff each has its Finish before the other's Start (see
// zone.go). In the order of the zones' midpoints the condition that is further from true is
// always the one about the later cluster's Finish, so one pass finds the least margin.
func NearMisses(h *history.History) []NearMiss {
	least := map[string]time.Duration{}
	for _, k := range view.ByKey(h.Ops) {
		all := writtenClusters(k.View)
		slices.SortStableFunc(all, func(a, b Cluster) int { return cmp.Compare(a.Finish-b.Finish, b.Start-a.Start) })
		for i, latest := 1, 0; i < len(all); i++ {
			older, newer := &all[latest], &all[i]
			kind := k.At(int(newer.First)).F.String() + "/" + k.At(int(older.Last)).F.String()
			if k.At(int(newer.Write)).Outcome == history.Info {
				kind = "unacknowledged-" + kind
			}
			margin := time.Duration(newer.Finish - older.Start)
			if known, ok := least[kind]; !ok || margin < known {
				least[kind] = margin
			}
			if newer.Start > older.Start {
				latest = i
			}
		}
	}
	var misses []NearMiss
	for _, kind := range slices.Sorted(maps.Keys(least)) {
		misses = append(misses, NearMiss{kind, least[kind]})
	}
	return misses
}

// writtenClusters returns the clusters of the values that were certainly in force, absence
// aside; none if a value was written twice.
func writtenClusters(v view.View) (all []Cluster) {
	places := map[history.Value]int{}
	for i := range v.Len() {
		o, at := v.At(i), int32(i)
		if value, ok := view.Writes(o); ok && value != history.Nil {
			if _, twice := places[value]; twice {
				return nil
			}
			places[value] = len(all)
			all = append(all, Cluster{Value: value, Finish: o.End(), Start: o.Call, Write: at, First: at, Last: at})
		}
	}
	for i := range v.Len() {
		o := v.At(i)
		if place, ok := places[o.Out]; ok && o.F == history.Read && o.Outcome == history.OK {
			all[place].add(o, i)
		}
	}
	return slices.DeleteFunc(all, func(c Cluster) bool { return c.Finish == history.Never })
}
