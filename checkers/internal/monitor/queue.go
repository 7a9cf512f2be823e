package monitor

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A queue gives its oldest element. With distinct values the monitor is exact, in O(n log n).
//
// A complete history is linearizable iff each empty removal has an instant in no core, and no
// y overtakes an x: x.b < y.a and y.d < x.c (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
// linearizability proofs", CONCUR 2013). Both are necessary. To see that they are enough, let
// x have the least b and y the least d. If x.c ≤ y.d, no insertion precedes that of x and no
// removal its removal, so x can go first. If y.a ≤ x.b then y can. Otherwise y overtakes x.
// Repeat with the rest. For an instant t in no core this puts the elements with b < t before
// the others, since y goes before x only if y.b ≤ y.d < x.c. They can all be removed by t, and
// the others inserted from t on, so the queue is empty at t.
//
// An orphan has d = Never and overtakes nothing. It is not overtaken iff its wildcard is
// called by the least y.d with y.a > b, a deadline that grows with b. Earliest deadline first
// meets all deadlines if any assignment does, and it is the assignment that is best for empty
// removals too (multiset.go).
var queue = discipline{insert: history.Enqueue, remove: history.Dequeue, decide: decideQueue}

func decideQueue(c *container) Ruling {
	c.assignInOrder()
	if r := c.placeEmpties(); r.Verdict != verdict.Held {
		return r
	}
	turn := slices.Repeat([]int32{none}, int(c.n))
	x, due := int32(0), c.deadlines
	for k := range c.n {
		for turn[x] != none {
			x++
		}
		for len(due) > 0 && (due[0].of >= c.n || turn[due[0].of] != none) {
			due = due[1:]
		}
		switch {
		case len(due) == 0 || c.elements[x].c <= due[0].at:
			turn[x] = k
		case c.elements[due[0].of].a <= c.elements[x].b:
			turn[due[0].of] = k
		default:
			return c.overtaken(x, due[0].of)
		}
	}
	if c.Witness {
		c.placeInTurn(turn)
	}
	inTurn := func(x, y int32) int { return cmp.Compare(turn[x], turn[y]) }
	return c.held(inTurn, inTurn)
}

func (c *container) overtaken(x, y int32) Ruling {
	var rivals []int32
	if c.elements[x].orphan() {
		rivals = c.orphansBefore(x)
	}
	return c.blocked(y, x, "overtook a value that was enqueued earlier", rivals)
}

// placeInTurn inserts as late and removes as early as the order of the elements allows.
func (c *container) placeInTurn(turn []int32) {
	order := make([]int32, c.n)
	for x, k := range turn {
		order[k] = int32(x)
	}
	in, out := history.Never, int64(view.Beginning)
	for _, x := range slices.Backward(order) {
		in = min(in, c.elements[x].b)
		c.plan[x].in = in
	}
	for _, x := range order {
		out = max(out, c.plan[x].in, c.elements[x].c)
		c.plan[x].out = out
	}
}
