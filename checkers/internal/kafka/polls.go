package kafka

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/harness/history"
)

// seek returns the position of the first record at or above an offset.
func (l *partition) seek(offset history.Value) int {
	return sort.Search(len(l.records), func(i int) bool { return l.records[i].offset >= offset })
}

// checkPolls checks that each poll returned consecutive records from its position on.
func (l *partition) checkPolls() {
	previous := make(map[int32]int) // by process: its last poll that returned records
	for _, poll := range l.polls {
		o := &l.h.Ops[poll]
		seen, _ := l.h.Polled(o)
		if seen.Len() == 0 {
			continue
		}
		before, ok := previous[o.Process]
		if !ok || l.lastOffset(before)+1 != o.Arg {
			before = none
		}
		l.checkPoll(poll, before, seen)
		previous[o.Process] = poll
	}
}

func (l *partition) lastOffset(poll int) history.Value {
	seen, _ := l.h.Polled(&l.h.Ops[poll])
	offset, _ := seen.At(seen.Len() - 1)
	return offset
}

// checkPoll reports the first violation of a poll. before is the poll that set its position.
func (l *partition) checkPoll(poll, before int, seen history.Records) {
	last, at := l.h.Ops[poll].Arg-1, l.seek(l.h.Ops[poll].Arg)
	for n := range seen.Len() {
		offset, _ := seen.At(n)
		if offset < 0 {
			return // reported as an invalid offset
		}
		if offset > last && l.records[at].offset == offset {
			last, at = offset, at+1
			continue
		}
		back, ahead := nonmonotonicPoll, skip
		if n > 0 {
			before = none
		}
		if n > 0 || before != none && l.txnOf[before] == l.txnOf[poll] {
			back, ahead = nonmonotonicPollInside, skipInside
		}
		if offset <= last {
			l.found[back].add(l.key, func() ([]int, string) {
				return []int{before, poll}, fmt.Sprintf("%s, which goes back to offset %v after offset %v", l.did(poll), offset, last)
			})
			return
		}
		l.found[ahead].add(l.key, func() ([]int, string) {
			r := l.records[at]
			return append(l.withProof(r.source), before, poll), fmt.Sprintf("%s, which skips %s, although %s", l.did(poll), l.text(r), l.did(r.source))
		})
		return
	}
}

// checkDelivery looks at the committed records that no committed poll returned. Such a record is
// lost if consumers moved past it: a consumer without a position starts at the committed offset or
// at the beginning, and an offset is committed only after it was polled. Otherwise it is unseen.
func (l *partition) checkDelivery() {
	passed := l.passedBy()
	excuse := l.firstUnanswered()
	guessed := make(map[history.Value]int) // these records may belong to any send of their value
	for at, r := range l.records {
		if r.send == none {
			continue
		}
		if r.guessed {
			guessed[r.value]++
		}
		l.committed++
		switch poll := passed[at]; {
		case r.delivered, poll == none && l.final[keyValue{l.key, r.value}]:
			l.delivered++
		case poll == none:
			l.unseen.add(l.key, func() ([]int, string) {
				return nil, fmt.Sprintf("%s, and no committed poll reached offset %v, so the record is lost or the consumers are behind; end the test by polling every key from beginning to end", l.did(r.source), r.offset)
			})
		case r.perhaps || excuse <= l.h.Ops[poll].Return:
			l.unseen.add(l.key, func() ([]int, string) {
				return nil, fmt.Sprintf("%s, and only a poll of unknown outcome can have consumed offset %v", l.did(r.source), r.offset)
			})
		default:
			l.found[lostWrite].add(l.key, func() ([]int, string) {
				return append(l.withProof(r.source), poll), fmt.Sprintf("%s, and no committed poll returned %s, although %s", l.did(r.source), l.text(r), l.did(poll))
			})
		}
	}
	for _, send := range l.sends {
		o, r := &l.h.Ops[send], l.ofSend[send]
		placed := r != nil && !r.guessed
		if o.Outcome != history.Info || !l.txn(send).committed || placed {
			continue
		}
		guessed[o.Arg]--
		if guessed[o.Arg] < 0 {
			l.committed++
			l.unseen.add(l.key, func() ([]int, string) {
				return nil, fmt.Sprintf("%s; its transaction committed, and no poll returned the record", l.did(send))
			})
		}
	}
}

// passedBy returns for each record the first committed poll to return a higher offset. A poll
// whose client chose where to begin passes nothing.
func (l *partition) passedBy() []int {
	passed := slices.Repeat([]int{none}, len(l.records))
	keep := func(at, poll int) {
		if poll != none && (passed[at] == none || l.h.Ops[poll].Return < l.h.Ops[passed[at]].Return) {
			passed[at] = poll
		}
	}
	for _, poll := range l.polls {
		o := &l.h.Ops[poll]
		if seen, _ := l.h.Polled(o); o.Outcome == history.OK && o.Part() > 0 && seen.Len() > 0 {
			if at := l.seek(l.lastOffset(poll)); at > 0 {
				keep(at-1, poll)
			}
		}
	}
	for at := len(passed) - 2; at >= 0; at-- {
		keep(at, passed[at+1])
	}
	return passed
}

// firstUnanswered returns when the first poll began that may have consumed records of the key
// without a trace in the history.
func (l *partition) firstUnanswered() int64 {
	first := history.Never
	if len(l.unanswered) > 0 {
		first = l.h.Ops[l.unanswered[0]].Call
	}
	if at := slices.IndexFunc(l.polls, func(poll int) bool { return unanswered(&l.h.Ops[poll]) }); at >= 0 {
		first = min(first, l.h.Ops[l.polls[at]].Call)
	}
	return first
}
