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
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// FreshReadsWith judges whether every read saw the last write that had
// completed before the read began, or a write concurrent with or later than
// that one, or one concurrent with the read: the condition of a regular
// register with several writers (Lamport, "On interprocess communication",
// 1986; for several writers Shao, Welch, Pierce and Lee, "Multiwriter
// consistency conditions for shared memory registers", 2011). Unlike
// linearizability it lets two reads during one write disagree on whether it
// happened. Of the several conditions of Shao et al. it is the weakest, MWReg:
// each read for itself has an order of the writes that explains it, and two reads
// need not agree on one. With a single writer all of them are Lamport's.
//
// A read is broken if it saw
//   - a value that nobody wrote, or whose only writes had failed;
//   - a value that was first written after the read had ended;
//   - a stale value: every write of it had completed before the call of
//     another write that itself had completed before the read began.
//
// A write of unknown outcome counts as one that may take effect at any time,
// and a value written twice by its latest write, so a history in which this is
// broken is never linearizable. O(n log n).
func FreshReadsWith(opts verdict.Options) verdict.Checker {
	return FreshReadsAmong(opts, func(*history.Op) bool { return true })
}

// FreshReadsAmong is [FreshReadsWith] for the selected reads. The other operations remain evidence:
// with siblings, a read determines what its client's next write replaces.
func FreshReadsAmong(opts verdict.Options, selected func(*history.Op) bool) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if view.SeveralValues(in.History) {
			return siblingsFresh(in, selected)
		}
		res := verdict.Result{Claim: verdict.FreshReads, Key: -1}
		h := in.History
		if why := unfitForRegisters(h); why != "" {
			res.Code, res.Reason = code.Unsuitable, why
			return res
		}
		keys := view.ByKey(h.Ops)
		found := make([]staleness, len(keys))
		view.InParallel(len(keys), view.Shares, func(i int) { found[i] = readsOf(h, keys[i], opts, selected) })
		var worst *staleness
		for i := range found {
			f := &found[i]
			res.Checked += f.reads
			res.Violations += f.violations
			if f.violations == 0 {
				continue
			}
			if res.Key < 0 {
				res.Key, res.Ops, res.Code, res.Reason = keys[i].Key, f.proof, f.code, f.why
			}
			if worst == nil || f.age > worst.age {
				worst = f
			}
		}
		if res.Checked > 0 {
			res.Rate = verdict.RateOf(res.Violations, res.Checked, "read")
		}
		switch {
		case res.Checked == 0:
			res.Code, res.Reason = code.NoEvidence, "the history has no ok reads"
		case res.Violations == 0:
			res.Verdict = verdict.Held
			res.Reason = textfmt.Plural(res.Checked, "read") + ", each of a current value"
		default:
			res.Verdict = verdict.Broken
			res.Reason = fmt.Sprintf("%s, first on %s: %s", res.Rate, view.KeyText(h, res.Key), res.Reason)
			if worst.age > 0 {
				res.Reason += "; maximum staleness " + view.Span(worst.age)
			}
		}
		return res
	}
}

// unfitForRegisters returns why a history cannot be judged as one of registers.
func unfitForRegisters(h *history.History) string {
	if why := view.Malformed(h); why != "" {
		return why
	}
	for i := range h.Ops {
		switch f := h.Ops[i].F; f {
		case history.Read, history.Write, history.CAS, history.Delete:
		default:
			return fmt.Sprintf("operation %d is a %s, but this claim applies only to reads, writes, deletes and compare-and-sets of whole values", i, f)
		}
	}
	return ""
}

// overwriters is the ok writes of a key by call, each with the one that ended
// first of it and those after it.
type overwriters struct {
	calls []int64
	ends  []int64
	write []int // the one whose end it is
}

func overwritersOf(v view.View) overwriters {
	ok := make([]int32, 0, 128)
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		if _, wrote := view.Writes(o); wrote && o.Outcome == history.OK {
			ok = append(ok, int32(i))
		}
	}
	byCall := func(a, b int32) int { return cmp.Compare(v.At(int(a)).Call, v.At(int(b)).Call) }
	if !slices.IsSortedFunc(ok, byCall) {
		slices.SortStableFunc(ok, byCall)
	}
	w := overwriters{calls: make([]int64, len(ok)), ends: make([]int64, len(ok)), write: make([]int, len(ok))}
	for k := len(ok) - 1; k >= 0; k-- {
		o := v.At(int(ok[k]))
		w.calls[k], w.ends[k], w.write[k] = o.Call, o.Return, v.Index(int(ok[k]))
		if k+1 < len(ok) && w.ends[k+1] < o.Return {
			w.ends[k], w.write[k] = w.ends[k+1], w.write[k+1]
		}
	}
	return w
}

// after returns , of the writes called after t, the one that ended first, and
// that end; Never if there is none.
func (w *overwriters) after(t int64) (int, int64) {
	k := sort.Search(len(w.calls), func(i int) bool { return w.calls[i] > t })
	if k == len(w.calls) {
		return -1, history.Never
	}
	return w.write[k], w.ends[k]
}

// staleness is what was found of the reads of one key.
type staleness struct {
	reads, violations int
	code              code.Code
	proof             []int
	why               string
	age               int64 // of the most stale read, in ns
}

func readsOf(h *history.History, k view.KeyView, opts verdict.Options, selected func(*history.Op) bool) staleness {
	var s staleness
	from := originsOf(k.View, opts.Begins(), make(origins, 0, 128))
	over := overwritersOf(k.View)
	for i, n := 0, k.Len(); i < n; i++ {
		o := k.At(i)
		value, saw := opts.Observes(o)
		if !saw || !selected(o) {
			continue
		}
		s.reads++
		at := k.Index(i)
		w, known := from.find(value)
		if !known {
			s.add(func() (code.Code, []int, string) {
				return view.Unwritten(k.View, value), []int{at}, view.Describe(h, at) + " saw a value that was never written" + view.FailedWriter(h, k.View, value)
			})
			continue
		}
		if w.first > o.Return {
			s.add(func() (code.Code, []int, string) {
				return code.FutureRead, view.Sorted(at, w.write), fmt.Sprintf("%s saw a value before it was written by %s", view.Describe(h, at), view.Describe(h, w.write))
			})
			continue
		}
		newer, end := over.after(w.last)
		if end >= o.Call {
			continue
		}
		age := h.RecordedTime(o.Call) - h.RecordedTime(end)
		s.age = max(s.age, age)
		s.add(func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s saw a stale value: %s had completed %s earlier", view.Describe(h, at), view.Describe(h, newer), view.Span(age))
			if w.write < 0 {
				return code.StaleRead, view.Sorted(at, newer), why
			}
			return code.StaleRead, view.Sorted(at, newer, w.write), why
		})
	}
	return s
}

// add counts a violation; the first one is kept in full.
func (s *staleness) add(tell func() (code.Code, []int, string)) {
	s.violations++
	if s.violations == 1 {
		s.code, s.proof, s.why = tell()
	}
}
