package weak

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// What sessions see of sets and lists that grow, how soon, and what is left of
// them: the promises of registers for a collection, where each element is a write
// that nothing replaces.

// growing reports whether a history is of sets and lists.
func growing(h *history.History) bool {
	if view.Malformed(h) != "" {
		return false
	}
	kind, _ := kindOf(h)
	return kind == ofCollections
}

// perCollection judges each set or list of a history on its own.
func perCollection(h *history.History, judge func(k view.KeyView) tally) []tally {
	keys := view.ByKey(h.Ops)
	found := make([]tally, len(keys))
	view.InParallel(len(found), view.Shares, func(i int) { found[i] = judge(keys[i]) })
	return found
}

// sessionsOfCollections makes a checker of what one client may rely on.
func sessionsOfCollections(h *history.History, claim verdict.Claim) verdict.Result {
	if why := sessionsOverlap(h); why != "" {
		return view.Unsuitable(claim, why)
	}
	if claim == verdict.ReadYourWrites {
		return together(h, claim, perCollection(h, func(k view.KeyView) tally { return seenBefore(h, k, false, true) }),
			"read", "each including all of its session's additions", "no session read a key that it had added to")
	}
	return together(h, claim, perCollection(h, func(k view.KeyView) tally { return seenBefore(h, k, true, false) }),
		"read", "each including everything that its session had seen", "no session read a key twice")
}

// seenBefore counts the reads that lack an element which their session had seen,
// or had added and been told so.
func seenBefore(h *history.History, k view.KeyView, reads, adds bool) tally {
	t, anomaly := tally{key: k.Key}, code.MissedOwnWrite
	if reads {
		anomaly = code.NonMonotonicRead
	}
	type session struct {
		known []history.Value // in the order in which they became so
		by    map[history.Value]int
	}
	sessions := make(map[int32]*session)
	for i := range k.Len() {
		o := k.At(i)
		s := sessions[o.Process]
		if s == nil {
			s = &session{by: make(map[history.Value]int)}
			sessions[o.Process] = s
		}
		learn := func(v history.Value) {
			if _, knew := s.by[v]; !knew {
				s.known, s.by[v] = append(s.known, v), k.Index(i)
			}
		}
		list, saw := seenList(h, o)
		switch {
		case saw:
			if len(s.known) > 0 {
				t.checked++
				if missed, found := lacks(list, s.known); found {
					t.add(k.Key, func() (code.Code, []int, string) {
						at, by := k.Index(i), s.by[missed]
						return anomaly, []int{by, at}, fmt.Sprintf("%s is missing %s, which its session had observed in %s", view.Describe(h, at), h.ValueText(missed), view.Describe(h, by))
					})
				}
			}
			if reads {
				for _, v := range list {
					learn(v)
				}
			}
		case adds && o.F == history.Add && o.Outcome == history.OK:
			learn(o.Arg)
		}
	}
	return t
}

// lacks returns the first of some values that a list has not.
func lacks(list history.List, values []history.Value) (history.Value, bool) {
	has := make(map[history.Value]bool, len(list))
	for _, v := range list {
		has[v] = true
	}
	for _, v := range values {
		if !has[v] {
			return v, true
		}
	}
	return history.Nil, false
}

// recentAdds is how many of the latest additions each read is asked about.
const recentAdds = 16

// visibilityOfElements is the t-visibility of sets and lists: of each read and each
// of the latest additions that had been acknowledged before it began, whether it
// sees the element.
func visibilityOfElements(h *history.History) []verdict.Visibility {
	keys := view.ByKey(h.Ops)
	found := make([][]sample, len(keys))
	view.InParallel(len(found), view.Shares, func(i int) { found[i] = elementSamples(h, keys[i]) })
	return visibilityIn(found, nil)
}

func elementSamples(h *history.History, k view.KeyView) (samples []sample) {
	var acked []*history.Op
	for i := range k.Len() {
		if o := k.At(i); o.F == history.Add && o.Outcome == history.OK {
			acked = append(acked, o)
		}
	}
	slices.SortStableFunc(acked, func(a, b *history.Op) int { return cmp.Compare(a.Return, b.Return) })
	for i := range k.Len() {
		o := k.At(i)
		list, saw := seenList(h, o)
		if !saw {
			continue
		}
		n := sort.Search(len(acked), func(a int) bool { return acked[a].Return >= o.Call })
		for _, a := range acked[max(n-recentAdds, 0):n] {
			samples = append(samples, sample{t: o.Call - a.Return, seen: slices.Contains(list, a.Arg)})
		}
	}
	return samples
}
