package weak

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// This file finds lost writes in everything but registers. harness.Result.FinalReads says what
// the ending of each structure is.

// opsOf returns the places in the history of a key's operations with an outcome and one of some
// functions.
func opsOf(k view.KeyView, outcome history.Outcome, fs ...history.F) (ops []int) {
	for i := range k.Len() {
		if o := k.At(i); o.Outcome == outcome && slices.Contains(fs, o.F) {
			ops = append(ops, k.Index(i))
		}
	}
	return ops
}

func setOf(values history.List) map[history.Value]bool {
	set := make(map[history.Value]bool, len(values))
	for _, v := range values {
		set[v] = true
	}
	return set
}

// collection: an addition to a set or list is lost if no state has its element. A list needs a copy
// for each acknowledged addition of a value. Nodes that differ may each have some of the copies.
func (d *durability) collection(k view.KeyView, l *keyLoss) {
	adds := opsOf(k, history.OK, history.Add)
	if !l.expect(len(adds)) {
		return
	}
	type copies struct {
		state, inState int32 // the state that is being counted
		most, total    int32 // in one state, and in all
		added          int32
	}
	values := offersOf(k)
	found := make([]copies, len(values.calls))
	for state, r := range l.end.states {
		for _, v := range r.Values {
			n, added := values.number[v]
			if !added {
				continue
			}
			c := &found[n]
			if c.state != int32(state) {
				c.state, c.inState = int32(state), 0
			}
			c.inState++
			c.total++
			c.most = max(c.most, c.inState)
		}
	}
	for _, op := range adds {
		v := d.h.Ops[op].Arg
		c := &found[values.number[v]]
		c.added++
		switch {
		case c.total == 0:
			l.miss(op, l.end.absent)
		case d.opts.Model != verdict.ModelList || c.added <= c.most:
		case l.end.differ && !d.fresh && c.added <= c.total:
			l.undecided = "the nodes differ, and none has all copies of " + d.h.ValueText(v)
		default:
			l.miss(op, func() string {
				return fmt.Sprintf("it added copy %d of the value, and at the end no node has more than %d",
					c.added, c.most)
			})
			if l.missing == 1 {
				l.proof = values.invoked(v, d.h.Ops[op].Call)
			}
		}
	}
}

const offsetLost = "at the end its offset is empty or belongs to another send"

// log: a send is lost unless a poll of the whole log has its value at its offset, or at any offset if
// that is unknown. One record accounts for one send.
func (d *durability) log(k view.KeyView, l *keyLoss) {
	sends := opsOf(k, history.OK, history.Send)
	if d.src == byMarks {
		d.markedLog(k, sends, l)
		return
	}
	if !l.expect(len(sends)) {
		return
	}
	found := make(map[record]bool, len(sends))
	for i, r := range l.end.states {
		if i > 0 && slices.Equal(r.Values, l.end.states[0].Values) {
			continue
		}
		records := history.Records(r.Values)
		for n := range records.Len() {
			offset, value := records.At(n)
			found[record{offset, value}] = true
		}
	}
	var withoutOffset []int
	for _, op := range sends {
		switch r := (record{d.h.Ops[op].Out, d.h.Ops[op].Arg}); {
		case !isOffset(r.offset):
			withoutOffset = append(withoutOffset, op)
		case found[r]:
			delete(found, r)
		default:
			l.miss(op, func() string { return offsetLost })
		}
	}
	spare := make(map[history.Value]int)
	for r := range found {
		spare[r.value]++
	}
	for _, op := range withoutOffset {
		spare[d.h.Ops[op].Arg]--
		if spare[d.h.Ops[op].Arg] < 0 {
			l.miss(op, l.end.absent)
		}
	}
}

// container: an element is lost if it was neither removed after its insertion began, nor drained at the
// end. Each removal of unknown outcome may have taken one.
func (d *durability) container(k view.KeyView, l *keyLoss) {
	inserts := opsOf(k, history.OK, history.Enqueue, history.Push)
	if !l.expect(len(inserts)) {
		return
	}
	drained := l.end.values()
	missing := removalsOf(k, drained).unmatched(d.h, inserts)
	unknown := len(opsOf(k, history.Info, history.Dequeue, history.Pop))
	for _, v := range drained {
		if v == history.Other {
			unknown++
		}
	}
	// An interrupted drain says nothing of the elements that it did not reach.
	l.end.conclusive = l.end.conclusive && slices.ContainsFunc(l.end.states, func(r harness.Replica) bool { return !r.Unanswered })
	const why = "it was never removed, and the key was drained at the end"
	switch {
	case unknown == 0:
		for _, op := range missing {
			l.miss(op, func() string { return why })
		}
	case len(missing) > unknown:
		l.missSome(len(missing)-unknown, missing, "insertion", fmt.Sprintf("%s; removals of unknown outcome explain only %d", why, unknown))
	}
}

// identifiers: the generation of an identifier is lost if a probe gets the same one.
func (d *durability) identifiers(k view.KeyView, l *keyLoss) {
	ops, again := opsOf(k, history.OK, history.Generate), setOf(l.end.values())
	delete(again, history.Other)
	delete(again, history.Garbage)
	if len(again) == 0 {
		l.end.states = nil
	}
	if !l.expect(len(ops)) {
		return
	}
	for _, op := range ops {
		if again[d.h.Ops[op].Out] {
			l.end.conclusive = true
			l.miss(op, func() string { return "the same identifier was generated again at the end" })
		}
	}
}

// semaphore: an acquisition is lost if probes get more permits than can be free. If they get
// fewer than must be free, nothing is known: a refusal cannot be told from an outage.
func (d *durability) semaphore(k view.KeyView, l *keyLoss) {
	acquired, released := opsOf(k, history.OK, history.Acquire), opsOf(k, history.OK, history.Release)
	if !l.expect(len(acquired) + len(released)) {
		return
	}
	permits, probes := max(d.opts.Permits, 1), l.end.values()
	leastHeld := max(unreleased(d.h, acquired, released)-len(opsOf(k, history.Info, history.Release)), 0)
	mostHeld := len(acquired) - len(released) + len(opsOf(k, history.Info, history.Acquire))
	granted := len(slices.DeleteFunc(slices.Clone(probes), func(v history.Value) bool { return v == history.Other }))
	switch {
	case leastHeld > 0 && leastHeld+granted > permits:
		l.end.conclusive = true
		l.missSome(min(leastHeld+granted-permits, leastHeld), acquired, "acquisition",
			fmt.Sprintf("%d of %s were still held, and at the end %d more were granted", leastHeld, textfmt.Plural(permits, "permit"), granted))
	case mostHeld+len(probes) < permits:
		l.lacking = "fewer permits were granted at the end than the acquisitions and releases leave free, " +
			"which either a lost release or an outage can explain"
	}
}

// unreleased counts the acquisitions that remain if each release ends one that was called before it returned.
func unreleased(h *history.History, acquired, released []int) int {
	returns := make([]int64, len(released))
	for i, op := range released {
		returns[i] = h.Ops[op].Return
	}
	slices.Sort(returns)
	for _, returned := range returns {
		if len(acquired) > 0 && h.Ops[acquired[0]].Call <= returned {
			acquired = acquired[1:]
		}
	}
	return len(acquired)
}

// maxRegister: a raise is lost if every state is below it.
func (d *durability) maxRegister(k view.KeyView, l *keyLoss) {
	ops := opsOf(k, history.OK, history.Raise)
	if !l.expect(len(ops)) {
		return
	}
	highest := history.Nil
	for _, r := range l.end.states {
		highest = max(highest, valueOf(r))
	}
	for _, op := range ops {
		if d.h.Ops[op].Arg > highest {
			l.miss(op, func() string { return fmt.Sprintf("at the end no client read more than %s", highest) })
		}
	}
}

// counter: additions are lost if no state is the sum of the acknowledged ones and some of unknown
// outcome. A state beyond all those sums is no loss if omitting additions cannot lead there. Nodes that
// differ may each have a part of the additions.
func (d *durability) counter(k view.KeyView, l *keyLoss) {
	ops := opsOf(k, history.OK, history.Add)
	if !l.expect(len(ops)) {
		return
	}
	window, fits := eventual.NewWindow(k, d.opts.CountsFrom(), time.Time{})
	if !fits {
		l.undecided = sumOverflows
		return
	}
	var up, down history.Value // the largest steps
	low := d.opts.CountsFrom()
	for _, op := range ops {
		step := d.h.Ops[op].Arg
		low, up, down = low+step, max(up, step), max(down, -step)
	}
	high := low
	for _, op := range opsOf(k, history.Info, history.Add) {
		low, high = low+min(d.h.Ops[op].Arg, 0), high+max(d.h.Ops[op].Arg, 0)
	}
	finalRead := &history.Op{Call: history.Never, Return: history.Never}
	fewest, found, undecided := len(ops), history.Nil, false
	for _, r := range l.end.states {
		n, missing := valueOf(r), 1
		if n == history.Nil {
			n = d.opts.CountsFrom()
		}
		switch answer := window.Has(finalRead, n, low, high); {
		case n == history.Garbage:
			missing = len(ops)
		case n < low && up > 0:
			missing = int(min((uint64(low-n)-1)/uint64(up)+1, uint64(len(ops))))
		case n > high && down > 0:
			missing = int(min((uint64(n-high)-1)/uint64(down)+1, uint64(len(ops))))
		case n < low || n > high || answer == eventual.Possible:
			return
		case answer == eventual.Undecided:
			undecided = true
		}
		if missing <= fewest {
			fewest, found = missing, n
		}
	}
	if undecided {
		l.undecided = tooManySums
		return
	}
	l.end.conclusive = l.end.conclusive && (d.fresh || !l.end.differ)
	why := fmt.Sprintf("the final value of the counter is %s, but must be %s", found, describeSums(found, low, high))
	l.missSome(fewest, ops, "addition", why)
}
