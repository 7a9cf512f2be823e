package spec

import (
	"iter"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// unwritten is a value that no history of the suite writes.
const unwritten = 9_999

// excuses reports whether an unknown result is acceptable for a small history: it must report a lack of evidence,
// and be right about that. Claims about the system also depend on more than the history.
func (f *family) excuses(r checkers.Result, in checkers.Input) bool {
	d, _ := checkers.Define(r.Claim)
	if d.Models == nil {
		return f.vacuous(r.Claim, in)
	}
	if _, bracketed := txnBounds[r.Claim]; bracketed && strings.Contains(r.Reason, "lies between") {
		return true // These levels have no checker, and are decided only where a neighbouring level decides them.
	}
	return r.Code == "insufficient-evidence" && f.nothingToCheck(r.Claim, in)
}

// nothingToCheck requires that the oracle accepts the input. Unless the family has its own rule, either no single
// wrong answer would change that, or the claim is about an ending that was not observed.
func (f *family) nothingToCheck(c checkers.Claim, in checkers.Input) bool {
	violated := f.oracles[c]
	if f.correct != nil {
		violated = func(in checkers.Input) bool { return !f.correct(in) }
	}
	switch {
	case f.inconclusive != nil && f.inconclusive(in):
		return true
	case f.vacuous != nil:
		return f.vacuous(c, in) && !violated(in)
	case violated(in):
		return false
	case strings.HasSuffix(f.options.Model, "counter") && (c == checkers.ReadYourWrites || c == checkers.MonotonicReads):
		return counterSessionsUntested(in, violated)
	case endingUnobserved(c, in), c == checkers.NoLostElements && mostMayBeRemoved(in):
		return true
	case c == checkers.NoComebacks && !siblingIsGone(in, history.Write),
		c == checkers.NoResurrections && !siblingIsGone(in, history.Delete):
		return true
	case c == checkers.NoLostWrites:
		return !slices.ContainsFunc(otherEndings(in), violated)
	case c == checkers.Linearizable:
		return !slices.ContainsFunc(in.History.Ops, func(o history.Op) bool {
			blind := o.F.Inserts() || o.F == history.Raise || o.F == history.Send
			return o.Served() && !blind
		})
	}
	for other := range otherAnswers(in) {
		if violated(other) {
			return false
		}
	}
	return true
}

// mostMayBeRemoved reports whether removals without a response could have taken most acknowledged elements of a
// container. A drain then says too little about losses.
func mostMayBeRemoved(in checkers.Input) bool {
	removals := datatypeOps(in, history.Info, history.Dequeue, history.Pop)
	inserts := datatypeOps(in, history.OK, history.Enqueue, history.Push)
	return 2*len(removals) > len(inserts)
}

// endingUnobserved reports whether the claim needs a last look at an acknowledged update, and there was none.
func endingUnobserved(c checkers.Claim, in checkers.Input) bool {
	ops := in.History.Ops
	if c == checkers.NoLostWrites && in.FinalReads != nil {
		probes := in.FinalReads[0][0].Values
		unanswered := slices.Contains(probes, history.Other) || slices.Contains(probes, history.Garbage)
		unprobed := len(probes) == 0 && len(datatypeOps(in, history.OK, history.Acquire)) > 0
		return unanswered || unprobed
	}
	reads := datatypeOps(in, history.OK, history.Read, history.ReadAll, history.Poll, history.Dequeue, history.Pop)
	updates := datatypeOps(in, history.OK, history.Add, history.Send, history.Enqueue, history.Push)
	unobserved := func(update int) bool {
		return !slices.ContainsFunc(reads, func(read int) bool {
			later := precedes(ops, update, read)
			switch o := ops[read]; {
			case c == checkers.ConsistentLog:
				return slices.ContainsFunc(recordsOf(in, read), func(r recordEntry) bool {
					return o.Key == ops[update].Key && r.offset == ops[update].Out
				})
			case o.F == history.Poll:
				return later && read == recordLastPoll(in, ops[update].Out)
			case o.F == history.Read:
				return later && o.Final()
			case o.F.Removes():
				refutes := func(other int) bool { return precedes(ops, read, other) && ops[other].Out != history.Nil }
				follows := func(other int) bool { return precedes(ops, read, other) }
				mayBeRefuted := slices.ContainsFunc(datatypeOps(in, history.Info, o.F), follows)
				return later && o.Out == history.Nil && !slices.ContainsFunc(reads, refutes) && !mayBeRefuted
			}
			return later
		})
	}
	aboutEnding := c == checkers.NoLostElements || c == checkers.ConsistentLog || c == checkers.EventuallyCounted
	return aboutEnding && (len(updates) == 0 || slices.ContainsFunc(updates, unobserved))
}

// vacuous is the rule for registers. A claim about the age of values has nothing to check if it would let each
// read observe the initial value instead. A read of an unwritten value has no age.
func (k registerKind) vacuous(c checkers.Claim, in checkers.Input) bool {
	g := k.registersFor(c, in)
	switch c {
	case checkers.Linearizable, checkers.Sequential:
		return !g.some(g.isRead) && !g.some(g.swapped)
	case checkers.NoPhantoms, checkers.FreshReads:
		return !g.some(g.isRead)
	case checkers.NoDuplicates:
		return !g.some(func(i int) bool { return g.swapped(i) && g.ops[i].Arg != g.ops[i].Arg2 })
	}
	return !g.some(func(r int) bool {
		other := g
		other.rewound = &r
		return len(g.sources(r)) > 0 && registerRules[c](other)
	})
}

func (g registers) swapped(i int) bool { return g.ops[i].F == history.CAS && g.acknowledged(i) }

// otherAnswers yields the inputs in which one operation returned another value or list of the history, nothing,
// or an unwritten value. An empty answer has no element to check, and stays. Each input is valid until the next.
func otherAnswers(in checkers.Input) iter.Seq[checkers.Input] {
	h := *in.History
	in.History = &h
	h.Ops = slices.Clone(h.Ops)
	h.Lists = append(slices.Clone(h.Lists), history.List{}, history.List{0, unwritten})
	values := history.List{history.Nil, unwritten}
	for _, o := range h.Ops {
		values = append(values, o.Arg, o.Arg2, o.Out)
	}
	slices.Sort(values)
	values = slices.Compact(values)
	var lists history.List
	for i := range h.Lists {
		lists = append(lists, history.Value(i))
	}
	return func(yield func(checkers.Input) bool) {
		for i, o := range h.Ops {
			var answers history.List
			switch {
			case o.Outcome != history.OK:
			case o.F.Removes() && o.Out == history.Nil:
			case o.F.ReturnsList() && len(datatypeOutput(in, i)) == 0:
			case o.F.ReturnsList():
				answers = lists
			case o.F == history.Read, o.F == history.Generate, o.F.Removes():
				answers = values
			}
			for _, h.Ops[i].Out = range answers {
				if !yield(in) {
					return
				}
			}
			h.Ops[i] = o
		}
	}
}

// otherEndings returns the inputs in which the final state of every key is replaced.
func otherEndings(in checkers.Input) (others []checkers.Input) {
	for _, state := range []harness.Replica{
		{Present: true, Value: unwritten, Values: history.List{unwritten, unwritten}},
		{Present: true, Value: -unwritten, Values: history.List{1, 1}},
	} {
		replace := func(row []harness.Replica) []harness.Replica {
			return slices.Repeat([]harness.Replica{state}, len(row))
		}
		in.Replicas = mapped(in.Replicas, replace)
		in.FinalReads = mapped(in.FinalReads, replace)
		others = append(others, in)
	}
	return others
}

// nothingShared is the rule for isolation levels: no committed transaction reads a key that another one wrote.
// A read after the transaction's own write of a register does not count.
// A writer of unknown outcome counts only if the read returned its value, and none that the reader writes.
func nothingShared(_ checkers.Claim, in checkers.Input) bool {
	h := in.History
	for _, reader := range datatypeOps(in, history.OK, history.Transact) {
		written := map[int32]bool{}
		for _, m := range h.TxnOf(&h.Ops[reader]) {
			written[m.Key] = written[m.Key] || m.F == history.Write
			if m.F.ReadOnly() && !written[m.Key] && sharesKey(h, reader, m) {
				return false
			}
		}
	}
	return true
}

func sharesKey(h *history.History, reader int, read history.Mop) bool {
	var writers []int
	for i, o := range h.Ops {
		for _, m := range h.TxnOf(&o) {
			switch {
			case m.F.ReadOnly() || m.Key != read.Key || o.Outcome == history.Fail:
			case i != reader && o.Outcome == history.OK:
				return true
			case m.Value != history.Nil && (m.Value == read.Value || slices.Contains(read.List, m.Value)):
				writers = append(writers, i)
			}
		}
	}
	return len(writers) > 0 && !slices.Contains(writers, reader)
}

// feedVacuous is the rule for watches: the history lacks the kind of answer that the claim is about.
func feedVacuous(c checkers.Claim, in checkers.Input) bool {
	f := feedDecode(in.History)
	var reads, writes int
	for i, o := range f.ops {
		if o.Outcome == history.OK && f.in[i].Kind == watchop.Write {
			writes++
		}
		if o.Outcome == history.OK && f.in[i].At > 0 {
			reads++
		}
	}
	events := datatypeFilter(f.items, func(it feedItem) bool { return !it.notice })
	switch c {
	case checkers.RevisionReads:
		return reads == 0
	case checkers.MonotonicRevisions:
		return writes < 2
	case checkers.WatchComplete, checkers.WatchAtomic:
		// Some log makes none of the delivered events necessary.
		holds := (*feedHistory).complete
		if c == checkers.WatchAtomic {
			holds = (*feedHistory).atomic
		}
		return f.someLog(func(f *feedHistory, log []feedChange) bool {
			for i := range f.items {
				other := *f
				other.items = slices.Clone(f.items)
				other.items[i].notice = true
				other.items[i].Change = watch.Change{}
				if !holds(&other, log) {
					return false
				}
			}
			return true
		})
	}
	return len(events) == 0
}
