package monitor

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// The log with offsets. Offsets may have gaps, and values may repeat.
//
// The records are those that were acknowledged or polled. A send of unknown outcome that
// nobody saw is left out, since its offset is then a gap. A history is linearizable iff
//
//  1. no offset is negative or acknowledged twice;
//  2. each record that was only polled has a send of its own, of unknown outcome. Among those
//     of one value the lower offset gets the earlier call: neither send has an end, so they
//     can change places in a linearization that has it the other way round;
//  3. each poll returned the first records from its offset on, no more than it asked for;
//  4. for records i ≤ j in the order of offsets, from(i) ≤ by(j). Here from(i) is the last
//     call among the send of i and the polls that found the log to end right before i, and
//     by(j) the first return among the send of j and the polls whose last record is j.
//
// Proof. Sends take effect in the order of their offsets, each between from and by, so the
// conditions are necessary. Conversely, let record j take effect at t(j), the greatest
// from(i) of i ≤ j, which by (4) is within its send's interval. Let a poll take effect at its
// call or right after its last record, whichever is later. By (4) that is not after its
// return. If it found the log to end before i, then t(i) is not before its call, so it can
// precede i. By (3) it returns what it did.
//
// To leave out a send whose value no remaining poll saw makes a gap, so a poll needs only
// the sends of its values.
//
// O((n + m) log n) time for m polled records, linear where offsets roughly follow calls and
// polls follow the end; 32 bytes a send. Nothing is left to the search.

// record is one entry of the log. The int32 are operations.
type record struct {
	offset, value history.Value
	send          int32
	told          int32 // who reported the offset: the send, or a poll
	from, by      int32 // whose call and whose return bound it, see (4)
}

type offsetLog struct {
	Input
	records []record // by offset
	near    int      // where the last seek ended
	ruling  Ruling   // of the condition that failed
}

func decideLog(in Input) Ruling {
	sends, ok := in.madeOf(history.Send, history.Poll)
	if !ok {
		return undecided(notOfModel)
	}
	l := &offsetLog{Input: in, records: make([]record, 0, sends)}
	if l.acknowledged() && l.recovered() && l.eachPoll(l.contiguous) && l.inTime() {
		return in.heldAt(l.instants)
	}
	return l.ruling
}

func (l *offsetLog) fail(c code.Code, ops []int32, format string, args ...any) bool {
	l.ruling = l.broken(c, ops, format, args...)
	return false
}

// eachPoll calls f for the ok polls, and reports whether it returned true for all.
func (l *offsetLog) eachPoll(f func(poll int32, seen history.Records, end bool) bool) bool {
	for i := range int32(l.Len()) {
		if o := l.op(i); o.F == history.Poll && o.Outcome == history.OK {
			if seen, end := l.History.Polled(o); !f(i, seen, end) {
				return false
			}
		}
	}
	return true
}

// acknowledged collects the records of ok sends, and checks (1).
func (l *offsetLog) acknowledged() bool {
	for i := range int32(l.Len()) {
		if o := l.op(i); o.F == history.Send && o.Outcome == history.OK {
			l.records = append(l.records, record{o.Out, o.Arg, i, i, i, i})
		}
	}
	sortRecords(l.records)
	for k, r := range l.records {
		if r.offset < 0 {
			return l.fail(code.InvalidOffset, []int32{r.send}, "%s got a negative offset", l.describe(r.send))
		}
		if other := l.records[max(0, k-1)]; k > 0 && other.offset == r.offset {
			return l.fail(code.DuplicateOffset, []int32{other.send, r.send}, "%s got the same offset as %s", l.describe(r.send), l.describe(other.send))
		}
	}
	return true
}

// sortRecords sorts by insertion as long as that is cheap: in a linearizable history only
// sends that overlap are out of order.
func sortRecords(all []record) {
	moves := 32 * len(all)
	for i := range all {
		for k := i; k > 0 && all[k-1].offset > all[k].offset; k-- {
			all[k-1], all[k] = all[k], all[k-1]
			moves--
		}
		if moves < 0 {
			slices.SortFunc(all, func(a, b record) int { return cmp.Compare(a.offset, b.offset) })
			return
		}
	}
}

// seek returns the place of the first record at or above an offset, by galloping from the
// last one that it returned.
func (l *offsetLog) seek(offset history.Value) int {
	all, lo, hi := l.records, l.near, l.near
	for step := 1; lo > 0 && all[lo-1].offset >= offset; step *= 2 {
		lo, hi = max(0, lo-step), lo-1
	}
	for step := 1; hi < len(all) && all[hi].offset < offset; step *= 2 {
		lo, hi = hi+1, min(len(all), hi+step)
	}
	l.near = lo + sort.Search(hi-lo, func(k int) bool { return all[lo+k].offset >= offset })
	return l.near
}

// onlyPolled returns the records at offsets that were not acknowledged, in their order and
// without sends.
func (l *offsetLog) onlyPolled() []record {
	found := make(map[history.Value]record)
	l.eachPoll(func(poll int32, seen history.Records, _ bool) bool {
		for k := range seen.Len() {
			offset, value := seen.At(k)
			if at := l.seek(offset); at == len(l.records) || l.records[at].offset != offset {
				found[offset] = record{offset: offset, value: value, told: poll}
			}
		}
		return true
	})
	return slices.SortedFunc(maps.Values(found), func(a, b record) int { return cmp.Compare(a.offset, b.offset) })
}

// recovered adds the records of sends of unknown outcome, and checks (2).
func (l *offsetLog) recovered() bool {
	unknown := make(map[history.Value][]int32)
	for i := range int32(l.Len()) {
		if o := l.op(i); o.F == history.Send && o.Outcome == history.Info {
			unknown[o.Arg] = append(unknown[o.Arg], i)
		}
	}
	more := l.onlyPolled()
	for k := range more {
		r := &more[k]
		sends := unknown[r.value]
		if len(sends) == 0 {
			return l.unsent(r, slices.Concat(l.records, more[:k]))
		}
		r.send, r.from, r.by, unknown[r.value] = sends[0], sends[0], sends[0], sends[1:]
	}
	// Merge from the back, in place.
	old := len(l.records)
	l.records = append(l.records, more...)
	for k := len(more); k > 0; {
		if old > 0 && l.records[old-1].offset > more[k-1].offset {
			old--
			l.records[old+k] = l.records[old]
		} else {
			k--
			l.records[old+k] = more[k]
		}
	}
	return true
}

// unsent tells of a record for which the others leave no send.
func (l *offsetLog) unsent(r *record, others []record) bool {
	anomaly, proof, why := code.UnwrittenValue, []int32{r.told}, "it was never sent"
	for _, other := range others {
		if other.value == r.value {
			anomaly = code.Duplicate
			proof, why = append(proof, other.send, other.told), "it was sent to offset "+other.offset.String()
		}
	}
	return l.fail(anomaly, proof, "%s saw %s at offset %v, but %s", l.describe(r.told), l.History.ValueText(r.value), r.offset, why)
}

// contiguous checks (3) of one poll, and notes its bounds for (4).
func (l *offsetLog) contiguous(poll int32, seen history.Records, end bool) bool {
	o := l.op(poll)
	if o.Limit() > 0 && history.Value(seen.Len()) > o.Limit() {
		return l.fail(code.NotLinearizable, []int32{poll}, "%s returned more than the %v records requested", l.describe(poll), o.Limit())
	}
	at := l.seek(max(0, o.Arg))
	for k := range seen.Len() {
		offset, value := seen.At(k)
		if at == len(l.records) || offset < l.records[at].offset {
			return l.fail(code.NonMonotonicRead, []int32{poll}, "%s goes back to offset %v", l.describe(poll), offset)
		}
		if r := &l.records[at]; r.offset != offset || r.value != value {
			return l.fail(code.SkippedRecord, []int32{poll, r.send, r.told}, "%s lacks %s at offset %v, which %s reported", l.describe(poll), l.History.ValueText(r.value), r.offset, l.describe(r.told))
		}
		at++
	}
	if seen.Len() > 0 && o.Return < l.op(l.records[at-1].by).End() {
		l.records[at-1].by = poll
	}
	if end && at < len(l.records) {
		l.records[at].from = max(l.records[at].from, poll) // operations are in the order of calls
	}
	return true
}

// inTime checks (4).
func (l *offsetLog) inTime() bool {
	var i *record // of the last call so far
	for k := range l.records {
		j := &l.records[k]
		if i == nil || j.from > i.from {
			i = j
		}
		if l.op(i.from).Call <= l.op(j.by).End() {
			continue
		}
		anomaly, what := code.OutOfOrder, "wrote"
		if i.from != i.send {
			anomaly, what = code.StaleRead, "reported that the log ends before"
		}
		proof := []int32{i.from, i.send, j.by, j.send}
		for _, r := range l.records {
			if r.value == i.value && r.offset <= i.offset { // these decide which send i has, see (2)
				proof = append(proof, r.told)
			}
		}
		return l.fail(anomaly, proof, "%s %s offset %v, although %s had reached offset %v before it began",
			l.describe(i.from), what, i.offset, l.describe(j.by), j.offset)
	}
	return true
}

// instants is the linearization of the proof.
func (l *offsetLog) instants() (all []instant) {
	t := int64(view.Beginning)
	for k, r := range l.records {
		t = max(t, l.op(r.from).Call)
		all = append(all, instant{at: t, rank: 2*k + 1, op: r.send})
	}
	l.eachPoll(func(poll int32, seen history.Records, _ bool) bool {
		p := instant{at: l.op(poll).Call, op: poll}
		if seen.Len() > 0 {
			last := all[l.seek(l.op(poll).Arg)+seen.Len()-1]
			p.at, p.rank = max(p.at, last.at), last.rank+1
		}
		all = append(all, p)
		return true
	})
	return all
}

func logNeeds(in Input) Needs {
	sends := make(map[history.Value][]int32)
	for i := range in.Len() {
		if o := in.At(i); o.F == history.Send {
			sends[o.Arg] = append(sends[o.Arg], int32(in.Index(i)))
		}
	}
	return func(op int32, _ []int32) (needs []int32) {
		if o := &in.Ops[op]; o.F == history.Poll {
			seen, _ := in.History.Polled(o)
			for k := range seen.Len() {
				_, value := seen.At(k)
				needs = append(needs, sends[value]...)
			}
		}
		return needs
	}
}
