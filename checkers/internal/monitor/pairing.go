package monitor

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// pairing finds the insertion of each removal.
type pairing struct {
	Input
	elements  []element // one for each insertion that did not fail
	empties   []int32
	wildcards []stamp
	// repeated has the values that were inserted more than once. Their removals are not paired.
	repeated map[history.Value]*copies
}

// pair rules Held if every value that was inserted at most once is returned at most as often,
// and not before.
func (d discipline) pair(in Input) (*pairing, Ruling) {
	insertions, empties := 0, 0
	least, most := history.Value(math.MaxInt64), history.Nil
	for i := range in.Len() {
		switch o := in.At(i); {
		case o.F != d.insert && o.F != d.remove:
			return nil, undecided("%s is not in the model", o.F)
		case o.Outcome == history.Fail:
		case o.Call == view.Beginning, o.Call == history.Never, o.Outcome == history.OK && o.Return == history.Never:
			return nil, undecided("an operation has no timestamp")
		case o.F == d.insert:
			insertions, least, most = insertions+1, min(least, o.Arg), max(most, o.Arg)
		case o.Out == history.Nil:
			empties++
		}
	}
	if least <= history.Garbage {
		return nil, undecided("%s was inserted", least)
	}
	p := &pairing{Input: in, elements: make([]element, 0, insertions+empties), empties: make([]int32, 0, empties), repeated: make(map[history.Value]*copies)}
	table := newValueTable(insertions, least, most, func(x int32) history.Value { return p.elements[x].value })
	p.readInsertions(&table)
	return p, p.readRemovals(&table)
}

func (p *pairing) readInsertions(table *valueTable) {
	for i := range p.Len() {
		if i%prefetchRun == 0 {
			for k := i; k < min(i+prefetchRun, p.Len()); k++ {
				table.prefetch(p.At(k).Arg)
			}
		}
		o := p.At(i)
		if !o.F.Inserts() || o.Outcome == history.Fail {
			continue
		}
		x := int32(len(p.elements))
		p.elements = append(p.elements, element{a: o.Call, b: o.End(), c: history.Never, d: history.Never, value: o.Arg, insertion: int32(i), removal: none})
		first := table.add(o.Arg, x)
		if first == x {
			continue
		}
		same := p.repeated[o.Arg]
		if same == nil {
			same = &copies{insertions: []stamp{{p.elements[first].a, first}}}
			p.repeated[o.Arg] = same
		}
		same.insertions = append(same.insertions, stamp{o.Call, x})
	}
}

func (p *pairing) readRemovals(table *valueTable) Ruling {
	for i := range int32(p.Len()) {
		if i%prefetchRun == 0 {
			for k := int(i); k < min(int(i)+prefetchRun, p.Len()); k++ {
				table.prefetch(p.At(k).Out)
			}
		}
		switch o := p.At(int(i)); {
		case o.F.Inserts() || o.Outcome == history.Fail:
		case o.Outcome == history.Info:
			p.wildcards = append(p.wildcards, stamp{o.Call, i})
		case o.Out == history.Nil:
			p.empties = append(p.empties, i)
		case p.repeated[o.Out] != nil:
			same := p.repeated[o.Out]
			same.removals = append(same.removals, stamp{o.Return, i})
		default:
			x := table.find(o.Out)
			if x == none {
				return p.fromNowhere(i)
			}
			if e := &p.elements[x]; !e.orphan() {
				return p.broken(code.Duplicate, []int32{e.insertion, e.removal, i}, "%s and %s returned a value that was inserted once", p.describe(e.removal), p.describe(i))
			} else if o.Return < e.a {
				return p.broken(code.FutureRead, []int32{e.insertion, i}, "%s had ended before %s began", p.describe(i), p.describe(e.insertion))
			}
			p.join(x, i)
		}
	}
	sortStamps(p.wildcards)
	return Ruling{Verdict: verdict.Held}
}

func (p *pairing) join(x, removal int32) {
	e, o := &p.elements[x], p.At(int(removal))
	e.removal, e.b, e.c, e.d = removal, min(e.b, o.Return), max(e.a, o.Call), o.Return
}

func (p *pairing) fromNowhere(removal int32) Ruling {
	const why = "%s returned a value that was never inserted"
	for i := range int32(p.Len()) {
		if o := p.At(int(i)); o.F.Inserts() && o.Arg == p.At(int(removal)).Out {
			return p.broken(code.FailedWriteRead, []int32{i, removal}, why+": %s was reported as failed", p.describe(removal), p.describe(i))
		}
	}
	return p.broken(code.UnwrittenValue, []int32{removal}, why, p.describe(removal))
}

// container sorts the elements, and uses them up.
func (p *pairing) container() *container {
	all := slices.DeleteFunc(p.elements, func(e element) bool { return e.b == history.Never })
	stamps := make([]stamp, len(all), len(all)+len(p.empties))
	for x := range all {
		stamps[x] = stamp{all[x].b, int32(x)}
	}
	sortStamps(stamps)
	permute(all, stamps)
	c := &container{Input: p.Input, elements: all, n: int32(len(all)), wildcards: p.wildcards, deadlines: stamps[:0]}
	for _, i := range p.empties {
		o := p.At(int(i))
		c.elements = append(c.elements, element{a: view.Beginning, b: view.Beginning, c: o.Call, d: o.Return, value: history.Nil, insertion: none, removal: i})
	}
	// In the order of the history the deadlines are nearly sorted.
	removed := slices.Repeat([]int32{none}, p.Len())
	for x := range c.elements {
		if e := &c.elements[x]; !e.orphan() {
			removed[e.removal] = int32(x)
		}
	}
	for _, x := range removed {
		if x != none {
			c.deadlines = append(c.deadlines, stamp{c.elements[x].d, x})
		}
	}
	sortStamps(c.deadlines)
	if p.Witness {
		c.plan = make([]placement, len(c.elements))
	}
	return c
}

// permute puts elements into the order of their stamps, cycle by cycle, and uses those up.
func permute(all []element, order []stamp) {
	for start := range int32(len(all)) {
		first, x := all[start], start
		for from := order[x].of; from != start; from = order[x].of {
			all[x], order[x].of = all[from], x
			x = from
		}
		all[x], order[x].of = first, x
	}
}
