package weak

import (
	"fmt"
	"slices"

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
func checkUndelivered(h *history.History, b verdict.Budget) verdict.Result {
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
		return kafka.CheckLost(h, b)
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
			res.Reason = fmt.Sprintf("%s never removed, first %s, and no drain followed the last operation, so a loss would go undetected: end with a drain, or with a removal that returns nil or fails with the error :empty",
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
		insertions := opsOf(k, history.OK, history.Enqueue, history.Push)
		if len(insertions) == 0 {
			continue
		}
		missing := removalsOf(k, nil).unmatched(h, insertions)
		unknown := opsOf(k, history.Info, history.Dequeue, history.Pop)
		if drain := drainOf(k); drain >= 0 && len(missing) > 0 && completedBefore(h.Ops, missing[len(missing)-1], drain) {
			// A later removal cannot explain why the drain missed an element.
			unknown = slices.DeleteFunc(unknown, func(op int) bool { return completedBefore(h.Ops, drain, op) })
		}
		if len(missing) > len(unknown) && n == 0 {
			first = missing[0]
		}
		n += max(0, len(missing)-len(unknown))
	}
	return n, first
}

// drainOf returns the last removal that found a container empty, or -1. It does not count if a later
// removal may have returned an element that was acknowledged before it: the container was hiding
// elements then, and may hide more.
func drainOf(k view.KeyView) int {
	drain := k.Len() - 1
	for drain >= 0 && !k.At(drain).FoundEmpty() {
		drain--
	}
	if drain < 0 {
		return -1
	}
	precedes := func(a, b int) bool { return completedBefore(k.Ops, k.Index(a), k.Index(b)) }
	removes := func(o *history.Op) bool { return o.F.Removes() && o.Outcome == history.OK }
	type counts struct{ insertedBefore, otherInsertions, removedAfter, otherRemovals int32 }
	late := make(map[history.Value]counts) // the values that were removed after the drain
	for i := drain + 1; i < k.Len(); i++ {
		if o := k.At(i); removes(o) && precedes(drain, i) {
			late[o.Out] = counts{removedAfter: late[o.Out].removedAfter + 1}
		}
	}
	for i := range k.Len() {
		o := k.At(i)
		v := o.Arg
		if o.F.Removes() {
			v = o.Out
		}
		c, isLate := late[v]
		switch {
		case !isLate || o.Outcome == history.Fail:
			continue
		case o.F.Inserts() && precedes(i, drain):
			c.insertedBefore++
		case o.F.Inserts():
			c.otherInsertions++
		case removes(o) && !precedes(drain, i):
			c.otherRemovals++
		}
		late[v] = c
	}
	for _, c := range late {
		allNew := c.otherRemovals >= c.insertedBefore && c.otherInsertions >= c.removedAfter
		if c.insertedBefore > 0 && !allNew {
			return -1
		}
	}
	return k.Index(drain)
}

// lostInserts checks no-lost-element on a container: each insertion that was acknowledged before the
// drain has a removal of its own, which either returned its value or has an unknown outcome. An imported
// history, which has no phases, needs no drain if every element was removed. O(n).
func lostInserts(h *history.History, k view.KeyView, healed int64) (t tally) {
	drain, due := drainOf(k), history.Never
	if drain >= 0 {
		due = h.Ops[drain].Call
	}
	imported := len(h.Phases) == 0
	if due < healed || (drain < 0 && !imported) {
		return t
	}
	var before, after []int
	for _, op := range opsOf(k, history.OK, history.Enqueue, history.Push) {
		if h.Ops[op].Return < due {
			before = append(before, op)
		} else {
			after = append(after, op)
		}
	}
	removed := removalsOf(k, nil)
	missing := removed.unmatched(h, before)
	if drain < 0 && len(missing) > 0 {
		return t
	}
	unknown := opsOf(k, history.Info, history.Dequeue, history.Pop)
	excused := min(len(missing), len(unknown))
	t.checked = len(before) - excused
	if imported {
		t.checked += len(after) - len(removed.unmatched(h, after))
	}
	for range missing[excused:] {
		t.add(k.Key, func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s was never removed, but %s found the container empty",
				view.Describe(h, missing[0]), view.Describe(h, drain))
			if excused > 0 {
				why += fmt.Sprintf("; %d are missing, and removals of unknown outcome explain only %d", len(missing), excused)
			}
			ops := slices.Concat(withSameElements(k, missing[:excused+1]), unknown, []int{drain})
			return code.LostWrite, view.Sorted(ops...), why
		})
	}
	return t
}
