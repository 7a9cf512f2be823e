package monitor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// What the monitors of queue, stack, priority queue and multiset share.
//
// An element is an insertion, from a to b, with the removal that returned its value, from c
// to d. The insertion comes first, so b is lowered to d and c raised to a. In the open
// interval (b, c), its core, the element is certainly in the container. An empty removal is
// one that found nothing. For complete histories the conditions on cores are those of
// Abdulla et al., "Efficient linearizability monitoring", PLDI 2025, and Lee and Mathur,
// "Efficient decrease-and-conquer linearizability monitoring", OOPSLA 2025.
//
// Unknown outcomes rest on projection: a legal sequence stays legal without an empty removal,
// and without both operations of an element. Hence:
//
//   - An unknown insertion whose value was returned has happened, and b = d. Any other is
//     left out, with whatever took its value.
//   - An unknown removal, a wildcard, is of use only if it took an orphan: an acknowledged
//     insertion whose value nobody returned. An orphan has d = Never, and c is the call of its
//     wildcard, or Never. Wildcards have no end, so an earlier one can stand for a later one.
//
// The history is linearizable iff it is under some assignment of wildcards to orphans. Each
// monitor says how it finds one.

// none is the place of what is not there.
const none int32 = -1

// element is an insertion and its removal, one of which may be none.
type element struct {
	a, b, c, d         int64
	value              history.Value
	insertion, removal int32 // places in the view
}

func (e *element) orphan() bool { return e.removal == none }

// container is a history whose removals are paired with their insertions.
type container struct {
	Input
	// The first n elements are those that were inserted, by b; the others are the empty
	// removals.
	elements  []element
	n         int32
	deadlines []stamp     // the d of the elements that are no orphans, ascending
	wildcards []stamp     // their calls, ascending, with their places in the view
	plan      []placement // by element; nil unless a witness is asked for
}

// discipline is what tells one kind of container from another.
type discipline struct {
	insert, remove history.F
	numbers        bool // values are compared, so they cannot be texts
	decide         func(*container) Ruling
}

func (d discipline) monitor() Monitor { return Monitor{Decide: d.judge, Needs: containerNeeds} }

func (d discipline) judge(in Input) Ruling {
	if d.numbers && len(in.History.Texts) > 0 {
		return undecided("the values are strings")
	}
	p, r := d.pair(in)
	switch {
	case r.Verdict != verdict.Held:
		return r
	case len(p.repeated) > 0:
		return d.bound(p)
	}
	return d.decide(p.container())
}

// placement is when the operations of an element take effect.
type placement struct {
	in, out  int64 // out is Never for one that stays
	wildcard int32 // what removes an orphan
}

func (c *container) place(x int32, in, out int64) {
	if c.plan != nil {
		c.plan[x].in, c.plan[x].out = in, out
	}
}

func (c *container) assign(orphan int32, wildcard stamp) {
	if c.plan != nil {
		c.plan[orphan].wildcard = wildcard.of
	}
}

// held returns the ruling of a history whose elements are all placed. At one instant, first
// go the elements that came earlier; then follow empty removals and elements that come and
// go at once; last come those that stay. The functions order the first and the last group.
func (c *container) held(going, coming func(x, y int32) int) Ruling {
	r := Ruling{Verdict: verdict.Held}
	if c.plan == nil {
		return r
	}
	type event struct {
		stamp
		group, op int32
	}
	events := make([]event, 0, c.Len())
	for i, p := range c.plan {
		x, e := int32(i), c.elements[i]
		if e.orphan() {
			e.removal = p.wildcard
		}
		in, out := event{stamp{p.in, x}, 2, e.insertion}, event{stamp{p.out, x}, 0, e.removal}
		if p.in == p.out || x >= c.n {
			in.group, out.group = 1, 1
		}
		if x < c.n {
			events = append(events, in)
		}
		if p.out != history.Never {
			events = append(events, out)
		}
	}
	within := [...]func(x, y int32) int{going, cmp.Compare[int32], coming}
	slices.SortStableFunc(events, func(p, q event) int {
		if order := cmp.Or(cmp.Compare(p.at, q.at), cmp.Compare(p.group, q.group)); order != 0 {
			return order
		}
		return within[p.group](p.of, q.of)
	})
	r.Order = make([]int, len(events))
	for i, e := range events {
		r.Order[i] = c.Index(int(e.op))
	}
	return r
}

// blocked reports that the removal of v had no instant at which it could take effect. The
// element x is the last that was in its way, for the reason given, and others are the rest
// of the argument.
func (c *container) blocked(v, x int32, reason string, others []int32) Ruling {
	all := append(others, v, x)
	slices.Sort(all)
	var ops []int32
	orphans := 0
	for _, i := range slices.Compact(all) {
		e := &c.elements[i]
		ops = append(ops, e.insertion, e.removal)
		if e.orphan() {
			orphans++
		}
	}
	for _, w := range c.wildcards[:min(orphans, len(c.wildcards))] {
		ops = append(ops, w.of)
	}
	ops = slices.DeleteFunc(ops, func(i int32) bool { return i == none })
	anomaly := code.OutOfOrder
	if v >= c.n {
		anomaly, reason = code.MissedElement, "missed a value that was present for its whole duration"
	}
	fate := "no removal returned that value"
	if e := &c.elements[x]; !e.orphan() {
		fate = "that value remained until " + c.describe(e.removal)
	}
	if n := stampsUpTo(c.wildcards, c.elements[v].d); n > 0 && orphans > 0 {
		fate += fmt.Sprintf("; %s of unknown outcome cannot have removed the %s in time", textfmt.Plural(n, "removal"), textfmt.Plural(orphans, "missing value"))
	}
	return c.broken(anomaly, ops, "%s %s: %s had ended, and %s", c.describe(c.elements[v].removal), reason, c.describe(c.elements[x].insertion), fate)
}
