package spec

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func init() {
	send := func(v, offset history.Value) history.Op {
		return history.Op{F: history.Send, Arg: v, Out: offset, Outcome: history.OK}
	}
	lists := []history.List{{}, {0, 1}, {0, 1, 1, 1}, {1, 2}}
	polls := datatypeQueries(history.Poll, 0, 1, 2, 3)
	for i := range polls {
		polls[i].Arg2 = 2
	}
	datatype{
		name: "records of a log", options: checkers.Options{Model: checkers.ModelLog},
		alphabet: append(datatypeOutcomes(send(1, 0), send(1, 1), send(2, 1)), polls...),
		lists:    lists, endings: datatypeStates(lists...),
		object: func() datatypeObject { return &recordObject{} },
	}.register(map[checkers.Claim]oracle{
		checkers.NoPhantoms:     recordPhantom,
		checkers.NoDuplicates:   recordDuplicate,
		checkers.NoLostElements: recordLostElement,
	}, recordLostWrite)
}

type recordObject struct{ all history.List }

func (l *recordObject) choose(r *rand.Rand, v history.Value) history.Op {
	if r.IntN(2) == 0 {
		return datatypeUpdate(history.Send, v)
	}
	poll := datatypeUpdate(history.Poll, history.Value(r.IntN(1+len(l.all)/2)))
	poll.Arg2 = history.Value(1 + r.IntN(5))
	return poll
}

func (l *recordObject) apply(o *history.Op) history.List {
	end := history.Value(len(l.all) / 2)
	if o.F == history.Poll {
		return l.all[2*min(o.Arg, end) : 2*min(o.Arg+o.Arg2, end)]
	}
	o.Out = end
	l.all = append(l.all, end, o.Arg)
	return nil
}

func (l *recordObject) final() harness.Replica { return datatypeStates(l.all)[0] }

type recordEntry struct{ offset, value history.Value }

func recordsIn(list history.List) (records []recordEntry) {
	for pair := range slices.Chunk(list, 2) {
		records = append(records, recordEntry{pair[0], pair[1]})
	}
	return records
}

// recordsOf returns the records that an operation acknowledged or polled.
func recordsOf(in checkers.Input, op int) []recordEntry {
	o := in.History.Ops[op]
	if o.F == history.Send && o.Outcome == history.OK {
		return []recordEntry{{o.Out, o.Arg}}
	}
	return recordsIn(datatypeOutput(in, op))
}

// recordsReturned yields each record of each operation.
func recordsReturned(in checkers.Input) iter.Seq2[int, recordEntry] {
	return func(yield func(int, recordEntry) bool) {
		for op := range in.History.Ops {
			for _, r := range recordsOf(in, op) {
				if !yield(op, r) {
					return
				}
			}
		}
	}
}

func recordPhantom(in checkers.Input) bool {
	for op, r := range recordsReturned(in) {
		if len(datatypeSources(in, r.value, op)) == 0 {
			return true
		}
	}
	return false
}

// recordDuplicate: two sends share an offset, or the first n sends of a value must explain more than
// max(n, 1) offsets.
func recordDuplicate(in checkers.Input) bool {
	ops := in.History.Ops
	for op, r := range recordsReturned(in) {
		sends := datatypeSources(in, r.value, len(ops)-1)
		for n := range len(sends) + 1 {
			offsets := map[history.Value]bool{}
			for other, s := range recordsReturned(in) {
				if other != op && ops[op].F == history.Send && ops[other].F == history.Send && s.offset == r.offset {
					return true
				}
				ofFirstSends := slices.Contains(sends[:n], other) || len(datatypeSources(in, s.value, other)) <= n
				if s.value == r.value && ofFirstSends {
					offsets[s.offset] = true
				}
			}
			if len(offsets) > max(n, 1) {
				return true
			}
		}
	}
	return false
}

// recordLastPoll returns the last poll that covers an offset, or -1.
func recordLastPoll(in checkers.Input, offset history.Value) int {
	for _, op := range slices.Backward(datatypeOps(in, history.OK, history.Poll)) {
		poll, got := in.History.Ops[op], recordsOf(in, op)
		if poll.Arg <= offset && (len(got) < int(poll.Arg2) || offset <= got[len(got)-1].offset) {
			return op
		}
	}
	return -1
}

// recordLostElement: the last poll of an offset lacks a record that was sent and returned before it, or
// two sends before it have the same record.
func recordLostElement(in checkers.Input) bool {
	ops := in.History.Ops
	for op, r := range recordsReturned(in) {
		poll := recordLastPoll(in, r.offset)
		if poll < 0 || !precedes(ops, op, poll) {
			continue
		}
		senders := datatypeFilter(datatypeOps(in, history.OK, history.Send), func(send int) bool {
			return recordsOf(in, send)[0] == r
		})
		sent := len(senders) > 0 || slices.ContainsFunc(datatypeSources(in, r.value, op), func(send int) bool {
			return ops[send].Outcome == history.Info
		})
		due := datatypeFilter(senders, func(send int) bool { return precedes(ops, send, poll) })
		if len(due) > 1 || (sent && !slices.Contains(recordsOf(in, poll), r)) {
			return true
		}
	}
	return false
}

func recordLostWrite(in checkers.Input) bool {
	sends, found := datatypeOps(in, history.OK, history.Send), recordsIn(in.FinalReads[0][0].Values)
	return !datatypeMatches(sends, found, func(send int, r recordEntry) bool { return recordsOf(in, send)[0] == r })
}
