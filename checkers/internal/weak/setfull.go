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
// and that read lacks it. If a run has final states, they alone decide what is lost; see finalelements.go.
// An element that is not lost is missing, and not stable, if the last read at some node lacks it.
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
	// Missing are not known to be lost, but the last read at some node lacks them.
	Missing int
	// Stale are those of Stable that a read missed after they were known.
	Stale int
	// StableLatency is of the stable elements, LostLatency of the lost ones, in
	// milliseconds.
	StableLatency, LostLatency verdict.Figure
	// MissingLatency is how long after it was known the last read at some node lacked an element.
	MissingLatency verdict.Figure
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

// fates follows the elements of one set or list through some reads, the latest first. decidedAt is when the read
// or the final states that decide about losses began.
func fates(h *history.History, k view.KeyView, reads []int, isList bool, decidedAt int64) []elementFate {
	all, first := elementsOf(k, isList, decidedAt)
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
	if reads == nil {
		return fates(h, k, nil, isList, history.Never), nil
	}

	all := fates(h, k, reads, isList, h.Ops[reads[0]].Call)
	finals := lastFinalReads(h, reads)
	if len(finals) == 0 || anyLost(h, all, reads) {
		return all, reads
	}
	for _, n := range finals {
		mayBeMissing := func(f elementFate) bool { return int(f.run) <= n && f.known < h.Ops[reads[n]].Call }
		if !slices.ContainsFunc(all, mayBeMissing) {
			continue
		}
		earlier := fates(h, k, reads[n:], isList, h.Ops[reads[n]].Call)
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

// sinceKnown returns how long after the element was known read n was called, or 0 if n is -1.
func (f *elementFate) sinceKnown(h *history.History, reads []int, n int32) int64 {
	if n < 0 || f.known == history.Never {
		return 0
	}
	return max(h.Ops[reads[n]].Call-f.known, 0)
}

// setFates is one key's answer.
type setFates struct {
	SetElements
	tally
	stable, lost, missing []int64 // latencies
	unchecked             []int   // the acknowledged additions among NeverRead
	doubtful              []int   // the additions among Missing that may be lost
	lostWrites            int     // the acknowledged additions that the final states lack
}

func fatesOf(in verdict.Input, k view.KeyView, isList bool) setFates {
	h := in.History
	var all []elementFate
	var reads []int
	end := finalElementsOf(in, k.Key, isList)
	if end == nil {
		all, reads = decidingFates(h, k, isList)
	} else {
		reads = setReads(h, k)
		all = fates(h, k, reads, isList, history.Never)
	}

	var s setFates
	lastReads := lastReadsByNode(h, reads)
	for e := range all {
		f := &all[e]
		missed, isMissing := f.stillMissing(h, lastReads)
		if isMissing {
			s.missing = append(s.missing, missed)
		}

		switch found := f.presence(in, reads, end); {
		case found == gone:
			s.addLoss(h, k.Key, f, all, reads, end)
		case found == doubtful:
			s.Missing++
			s.doubtful = append(s.doubtful, f.add)
		case isMissing:
			s.Missing++
		case f.stable():
			late := f.sinceKnown(h, reads, f.missed)
			s.Stable++
			s.stable = append(s.stable, late)
			if late > 0 {
				s.Stale++
			}
		case found == kept: // Only the final states show it, so its latency is unknown.
			s.Stable++
		default:
			s.NeverRead++
			if h.Ops[f.add].Outcome == history.OK {
				s.unchecked = append(s.unchecked, f.add)
			}
		}
	}
	s.checked = s.Stable + s.Lost + s.Missing
	return s
}

// presence returns what became of an element. end may be nil.
func (f *elementFate) presence(in verdict.Input, reads []int, end *finalElements) presence {
	h := in.History
	switch {
	case f.known == history.Never:
		return unobserved
	case end != nil:
		return end.match(f.value)
	case f.stable():
		return kept
	case !f.lost(h, reads):
		return unobserved
	case in.Account != nil && !h.Ops[reads[f.missed]].Final():
		return doubtful // The run has not read the key at its end.
	}
	return gone
}

func (s *setFates) addLoss(
	h *history.History, key int32, f *elementFate, all []elementFate, reads []int, end *finalElements,
) {
	s.Lost++
	s.lost = append(s.lost, f.sinceKnown(h, reads, f.seen))
	if end != nil && h.Ops[f.add].Outcome == history.OK {
		s.lostWrites++
	}

	s.add(key, func() (_ code.Code, proof []int, why string) {
		if end != nil {
			proof, why = end.describe(h, f, all)
		} else {
			proof, why = f.describe(h, all, reads)
		}
		return code.LostWrite, proof, why
	})
}

// A lastRead is the last read of a key at one node.
type lastRead struct {
	call   int64
	copies map[history.Value]int
}

// lastReadsByNode returns those reads, the latest first.
func lastReadsByNode(h *history.History, reads []int) (last []lastRead) {
	var nodes []int16
	for _, read := range reads {
		if o := &h.Ops[read]; !slices.Contains(nodes, o.Node) {
			list, _ := seenList(h, o)
			nodes = append(nodes, o.Node)
			last = append(last, lastRead{o.Call, copiesIn(list)})
		}
	}
	return last
}

// stillMissing reports whether the last read at some node lacks a known element, and how long after it was known.
func (f *elementFate) stillMissing(h *history.History, last []lastRead) (after int64, missing bool) {
	for _, read := range last {
		if f.known < read.call && read.copies[f.value] == 0 {
			return h.RecordedTime(read.call) - h.RecordedTime(f.known), true
		}
	}
	return 0, false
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
func MeasureSets(h *history.History) SetElements {
	return gather(setsOf(verdict.Input{History: h}, false)).SetElements
}

func setsOf(in verdict.Input, isList bool) []setFates {
	keys := view.ByKey(in.History.Ops)
	return parallel.Map(len(keys), view.Shares, func(i int) setFates { return fatesOf(in, keys[i], isList) })
}

func gather(found []setFates) setFates {
	var all setFates
	for i := range found {
		f := &found[i]
		all.Stable += f.Stable
		all.Lost += f.Lost
		all.NeverRead += f.NeverRead
		all.Missing += f.Missing
		all.Stale += f.Stale
		all.lostWrites += f.lostWrites

		all.stable = append(all.stable, f.stable...)
		all.lost = append(all.lost, f.lost...)
		all.missing = append(all.missing, f.missing...)
		all.doubtful = append(all.doubtful, f.doubtful...)
		all.unchecked = append(all.unchecked, f.unchecked...)
	}
	all.StableLatency = verdict.FigureOf(verdict.StableAfter, "ms", all.stable, 1e6)
	all.MissingLatency = verdict.FigureOf(verdict.MissingAfter, "ms", all.missing, 1e6)
	all.LostLatency = verdict.FigureOf("lost after", "ms", all.lost, 1e6)
	return all
}

// figures returns the latencies that were measured.
func (s *SetElements) figures() []verdict.Figure {
	all := []verdict.Figure{s.StableLatency, s.LostLatency, s.MissingLatency}
	return slices.DeleteFunc(all, func(f verdict.Figure) bool { return f.N == 0 })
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
	in.History = withoutUnrecordedReads(h, opts)
	found := setsOf(in, opts.Model == verdict.ModelList)
	tallies := make([]tally, len(found))
	for i := range found {
		tallies[i] = found[i].tally
	}
	all := gather(found)
	res := together(h, verdict.NoLostElements, tallies, "element", fmt.Sprintf("none lost; %s never read, %s of the others initially missed by a read", textfmt.Count(all.NeverRead), textfmt.Count(all.Stale+all.Missing)),
		"no read began after an element was acknowledged or observed")
	imported := len(h.Phases) == 0 && in.FinalReads == nil && in.Replicas == nil
	if res.Verdict == verdict.Held && imported && len(all.unchecked) > 0 {
		res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
		res.Reason = fmt.Sprintf("no successful read followed %s, first %s, so a loss would go undetected: "+
			"end with a read of every key",
			textfmt.Plural(len(all.unchecked), "acknowledged addition"), view.Describe(h, all.unchecked[0]))
	}
	if res.Verdict == verdict.Held && len(all.doubtful) > 0 {
		res.Verdict = verdict.Unknown
		res.Code = code.NoEvidence
		res.Reason = fmt.Sprintf("%s missing, first that of %s, but the final reads are incomplete or differ, "+
			"so a node may only be lagging", countedAre(len(all.doubtful), "element"), view.Describe(h, all.doubtful[0]))
	}
	res.Lost = all.lostWrites
	res.Figures = all.figures()
	return res
}
