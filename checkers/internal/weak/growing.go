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
	"github.com/assay-chaos/assay/internal/base/parallel"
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

// withoutUnrecordedReads returns a history in which the reads of all whose output was not recorded have failed.
func withoutUnrecordedReads(h *history.History, opts verdict.Options) *history.History {
	unrecorded := func(o history.Op) bool {
		return o.F == history.ReadAll && o.Outcome == history.OK && o.Out == history.Nil
	}
	if opts.NilRead != verdict.NilAny || !slices.ContainsFunc(h.Ops, unrecorded) {
		return h
	}
	changed := *h
	changed.Ops = slices.Clone(h.Ops)
	for i, o := range h.Ops {
		if unrecorded(o) {
			changed.Ops[i].Outcome = history.Fail
		}
	}
	return &changed
}

// sessionsOfCollections checks read-your-writes or monotonic-reads on sets or lists.
func sessionsOfCollections(h *history.History, claim verdict.Claim, opts verdict.Options) verdict.Result {
	if why := sessionsOverlap(h); why != "" {
		return view.Unsuitable(claim, why)
	}
	h = withoutUnrecordedReads(h, opts)
	found := tallyKeys(h, func(h *history.History, k view.KeyView) tally { return missedInSessions(h, k, claim, opts) })
	if claim == verdict.ReadYourWrites {
		return together(h, claim, found, "read",
			"each including all of its session's additions", "no session read a key that it had added to")
	}
	return together(h, claim, found, "read",
		"each including everything that its session had seen", "no session read a key twice")
}

// sessionElements is what the reads of one session must include.
type sessionElements struct {
	copies map[history.Value]int
	known  []knownCopy
}

// knownCopy is the nth copy of a value, with the operation by which a session knows it.
type knownCopy struct {
	value   history.Value
	nth, op int
}

// require records that an operation shows a value to have at least n copies.
func (s *sessionElements) require(v history.Value, n, op int) {
	if s.copies[v] < n && v != history.Garbage {
		s.copies[v] = n
		s.known = append(s.known, knownCopy{v, n, op})
	}
}

// missedInSessions counts the reads that lack an acknowledged addition of their session
// (read-your-writes), or an element that it has read (monotonic-reads). In a list, each copy of a value
// is an element. Their order is ignored.
func missedInSessions(h *history.History, k view.KeyView, claim verdict.Claim, opts verdict.Options) (t tally) {
	isList := opts.Model == verdict.ModelList
	sessions := make(map[int32]*sessionElements)
	for i := range k.Len() {
		o, op := k.At(i), k.Index(i)
		s := sessions[o.Process]
		if s == nil {
			s = &sessionElements{copies: make(map[history.Value]int)}
			sessions[o.Process] = s
		}
		if claim == verdict.ReadYourWrites && o.F == history.Add && o.Outcome == history.OK {
			n := 1
			if isList {
				n += s.copies[o.Arg]
			}
			s.require(o.Arg, n, op)
		}
		list, saw := seenList(h, o)
		if !saw || (claim == verdict.ReadYourWrites && len(s.known) == 0) {
			continue
		}
		listed := copiesIn(list)
		if len(s.known) > 0 {
			t.checked++
		}
		missed := slices.IndexFunc(s.known, func(c knownCopy) bool { return listed[c.value] < c.nth })
		if missed >= 0 {
			t.add(k.Key, func() (code.Code, []int, string) { return s.describe(h, claim, missed, op) })
		}
		if claim != verdict.MonotonicReads {
			continue
		}
		for _, v := range list {
			n := 1
			if isList && len(listed) < len(list) {
				n = listed[v]
			}
			s.require(v, n, op)
		}
	}
	return t
}

// describe returns the counterexample of a read that lacks one of the known copies.
func (s *sessionElements) describe(
	h *history.History, claim verdict.Claim, missed, read int,
) (code.Code, []int, string) {
	c := s.known[missed]
	ops := []int{read}
	for _, earlier := range s.known[:missed+1] {
		if earlier.value == c.value {
			ops = append(ops, earlier.op)
		}
	}
	what := h.ValueText(c.value)
	if c.nth > 1 {
		what = fmt.Sprintf("copy %d of %s", c.nth, what)
	}
	why := fmt.Sprintf("%s is missing %s, which its session had observed in %s",
		view.Describe(h, read), what, view.Describe(h, c.op))
	if claim == verdict.ReadYourWrites {
		return code.MissedOwnWrite, view.Sorted(ops...), why
	}
	return code.NonMonotonicRead, view.Sorted(ops...), why
}

// copiesIn counts the copies of each value in a list.
func copiesIn(list history.List) map[history.Value]int {
	copies := make(map[history.Value]int, len(list))
	for _, v := range list {
		copies[v]++
	}
	return copies
}

// recentAdds is how many of the latest additions each read is asked about.
const recentAdds = 16

// visibilityOfElements is the t-visibility of sets and lists: of each read and each
// of the latest additions that had been acknowledged before it began, whether it
// sees the element.
func visibilityOfElements(h *history.History) []verdict.Visibility {
	keys := view.ByKey(h.Ops)
	found := parallel.Map(len(keys), view.Shares, func(i int) []sample { return elementSamples(h, keys[i]) })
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
