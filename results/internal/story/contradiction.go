package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/rundir"
)

// place is a value of a key.
type place struct {
	key   int32
	value history.Value
}

// origin holds the writers of a value, excluding the initial state. Failed writes count only if there are no
// others.
type origin []*history.Op

// before reports whether every write of the value was certainly over at a time.
func (o origin) before(t int64) bool {
	return !slices.ContainsFunc(o, func(w *history.Op) bool { return w.End() >= t })
}

// after reports whether every write of the value was called after a time.
func (o origin) after(t int64) bool {
	return !slices.ContainsFunc(o, func(w *history.Op) bool { return w.Call <= t })
}

// clauses explains why the results of single operations contradict the rest of a violation. It states only what is
// certain: one write precedes another only if it returned before the other was called.
type clauses struct {
	h       *history.History
	ops     []int // of the violation
	told    []int // those of them that the story tells, so that it can point at them
	origins map[place]origin
	initial history.Value
	reading checkers.Options
	texts   bool // values are texts that grow
	bank    bool // lists are balances, even if the history has no transfer
	ruled   bool // the key is a structure, so reads and acquires are not those of a register or a mutex
}

// newClauses finds the writers of the values that ops write or read. It searches the whole history, or only ops if
// they are self-contained, so that a value repeated elsewhere still has one writer.
func newClauses(run *rundir.Run, ops []int, whole bool) *clauses {
	h := run.History
	c := &clauses{h: h, ops: ops, origins: map[place]origin{}, initial: history.Nil, reading: run.Reading}
	c.bank = run.Reading.Model == checkers.ModelBank ||
		run.Verdicts != nil && checkers.ResultOf(run.Verdicts.Results, checkers.Conserved).Verdict == checkers.Broken
	c.ruled = slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == history.Raise })
	if run.Reading.Initial != nil {
		c.initial = *run.Reading.Initial
	}
	for _, i := range ops {
		o := &h.Ops[i]
		if v, ok := saw(o); ok {
			c.origins[place{o.Key, v}] = nil
		}
		if v, ok := optext.Writes(o); ok {
			c.origins[place{o.Key, v}] = nil
		}
		c.texts = c.texts || o.F == history.Append
	}
	add := func(o *history.Op) {
		v, ok := optext.Writes(o)
		if !ok {
			return
		}
		p := place{o.Key, v}
		switch was, wanted := c.origins[p]; {
		case !wanted, o.Outcome == history.Fail && len(was) > 0:
		case len(was) > 0 && was[0].Outcome == history.Fail:
			c.origins[p] = origin{o}
		default:
			c.origins[p] = append(was, o)
		}
	}
	if whole {
		for _, i := range ops {
			add(&h.Ops[i])
		}
		return c
	}
	for i := range h.Ops {
		add(&h.Ops[i])
	}
	return c
}

// saw returns the value that a read or an update observed.
func saw(o *history.Op) (history.Value, bool) {
	if o.F == history.CAS && o.Outcome == history.OK {
		return o.Arg, true
	}
	return o.Saw()
}

// clause says what is wrong with an operation, "" if that is not plain.
func (c *clauses) clause(o *history.Op) string {
	switch {
	case c.ruled, o.F.Removes(), o.F == history.Send, o.F == history.Poll, o.F == history.Generate:
		return c.structure(o)
	case o.Outcome == history.OK && (o.F == history.Acquire || o.F == history.Release):
		return c.lock(o)
	case o.Outcome == history.OK && o.F == history.ReadAll:
		return c.all(o)
	case o.Outcome == history.OK && o.F == history.Transact:
		return c.txn(o)
	case o.Outcome == history.OK && o.F == history.Read && c.texts:
		return c.text(o)
	case o.Outcome == history.OK && o.F == history.Read && c.counts(o.Key):
		return c.count(o)
	}
	v, ok := saw(o)
	if !ok {
		return ""
	}
	if c.reading.RefusedWrongly(o) {
		return ", which is the value that it expected"
	}
	from := c.origins[place{o.Key, v}]
	it := "it"
	if o.F == history.CAS {
		it = optext.Value(c.h, v)
	}
	if v != c.initial {
		switch {
		case len(from) == 1 && from[0] == o:
			return ", although no other operation had written " + it
		case len(from) == 0 && o.F == history.CAS:
			return ", although no operation had written " + it
		case len(from) == 0 && v != history.Nil:
			return ", which no operation had written"
		case len(from) > 0 && from[0].Outcome == history.Fail:
			return c.failed(o, from[0], it)
		case len(from) > 0 && from.after(o.Return):
			first := slices.MinFunc(from, func(a, b *history.Op) int { return cmp.Compare(a.Call, b.Call) })
			return fmt.Sprintf(", %s before any write of %s began", elapsed(c.h, first.Call-o.Return), it)
		}
	}
	acked := c.latest(o, func(p *history.Op) bool {
		w, ok := optext.Writes(p)
		return ok && p.Outcome == history.OK && w != v && from.before(p.Call)
	})
	if acked != nil && acked.FoundAbsent() {
		return fmt.Sprintf(", although a delete had found it absent %s earlier", elapsed(c.h, o.Call-acked.Return))
	}
	if acked != nil && acked.Return == o.Call {
		if w, _ := optext.Writes(acked); acked.F != history.Delete {
			return fmt.Sprintf(", although it had just written %s", optext.Value(c.h, w))
		}
		return ", although it had just deleted it"
	}
	if acked != nil {
		ago := elapsed(c.h, o.Call-acked.Return)
		if acked.F == history.Delete {
			return fmt.Sprintf(", although it had been deleted %s earlier", ago)
		}
		w, _ := optext.Writes(acked)
		return fmt.Sprintf(", although %s had been acknowledged %s earlier", optext.Value(c.h, w), ago)
	}
	seen := c.latest(o, func(p *history.Op) bool {
		w, ok := p.Saw()
		return ok && w != v && w != history.Nil
	})
	if seen == nil || len(from) > 1 || len(from) == 1 && (v == c.initial || from[0].Call > seen.Return) {
		return "" // it may have been written since
	}
	w, _ := seen.Saw()
	if seen.Return == o.Call {
		return ", just after it had read " + optext.Value(c.h, w)
	}
	return fmt.Sprintf(", %s after %s had read %s", elapsed(c.h, o.Call-seen.Return), who(seen, o), optext.Value(c.h, w))
}

// failed describes a read of a value whose only write failed.
func (c *clauses) failed(o, writer *history.Op, it string) string {
	switch {
	case writer.Call > o.Return:
		return fmt.Sprintf(", which no operation had written: an attempt %s later failed", elapsed(c.h, writer.Call-o.Return))
	case writer.Return >= o.Call:
		return fmt.Sprintf(", although writing %s failed", it)
	}
	return fmt.Sprintf(", although writing %s had failed", it)
}

// counts reports whether a key is a counter.
func (c *clauses) counts(key int32) bool {
	return slices.ContainsFunc(c.ops, func(j int) bool { return c.h.Ops[j].Key == key && c.h.Ops[j].F == history.Add })
}

// count describes a counter read that contradicts the increments.
func (c *clauses) count(o *history.Op) string {
	initial := c.reading.CountsFrom()
	least, most := initial, initial
	for i := range c.h.Ops {
		p := &c.h.Ops[i]
		if p.F != history.Add || p.Key != o.Key || p.Outcome == history.Fail || p.Call > o.Return {
			continue
		}
		certain := p.End() < o.Call
		if certain || p.Arg < 0 {
			least += p.Arg
		}
		if certain || p.Arg > 0 {
			most += p.Arg
		}
	}
	seen := o.Out
	if seen == history.Nil {
		seen = initial
	}
	terms := "the additions"
	if initial != 0 {
		terms = "the initial value and the additions"
	}
	switch {
	case least <= seen && seen <= most:
		return ""
	case least == most:
		return fmt.Sprintf(", but %s sum to %s", terms, least)
	}
	return fmt.Sprintf(", but %s sum to between %s and %s", terms, least, most)
}

// list returns the elements that a read of a collection observed.
func (c *clauses) list(o *history.Op) history.List {
	if o.Out >= 0 && int64(o.Out) < int64(len(c.h.Lists)) {
		return c.h.Lists[o.Out]
	}
	return nil
}

// balances describes a bank read with the wrong total.
func (c *clauses) balances(o *history.Op, list history.List) string {
	sum := func(l history.List) (n history.Value) {
		for _, v := range l {
			n += v
		}
		return n
	}
	hasTotal := func(l history.List) bool {
		return len(l) > 0 && !slices.Contains(l, history.Nil) && !slices.Contains(l, history.Garbage)
	}
	other := c.latest(o, func(p *history.Op) bool {
		return p.F == history.ReadAll && p.Outcome == history.OK && hasTotal(c.list(p)) && sum(c.list(p)) != sum(list)
	})
	if other == nil || !hasTotal(list) {
		return ""
	}
	return fmt.Sprintf(", a total of %s, but %s had seen %s", sum(list), who(other, o), sum(c.list(other)))
}

// latest returns the operation on the same key that ended last before o began, of
// those that match.
func (c *clauses) latest(o *history.Op, match func(*history.Op) bool) *history.Op {
	var last *history.Op
	for _, j := range c.told {
		p := &c.h.Ops[j]
		if p.Key == o.Key && c.precedes(j, o) && match(p) && (last == nil || last.Return < p.Return) {
			last = p
		}
	}
	return last
}

// precedes reports whether operation j ended before o began, by the clock or by program order.
func (c *clauses) precedes(j int, o *history.Op) bool {
	p := &c.h.Ops[j]
	if p.End() != o.Call || p.Process != o.Process {
		return p.End() < o.Call
	}
	return slices.ContainsFunc(c.ops, func(i int) bool { return i > j && &c.h.Ops[i] == o })
}

func who(p, o *history.Op) string {
	if p.Process == o.Process {
		return "it"
	}
	return fmt.Sprintf("client %d", p.Process)
}

// lock describes a mutex that was acquired or released twice.
func (c *clauses) lock(o *history.Op) string {
	before := c.latest(o, func(p *history.Op) bool { return p.F == o.F && p.Outcome == history.OK })
	if before == nil {
		return ""
	}
	between := slices.ContainsFunc(c.ops, func(j int) bool {
		p := &c.h.Ops[j]
		return p.Key == o.Key && p.F != o.F && p.Outcome != history.Fail && p.End() >= before.Call && p.Call <= o.Return
	})
	if between {
		return ""
	}
	ago, undone := elapsed(c.h, o.Call-before.Return), "released it since"
	if o.F == history.Release {
		undone = "acquired it since"
	}
	return fmt.Sprintf(", although %s had done so %s earlier and no client had %s", who(before, o), ago, undone)
}

// text describes a read that lacks an earlier append.
func (c *clauses) text(o *history.Op) string {
	replaced := slices.ContainsFunc(c.ops, func(j int) bool {
		p := &c.h.Ops[j]
		return p.Key == o.Key && (p.F == history.Write || p.F == history.Delete)
	})
	if replaced {
		return ""
	}
	missing := c.latest(o, func(p *history.Op) bool {
		return p.F == history.Append && p.Outcome == history.OK && !strings.Contains(optext.Text(c.h, o.Out), optext.Text(c.h, p.Arg))
	})
	if missing == nil {
		return ""
	}
	return fmt.Sprintf(", although %s had been appended %s earlier",
		optext.Value(c.h, missing.Arg), elapsed(c.h, o.Call-missing.Return))
}

// txn describes a transaction that read a value which was never written.
func (c *clauses) txn(o *history.Op) string {
	txn := func(v history.Value) history.Txn {
		if v < 0 || int64(v) >= int64(len(c.h.Txns)) {
			return nil
		}
		return c.h.Txns[v]
	}
	for _, m := range txn(o.Out) {
		if m.F != history.Read || m.Value == c.initial || m.Value == history.Nil {
			continue
		}
		wrote := func(w history.Mop) bool { return w.F == history.Write && w.Key == m.Key && w.Value == m.Value }
		known := slices.ContainsFunc(c.h.Ops, func(p history.Op) bool {
			v, ok := optext.Writes(&p)
			return ok && p.Key == m.Key && v == m.Value || p.F == history.Transact && slices.ContainsFunc(txn(p.Arg), wrote)
		})
		if !known {
			return fmt.Sprintf(", although no operation had written %s to %s", optext.Value(c.h, m.Value), textfmt.Clip(c.h.KeyName(m.Key), 20))
		}
	}
	return ""
}

// all describes a read of a collection that lacks an earlier element, or has one that was removed or never added.
func (c *clauses) all(o *history.Op) string {
	list := c.list(o)
	transfers := func(p history.Op) bool { return p.F == history.Transfer && p.Key == o.Key }
	if c.bank || slices.ContainsFunc(c.h.Ops, transfers) {
		return c.balances(o, list)
	}

	// The counterexample may omit the additions of the elements that the read rightly has.
	added := map[history.Value]bool{}
	for i := range c.h.Ops {
		p := &c.h.Ops[i]
		if p.Key != o.Key || (p.Outcome == history.Fail && !slices.Contains(c.ops, i)) {
			continue
		}
		if w, wrote := optext.Writes(p); wrote {
			added[w] = true
		} else if p.F == history.Add {
			added[p.Arg] = true
		}
	}
	for _, v := range list {
		if !added[v] {
			return fmt.Sprintf(", although no operation had added %s", optext.Value(c.h, v))
		}
	}
	removed := c.latest(o, func(p *history.Op) bool {
		return p.F == history.Remove && p.Outcome == history.OK && slices.Contains(list, p.Arg) && !c.mayBeUndone(p, o)
	})
	if removed != nil {
		fate := "removed"
		if removed.FoundAbsent() {
			fate = "found absent"
		}
		return fmt.Sprintf(", although %s had been %s %s earlier",
			optext.Value(c.h, removed.Arg), fate, elapsed(c.h, o.Call-removed.Return))
	}

	missing := c.latest(o, func(p *history.Op) bool {
		return p.F == history.Add && p.Outcome == history.OK && !slices.Contains(list, p.Arg) && !c.mayBeUndone(p, o)
	})
	if missing == nil {
		return ""
	}
	return fmt.Sprintf(", although %s had been added %s earlier",
		optext.Value(c.h, missing.Arg), elapsed(c.h, o.Call-missing.Return))
}

// explain describes the cycle, if all its operations are among the steps.
func (t *Telling) explain(h *history.History) {
	number := map[int]int{checkers.Initially: 0}
	for _, s := range t.Steps {
		number[s.Op] = s.Number
	}
	for _, o := range t.Circle {
		_, before := number[o.Before]
		_, after := number[o.After]
		_, writer := number[o.Writer]
		_, reader := number[o.Reader]
		inferred := o.Why == checkers.Replaced || o.Why == checkers.Hidden
		if !before || !after || inferred && !(writer && reader) {
			t.Circle, t.Because = nil, nil
			return
		}
		t.Because = append(t.Because, because(h, &o, number))
	}
}

// because says why one operation comes before another.
func because(h *history.History, o *checkers.Precedence, number map[int]int) string {
	name := func(op int) string {
		if op == checkers.Initially {
			return "the start"
		}
		return StepName(number[op])
	}
	seen := func() string {
		if o.Writer == checkers.Initially {
			return "the initial value" + ofKey(h, o.Reader, number)
		}
		return "what " + name(o.Writer) + " wrote"
	}
	switch o.Why {
	case checkers.EndedBefore:
		if o.Before == checkers.Initially {
			return fmt.Sprintf("the start is before %s", name(o.After))
		}
		if h.Ops[o.After].Call == h.Ops[o.Before].Return {
			return fmt.Sprintf("client %d completed %s before it began %s", h.Ops[o.After].Process, name(o.Before), name(o.After))
		}
		gap := elapsed(h, h.Ops[o.After].Call-h.Ops[o.Before].Return)
		return fmt.Sprintf("%s had ended %s before %s began", name(o.Before), gap, name(o.After))
	case checkers.ReadsFrom:
		if o.Before == o.After {
			return fmt.Sprintf("%s saw a value that only it wrote", name(o.After))
		}
		return fmt.Sprintf("%s saw what %s wrote, so %[2]s is before %[1]s", name(o.After), name(o.Before))
	case checkers.Replaced:
		after := ""
		if by := seenBefore(h, o, number); by > 0 {
			after = " after " + StepName(by) + " had seen it"
		}
		return fmt.Sprintf("%s saw %s, which %s replaced%s, so %[1]s is before %[3]s", name(o.Before), seen(), name(o.After), after)
	}
	return fmt.Sprintf("%s, which comes after %s, saw %s, so %[2]s is before %s", name(o.Reader), name(o.Before), seen(), name(o.After))
}

// ofKey names the key of an operation if the numbered operations are on several.
func ofKey(h *history.History, op int, number map[int]int) string {
	o := &h.Ops[op]
	for i := range number {
		if i != checkers.Initially && o.F != history.Transact && h.Ops[i].Key != o.Key {
			return " of key " + textfmt.Printable(textfmt.Clip(h.KeyName(o.Key), 20))
		}
	}
	return ""
}

// seenBefore returns the number of a step that observed a value before its replacement began, or 0 if the write
// itself shows that order.
func seenBefore(h *history.History, o *checkers.Precedence, number map[int]int) int {
	if o.Writer == checkers.Initially || h.Ops[o.Writer].End() < h.Ops[o.After].Call {
		return 0
	}
	w := &h.Ops[o.Writer]
	value, _ := optext.Writes(w)
	first := 0
	for i, n := range number {
		if i == checkers.Initially {
			continue
		}
		p := &h.Ops[i]
		if v, ok := saw(p); ok && v == value && p.Key == w.Key && p.End() < h.Ops[o.After].Call && (first == 0 || n < first) {
			first = n
		}
	}
	return first
}
