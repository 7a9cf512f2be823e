package weak

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/kafka"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// checkUndelivered judges whether containers or logs lost what they had acknowledged.
//
// An element that nobody asked for is not lost, and a broker may hide one while a fault
// lasts. So only a drain tells, and where the history has a recovery phase, only one in it.
// The claim does not hold unless the drains account for half of what was acknowledged before.
func checkUndelivered(h *history.History) verdict.Result {
	healed, due := int64(view.Beginning), history.Never
	for _, p := range h.Phases {
		if p.Name == history.PhaseRecovery {
			healed, due = p.Start, p.Start
		}
	}
	found := tallyKeys(h, func(h *history.History, k view.KeyView) tally {
		if f := k.At(0).F; f == history.Send || f == history.Poll {
			return lostRecords(h, k, healed)
		}
		return lostInserts(h, k, healed)
	})
	res := together(h, verdict.NoLostElements, found, "element", "none lost", "nothing was drained at the end, so a loss would go undetected")
	if res.Verdict != verdict.Broken && kafka.Recorded(h) {
		return kafka.CheckLost(h)
	}
	acknowledged := 0
	for i := range h.Ops {
		if o := &h.Ops[i]; (o.F.Inserts() || o.F == history.Send) && o.Outcome == history.OK && o.Return < due {
			acknowledged++
		}
	}
	if rest := acknowledged - res.Checked; res.Verdict == verdict.Held && rest > 0 {
		res.Reason += fmt.Sprintf("; %s more not drained, or possibly removed without a response", textfmt.Count(rest))
		if rest > res.Checked {
			res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
		}
	}
	if res.Verdict != verdict.Broken && len(h.Phases) == 0 {
		if n, first := leftInside(h); n > 0 {
			res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
			res.Reason = fmt.Sprintf("%s never removed, first %s, and no drain followed, so a loss would go undetected: end with a drain, or with a removal that returns nil or fails with the error :empty",
				textfmt.Plural(n, "element"), view.Describe(h, first))
		}
	}
	return res
}

// leftInside counts the acknowledged elements that no removal can have taken, and returns the
// first insert of one. A run leaves some behind by design, but a history from elsewhere does not
// hold while any is unaccounted for.
func leftInside(h *history.History) (n, first int) {
	for _, k := range view.ByKey(h.Ops) {
		removed, unknown := removalsOf(k)
		var missing []int
		for i := range k.Len() {
			if o := k.At(i); o.F.Inserts() && o.Outcome == history.OK {
				if removed[o.Arg]--; removed[o.Arg] < 0 {
					missing = append(missing, k.Index(i))
				}
			}
		}
		if len(missing) > len(unknown) && n == 0 {
			first = missing[0]
		}
		n += max(0, len(missing)-len(unknown))
	}
	return n, first
}

// removalsOf returns how often each value was removed, and the removals of unknown outcome.
func removalsOf(k view.KeyView) (removed map[history.Value]int, unknown []int) {
	removed = make(map[history.Value]int)
	for i := range k.Len() {
		if o := k.At(i); o.F.Removes() && o.Outcome == history.OK {
			removed[o.Out]++
		} else if o.F.Removes() && o.Outcome == history.Info {
			unknown = append(unknown, k.Index(i))
		}
	}
	return removed, unknown
}

// drainOf returns the last removal that found a container empty, or -1. A removal does not count
// if an element that was acknowledged before it came out afterwards: the container was hiding
// elements then, and may hide more.
func drainOf(k view.KeyView) int {
	last, inserted := -1, make(map[history.Value]int64) // when each value was first acknowledged
	for i := range k.Len() {
		o := k.At(i)
		if _, again := inserted[o.Arg]; o.F.Inserts() && o.Outcome == history.OK && !again {
			inserted[o.Arg] = o.Return
		}
		switch at, known := inserted[o.Out]; {
		case o.FoundEmpty():
			last = i
		case last < 0 || !o.F.Removes() || o.Outcome != history.OK:
		case known && at < k.At(last).Call && o.Call > k.At(last).Return:
			last = -1
		}
	}
	if last < 0 {
		return -1
	}
	return k.Index(last)
}

// lostInserts judges a container that was drained: what was acknowledged before must have been
// removed. Each removal of unknown outcome may have taken one element. A history from
// elsewhere, which has no phases, needs no drain if every element came out. O(n).
func lostInserts(h *history.History, k view.KeyView, healed int64) (t tally) {
	last, due := drainOf(k), history.Never
	if last >= 0 {
		due = h.Ops[last].Call
	}
	if due < healed || last < 0 && len(h.Phases) > 0 {
		return t
	}
	removed, unknown := removalsOf(k)
	var missing []int
	for i := range k.Len() {
		if o := k.At(i); o.F.Inserts() && o.Outcome == history.OK && o.Return < due {
			t.checked++
			if removed[o.Arg]--; removed[o.Arg] < 0 {
				missing = append(missing, k.Index(i))
			}
		}
	}
	if last < 0 && missing != nil {
		return tally{}
	}
	for i := 0; i < k.Len() && len(h.Phases) == 0; i++ {
		if o := k.At(i); o.F.Inserts() && o.Outcome == history.OK && o.Return >= due && removed[o.Arg] > 0 {
			removed[o.Arg]--
			t.checked++
		}
	}
	excused := min(len(missing), len(unknown))
	t.checked -= excused
	for range missing[excused:] {
		t.add(k.Key, func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s was never removed, but %s found the container empty", view.Describe(h, missing[0]), view.Describe(h, last))
			if excused > 0 {
				why += fmt.Sprintf("; %d are missing, and removals of unknown outcome explain only %d", len(missing), excused)
			}
			return code.LostWrite, view.Sorted(slices.Concat(missing[:excused+1], unknown, []int{last})...), why
		})
	}
	return t
}

// lostRecords judges each acknowledged record of a log by the last poll that passed its
// offset or found the log to end before it. O((n + m) log n) for m polled records.
func lostRecords(h *history.History, k view.KeyView, healed int64) (t tally) {
	var sends []int
	for i := range k.Len() {
		if o := k.At(i); o.F == history.Send && o.Outcome == history.OK {
			sends = append(sends, k.Index(i))
		}
	}
	slices.SortStableFunc(sends, func(a, b int) int { return cmp.Compare(h.Ops[a].Out, h.Ops[b].Out) })
	judged := make(skips, len(sends)+1)
	for i := k.Len() - 1; i >= 0 && k.At(i).Call >= healed; i-- {
		poll := k.At(i)
		if poll.F != history.Poll || poll.Outcome != history.OK {
			continue
		}
		has, reach := coverOf(h, poll)
		at := sort.Search(len(sends), func(n int) bool { return h.Ops[sends[n]].Out >= poll.Arg })
		for at = judged.next(at); at < len(sends) && h.Ops[sends[at]].Out <= reach; at = judged.next(at) {
			judged[at] = 1
			if send := &h.Ops[sends[at]]; has[[2]history.Value{send.Out, send.Arg}] {
				t.checked++
			} else if send.Return < poll.Call {
				t.checked++
				t.add(k.Key, func() (code.Code, []int, string) {
					return code.LostWrite, view.Sorted(sends[at], k.Index(i)), fmt.Sprintf("%s is missing from the last poll of its offset, %s", view.Describe(h, sends[at]), view.Describe(h, k.Index(i)))
				})
			}
		}
	}
	return t
}

// coverOf returns the records of a poll, and the highest offset that it tells of.
func coverOf(h *history.History, poll *history.Op) (has map[[2]history.Value]bool, reach history.Value) {
	seen, end := h.Polled(poll)
	has, reach = make(map[[2]history.Value]bool, seen.Len()), history.Nil
	for n := range seen.Len() {
		offset, value := seen.At(n)
		has[[2]history.Value{offset, value}], reach = true, max(reach, offset)
	}
	if end {
		reach = math.MaxInt64
	}
	return has, reach
}

// skips says of each place how many may be skipped from it on; the last is 0.
type skips []int

// next returns the first place from i on that is not skipped, and halves the path to it.
func (s skips) next(i int) int {
	for s[i] > 0 {
		s[i] += s[i+s[i]]
		i += s[i]
	}
	return i
}
