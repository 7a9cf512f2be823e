package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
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

// expectAll requires the argument of each of some operations to be among the values found.
func (l *keyLoss) expectAll(ops []int, found history.List) {
	if !l.expect(len(ops)) {
		return
	}
	set := setOf(found)
	for _, op := range ops {
		if !set[l.h.Ops[op].Arg] {
			l.miss(op, l.end.absent)
		}
	}
}

// collection: an addition to a set or list is lost if no state has its element.
func (d *durability) collection(k view.KeyView, l *keyLoss) {
	l.expectAll(opsOf(k, history.OK, history.Add), l.end.values())
}

// log: a record is lost if no poll of the whole log has it.
func (d *durability) log(k view.KeyView, l *keyLoss) {
	var found history.List
	for _, r := range l.end.states {
		records := history.Records(r.Values)
		for n := range records.Len() {
			_, value := records.At(n)
			found = append(found, value)
		}
	}
	l.expectAll(opsOf(k, history.OK, history.Send), found)
}

// container: an element is lost if it was neither removed nor drained at the end. Each removal
// of unknown outcome may have taken one.
func (d *durability) container(k view.KeyView, l *keyLoss) {
	inserts := opsOf(k, history.OK, history.Enqueue, history.Push)
	if !l.expect(len(inserts)) {
		return
	}
	removed := make(map[history.Value]int)
	for _, op := range opsOf(k, history.OK, history.Dequeue, history.Pop) {
		removed[d.h.Ops[op].Out]++
	}
	for _, v := range l.end.values() {
		removed[v]++
	}
	unknown := removed[history.Other] + len(opsOf(k, history.Info, history.Dequeue, history.Pop))
	missing := slices.DeleteFunc(inserts, func(op int) bool {
		removed[d.h.Ops[op].Arg]--
		return removed[d.h.Ops[op].Arg] >= 0
	})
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
	if delete(again, history.Other); len(again) == 0 {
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
	acquired, released := opsOf(k, history.OK, history.Acquire), len(opsOf(k, history.OK, history.Release))
	if !l.expect(len(acquired) + released) {
		return
	}
	permits, probes := max(d.opts.Permits, 1), l.end.values()
	leastHeld := max(len(acquired)-released-len(opsOf(k, history.Info, history.Release)), 0)
	mostHeld := len(acquired) - released + len(opsOf(k, history.Info, history.Acquire))
	granted := len(slices.DeleteFunc(slices.Clone(probes), func(v history.Value) bool { return v == history.Other }))
	switch {
	case leastHeld > 0 && leastHeld+granted > permits:
		l.end.conclusive = true
		l.missSome(min(leastHeld+granted-permits, leastHeld), acquired, "acquisition",
			fmt.Sprintf("%d of %s were still held, and at the end %d more were granted", leastHeld, textfmt.Plural(permits, "permit"), granted))
	case mostHeld+len(probes) < permits:
		l.unseen = l.acknowledged
	}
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

// counter: additions are lost if every state is outside what the acknowledged ones allow,
// together with any of unknown outcome. Nodes that differ may each have a part of them.
func (d *durability) counter(k view.KeyView, l *keyLoss) {
	ops := opsOf(k, history.OK, history.Add)
	if !l.expect(len(ops)) {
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
	fewest, found := len(ops), history.Nil
	for _, r := range l.end.states {
		n, missing := valueOf(r), 0
		switch {
		case n == history.Nil:
			n = d.opts.CountsFrom()
		case n == history.Garbage:
			found = n
			continue
		}
		if n < low && up > 0 {
			missing = int((low - n + up - 1) / up)
		} else if n > high && down > 0 {
			missing = int((n - high + down - 1) / down)
		}
		if missing <= fewest || found == history.Nil {
			fewest, found = min(missing, fewest), n
		}
	}
	if fewest > 0 {
		l.end.conclusive = l.end.conclusive && (d.fresh || !l.end.differ)
		l.missSome(fewest, ops, "addition", fmt.Sprintf("the final value of the counter is %s, but must be between %s and %s", found, low, high))
	}
}

// bank: transfers are lost if no state has the balances that the acknowledged ones leave, together
// with some of unknown outcome.
func (d *durability) bank(k view.KeyView, l *keyLoss) {
	done, open := opsOf(k, history.OK, history.Transfer), opsOf(k, history.Info, history.Transfer)
	if d.opts.LostUpdates && len(done)+len(open) > 1 || !l.expect(len(done)) {
		return
	}
	want := slices.Clone(d.opts.Balances)
	for _, op := range slices.Concat(done, open) {
		if from, to := d.h.Ops[op].Accounts(); from < 0 || max(from, to) >= len(want) {
			l.unfit = "the initial balances of the accounts are not known"
			return
		}
	}
	for _, op := range done {
		transfer(want, &d.h.Ops[op], 1)
	}
	for _, r := range l.end.states {
		found := r.Values
		if !r.Present {
			found = d.opts.Balances
		}
		if d.reaches(want, open, found) {
			return
		}
	}
	l.end.conclusive = l.end.conclusive && (d.fresh || !l.end.differ)
	why := fmt.Sprintf("the final balances are %s, but the acknowledged transfers produce %s", d.h.ListText(l.end.states[0].Values, history.Value.String), d.h.ListText(want, history.Value.String))
	if len(open) > 0 {
		why += fmt.Sprintf("; %s of unknown outcome cannot explain that", textfmt.Plural(len(open), "transfer"))
	}
	l.missSome(1, done, "transfer", why)
}

// transfer applies a transfer to balances, or with the sign -1 takes it back.
func transfer(balances history.List, o *history.Op, sign history.Value) {
	from, to := o.Accounts()
	balances[from] -= sign * o.Arg2
	balances[to] += sign * o.Arg2
}

// mostOpenTransfers is how many transfers of unknown outcome are tried in every combination.
const mostOpenTransfers = 16

// reaches reports whether some of the open transfers lead from the balances to those found. Of
// too many to try, it only checks that each account is within their reach.
func (d *durability) reaches(balances history.List, open []int, found history.List) bool {
	if len(found) != len(balances) {
		return false
	}
	// Older versions stored the balances in ascending order.
	sorted := slices.IsSorted(found)
	if len(open) > mostOpenTransfers {
		low, high := slices.Clone(balances), slices.Clone(balances)
		for _, op := range open {
			from, to := d.h.Ops[op].Accounts()
			low[from], high[to] = low[from]-d.h.Ops[op].Arg2, high[to]+d.h.Ops[op].Arg2
		}
		for i, v := range found {
			if !sorted && (v < low[i] || v > high[i]) {
				return false
			}
		}
		return true
	}
	if len(open) == 0 {
		return slices.Equal(balances, found) || sorted && slices.Equal(slices.Sorted(slices.Values(balances)), found)
	}
	if d.reaches(balances, open[1:], found) {
		return true
	}
	transfer(balances, &d.h.Ops[open[0]], 1)
	defer transfer(balances, &d.h.Ops[open[0]], -1)
	return d.reaches(balances, open[1:], found)
}
