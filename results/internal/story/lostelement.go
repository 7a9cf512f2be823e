package story

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// lostInsertion returns the first operation of a counterexample whose element is missing from a later read, drain or
// poll of it, or -1. A long counterexample has many other elements, and a read shows only its first few.
func (c *clauses) lostInsertion(r *checkers.Result) int {
	// The other violations of a set with removes are about one element, which may also have returned.
	if r.Claim != checkers.Linearizable && c.h.HasRemoves() {
		if at := slices.IndexFunc(c.ops, func(i int) bool { return c.h.Ops[i].F == history.Add }); at >= 0 {
			return c.ops[at]
		}
	}

	if r.Claim != checkers.NoLostElements && r.Claim != checkers.Linearizable {
		return -1
	}
	for _, last := range slices.Backward(c.ops) {
		if !c.listsElements(&c.h.Ops[last]) {
			continue
		}
		if at := slices.IndexFunc(c.ops, func(i int) bool { return c.misses(last, i) }); at >= 0 {
			return c.ops[at]
		}
		break
	}
	return -1
}

func (c *clauses) listsElements(o *history.Op) bool {
	return o.FoundEmpty() || (o.Outcome == history.OK && (o.F == history.ReadAll || o.F == history.Poll))
}

// misses reports whether an operation lacks the element that an earlier one inserted.
func (c *clauses) misses(reader, insertion int) bool {
	o, insert := &c.h.Ops[reader], &c.h.Ops[insertion]
	if !c.listsElements(o) || insert.Key != o.Key || insert.Outcome == history.Fail || insert.Call > o.Call {
		return false
	}

	switch o.F {
	case history.ReadAll:
		return insert.F == history.Add && !slices.Contains(c.list(o), insert.Arg)
	case history.Poll:
		return insert.F == history.Send && c.lacks(o, insert)
	}
	returnsIt := func(i int) bool {
		p := &c.h.Ops[i]
		return p.F.Removes() && p.Outcome == history.OK && p.Out == insert.Arg
	}
	return insert.F.Inserts() && !slices.ContainsFunc(c.ops, returnsIt)
}

// mayBeUndone reports whether the counterexample has an opposite update that may lie between an add or a remove, and a read.
func (c *clauses) mayBeUndone(update, read *history.Op) bool {
	return slices.ContainsFunc(c.ops, func(i int) bool {
		p := &c.h.Ops[i]
		opposite := (p.F == history.Add || p.F == history.Remove) && p.F != update.F
		between := p.Outcome != history.Fail && !c.precedes(i, update) && p.Call <= read.Return
		return opposite && between && p.Key == update.Key && p.Arg == update.Arg
	})
}

// presenceOf returns the clause that says whether an operation saw a lost element, or "".
func (c *clauses) presenceOf(insertion, op int) string {
	element, o := c.h.Ops[insertion].Arg, &c.h.Ops[op]
	switch {
	case c.misses(op, insertion) && o.FoundEmpty():
		return ", and no removal had returned " + optext.Value(c.h, element)
	case c.misses(op, insertion):
		return ", without " + optext.Value(c.h, element)
	case o.F == history.ReadAll && o.Outcome == history.OK && slices.Contains(c.list(o), element):
		return ", including " + optext.Value(c.h, element)
	}
	return ""
}
