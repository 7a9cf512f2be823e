package weak

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Sets that grow and are read whole: what becomes of each element.
//
// Source: Jepsen's checker set-full (jepsen.checker/set-full). An element is
// known from when its add was acknowledged, or a read that saw it had ended,
// whichever was first. By the read of all that was called last among those that
// saw it, and the one among those that did not:
//
//   - stable: it is there, and stays: the last that saw it was called after the
//     last that did not. Its stable latency is how long it was still missed after
//     it was known.
//   - lost: it was known, and then it is gone: a read that was called after it
//     was known, and after every read that saw it, did not see it. Its lost
//     latency is how long it stayed after it was known.
//   - never read: neither; nobody can say.
//   - stale: stable, but missed by a read that was called after it was known.
//
// Unlike in the original, an element is also lost if it was known before any reader's last final read,
// and that read lacks it.
//
// The original visits every element for each read. Here each read is visited
// once, from the last to the first: an element that all of the latest k reads saw
// was last missed by the one before them, so a counter for each element is
// enough. O(n log n) beside the lists themselves. In a set, all additions of a value are one
// element. In a list, each addition is an element. Surplus copies are left to no-duplicate, and values
// that were never added to no-phantom.

// SetElements counts what became of the elements of all sets.
type SetElements struct {
	Stable, Lost, NeverRead int
	// Stale are those of Stable that a read missed after they were known.
	Stale int
	// StableLatency is of the stable elements, LostLatency of the lost ones, in
	// milliseconds.
	StableLatency, LostLatency verdict.Figure
}

// elementFate is one element.
type elementFate struct {
	value        history.Value
	add          int   // the add that was acknowledged first, or called first
	firstAdd     int   // the add that was called first
	known        int64 // Never: it is not
	witness      int   // the addition or read that made it known
	next         int32 // the next copy of its value in a list; -1: none
	seen, missed int32 // the last reads that saw and missed it, by call; -1: none
	run          int32 // of the latest reads that saw it without a break
}

// setReads are the reads of all of one key by call, the latest first.
func setReads(h *history.History, k view.KeyView) []int {
	var reads []int
	for i, n := 0, k.Len(); i < n; i++ {
		if _, saw := seenList(h, k.At(i)); saw {
			reads = append(reads, k.Index(i))
		}
	}
	slices.SortStableFunc(reads, func(a, b int) int {
		return cmp.Or(cmp.Compare(h.Ops[b].Call, h.Ops[a].Call), b-a)
	})
	return reads
}

// elementsOf returns the elements of a set or list, and the first copy of each value. Copies are
// indistinguishable, so those that were acknowledged before the last read come first: a read that
// is matched with them in this order shows a loss only if every matching does.
func elementsOf(k view.KeyView, isList bool, lastRead int64) (all []elementFate, first map[history.Value]int32) {
	var due, others []int
	for i := range k.Len() {
		switch o := k.At(i); {
		case o.F != history.Add || o.Outcome == history.Fail:
		case isList && o.End() >= lastRead:
			others = append(others, k.Index(i))
		default:
			due = append(due, k.Index(i))
		}
	}
	adds := append(due, others...)
	all, first = make([]elementFate, 0, len(adds)), make(map[history.Value]int32, len(adds))
	last := make([]int32, len(adds)) // by first copy
	for _, op := range adds {
		o, at := &k.Ops[op], int32(len(all))
		head, repeated := first[o.Arg]
		switch {
		case !repeated:
			first[o.Arg], last[at] = at, at
		case isList:
			all[last[head]].next = at
			last[head] = at
		default:
			f := &all[head]
			if o.Call < k.Ops[f.firstAdd].Call {
				f.firstAdd = op
			}
			if o.End() < f.known {
				f.known, f.add, f.witness = o.End(), op, op
			}
			continue
		}
		all = append(all, elementFate{
			value: o.Arg, add: op, firstAdd: op, known: o.End(), witness: op, next: -1, seen: -1, missed: -1,
		})
	}
	return all, first
}

// fates follows the elements of one set or list through some reads, the latest first.
func fates(h *history.History, k view.KeyView, reads []int, isList bool) []elementFate {
	lastRead := history.Never
	if len(reads) > 0 {
		lastRead = h.Ops[reads[0]].Call
	}
	all, first := elementsOf(k, isList, lastRead)
	type cursor struct{ read, next int32 } // the next copy of a value that a read has not listed
	cursors := slices.Repeat([]cursor{{read: -1}}, len(all))
	for n, read := range reads {
		o := &h.Ops[read]
		list, _ := seenList(h, o)
		for _, v := range list {
			head, added := first[v]
			if !added {
				continue
			}
			c := &cursors[head]
			if c.read != int32(n) {
				*c = cursor{int32(n), head}
			}
			for c.next >= 0 && completedBefore(h.Ops, read, all[c.next].firstAdd) {
				c.next = all[c.next].next
			}
			if c.next < 0 {
				continue // a phantom or a duplicate
			}
			f := &all[c.next]
			c.next = f.next
			if o.Return < f.known {
				f.known, f.witness = o.Return, read
			}
			if f.seen < 0 {
				f.seen = int32(n)
			}
			if f.run == int32(n) {
				f.run++
			}
		}
	}
	for e := range all {
		// A read that had ended when the element's add was called could not
		// have seen it.
		if f := &all[e]; int(f.run) < len(reads) && !completedBefore(h.Ops, reads[f.run], f.firstAdd) {
			f.missed = f.run
		}
	}
	return all
}

// decidingFates returns the fates as of the last read, unless only an earlier final read shows a loss.
// It also returns the reads up to the deciding one.
func decidingFates(h *history.History, k view.KeyView, isList bool) ([]elementFate, []int) {
	reads := setReads(h, k)
	all := fates(h, k, reads, isList)
	finals := lastFinalReads(h, reads)
	if len(finals) == 0 || anyLost(h, all, reads) {
		return all, reads
	}
	for _, n := range finals {
		mayBeMissing := func(f elementFate) bool { return int(f.run) <= n && f.known < h.Ops[reads[n]].Call }
		if !slices.ContainsFunc(all, mayBeMissing) {
			continue
		}
		earlier := fates(h, k, reads[n:], isList)
		if anyLost(h, earlier, reads[n:]) {
			return earlier, reads[n:]
		}
	}
	return all, reads
}

// lastFinalReads returns the positions in reads of the last final read of each reader.
func lastFinalReads(h *history.History, reads []int) (positions []int) {
	seen := make(map[[2]int32]bool)
	for n, read := range reads {
		o := &h.Ops[read]
		reader := view.FinalReader(o)
		if o.Final() && !seen[reader] {
			seen[reader] = true
			positions = append(positions, n)
		}
	}
	return positions
}

func anyLost(h *history.History, all []elementFate, reads []int) bool {
	return slices.ContainsFunc(all, func(f elementFate) bool { return f.lost(h, reads) })
}

func (f *elementFate) stable() bool { return f.seen >= 0 && (f.missed < 0 || f.seen < f.missed) }

func (f *elementFate) lost(h *history.History, reads []int) bool {
	return !f.stable() && f.missed >= 0 && f.known != history.Never && f.known < h.Ops[reads[f.missed]].Call
}

// latency is how long after it was known the last read came that missed it, or
// for a lost one the last that saw it.
func (f *elementFate) latency(h *history.History, reads []int) int64 {
	last := f.missed
	if !f.stable() {
		last = f.seen
	}
	if last < 0 || f.known == history.Never {
		return 0
	}
	return max(h.Ops[reads[last]].Call-f.known, 0)
}

// setFates is one key's answer.
type setFates struct {
	SetElements
	tally
	stable, lost []int64 // latencies
	unchecked    []int   // the acknowledged additions among NeverRead
}

func fatesOf(h *history.History, k view.KeyView, isList bool) setFates {
	var s setFates
	all, reads := decidingFates(h, k, isList)
	for e := range all {
		f := &all[e]
		switch late := f.latency(h, reads); {
		case f.stable():
			s.Stable++
			s.stable = append(s.stable, late)
			if late > 0 {
				s.Stale++
			}
		case f.lost(h, reads):
			s.Lost++
			s.lost = append(s.lost, late)
			s.add(k.Key, func() (code.Code, []int, string) {
				proof, why := f.describe(h, all, reads)
				return code.LostWrite, proof, why
			})
		default:
			s.NeverRead++
			if h.Ops[f.add].Outcome == history.OK {
				s.unchecked = append(s.unchecked, f.add)
			}
		}
	}
	s.checked = s.Stable + s.Lost
	return s
}

// describe returns the counterexample of a lost element, which includes the other copies of its value.
func (f *elementFate) describe(h *history.History, all []elementFate, reads []int) ([]int, string) {
	missed := reads[f.missed]
	proof, copies := []int{missed}, 0
	for _, other := range all {
		if other.value == f.value && other.known < h.Ops[missed].Call {
			proof = append(proof, other.add, other.witness)
			copies++
		}
	}
	if copies > 1 {
		why := fmt.Sprintf("%d copies of %s were acknowledged or read, but the last read, %s, has fewer",
			copies, h.ValueText(f.value), view.Describe(h, missed))
		return view.Sorted(proof...), why
	}
	known := fmt.Sprintf("%s was acknowledged", view.Describe(h, f.add))
	if f.seen >= 0 {
		known = fmt.Sprintf("%s was seen by %s", view.Describe(h, f.add), view.Describe(h, reads[f.seen]))
		proof = append(proof, reads[f.seen])
	}
	if h.Ops[missed].Final() {
		return view.Sorted(proof...), fmt.Sprintf("%s, but a final read, %s, lacks it", known, view.Describe(h, missed))
	}
	return view.Sorted(proof...), fmt.Sprintf("%s, but neither %s nor any later read includes it", known, view.Describe(h, missed))
}

// MeasureSets counts what became of the elements of all sets in a history.
func MeasureSets(h *history.History) SetElements { return gather(setsOf(h, false)).SetElements }

func setsOf(h *history.History, isList bool) []setFates {
	keys := view.ByKey(h.Ops)
	return parallel.Map(len(keys), view.Shares, func(i int) setFates { return fatesOf(h, keys[i], isList) })
}

func gather(found []setFates) setFates {
	var all setFates
	for i := range found {
		f := &found[i]
		all.Stable, all.Lost, all.NeverRead, all.Stale = all.Stable+f.Stable, all.Lost+f.Lost, all.NeverRead+f.NeverRead, all.Stale+f.Stale
		all.stable, all.lost = append(all.stable, f.stable...), append(all.lost, f.lost...)
		all.unchecked = append(all.unchecked, f.unchecked...)
	}
	all.StableLatency = verdict.FigureOf("stable after", "ms", all.stable, 1e6)
	all.LostLatency = verdict.FigureOf("lost after", "ms", all.lost, 1e6)
	return all
}

// CheckSets judges whether no element of a set is lost once it is known to be
// there. Elements that are not seen at once do not break it: the result counts
// them, and tells how long they took.
func CheckSets(in verdict.Input, b verdict.Budget) verdict.Result {
	return checkElements(in, verdict.Options{}, b)
}

// NoLostElementsWith is [CheckSets] with options. Their model distinguishes lists from sets.
func NoLostElementsWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result { return checkElements(in, opts, b) }
}

func checkElements(in verdict.Input, opts verdict.Options, b verdict.Budget) verdict.Result {
	h := in.History
	if res, fit := view.Answer(verdict.NoLostElements, h); !fit {
		return res
	}
	if kind, why := kindOf(h); kind == ofDeliveries {
		return checkUndelivered(h, b)
	} else if kind != ofCollections {
		if why == "" {
			why = "this claim applies to sets and lists, but the history has registers"
		}
		return view.Unsuitable(verdict.NoLostElements, why)
	}
	found := setsOf(withoutUnrecordedReads(h, opts), opts.Model == verdict.ModelList)
	tallies := make([]tally, len(found))
	for i := range found {
		tallies[i] = found[i].tally
	}
	all := gather(found)
	res := together(h, verdict.NoLostElements, tallies, "element", fmt.Sprintf("none lost; %s never read, %s of the others initially missed by a read", textfmt.Count(all.NeverRead), textfmt.Count(all.Stale)),
		"no read began after an element was acknowledged or observed")
	imported := len(h.Phases) == 0 && in.FinalReads == nil && in.Replicas == nil
	if res.Verdict == verdict.Held && imported && len(all.unchecked) > 0 {
		res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
		res.Reason = fmt.Sprintf("no successful read followed %s, first %s, so a loss would go undetected: "+
			"end with a read of every key",
			textfmt.Plural(len(all.unchecked), "acknowledged addition"), view.Describe(h, all.unchecked[0]))
	}
	for _, f := range []verdict.Figure{all.StableLatency, all.LostLatency} {
		if f.N > 0 {
			res.Figures = append(res.Figures, f)
		}
	}
	return res
}
