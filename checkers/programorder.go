package checkers

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// comparesIntervals reports whether a claim's checker orders operations by their timestamps alone.
// The checkers of linearizability, of sequential consistency and of isolation levels know program
// order themselves.
func comparesIntervals(d Definition) bool {
	return d.Models != nil && d.Claim != Linearizable && d.Claim != Sequential && !IsLevel(d.Claim) && !d.bracketed
}

// withProgramOrder makes a checker of intervals find the violations that rest on the order of one
// process's operations with equal timestamps; see [view.Ties].
func (o JudgeOptions) withProgramOrder(check Checker) Checker {
	type key struct{ h *history.History }
	type tied struct {
		*view.Ties
		tightened Input
	}
	return func(in Input, b Budget) Result {
		began := time.Now()
		res := check(in, b)
		if res.Verdict == Broken || in.History == nil ||
			res.Verdict == Unknown && (res.RanOut != "" || view.Malformed(in.History) != "") {
			return res
		}
		retimed := func(r view.Retimed) Input {
			other := in.Shared()
			other.History = r.History
			other.Common(view.RetimedKey{History: r.History}, func() any { return r })
			return other
		}
		ties := in.Common(key{in.History}, func() any {
			if t := view.TiesOf(in.History); t != nil && t.SameKey {
				return tied{t, retimed(t.Tightened())}
			}
			return tied{}
		}).(tied)
		if ties.Ties == nil {
			return res
		}
		tight := check(ties.tightened, b)
		switch {
		case tight.Verdict == Held && res.Verdict == Unknown && !ties.Contested && len(tight.Ops) == 0:
			return tight // program order shows that a read came after the last write
		case tight.Verdict == Unknown && res.Verdict == Held && tight.Checked > 0 && len(tight.Ops) == 0:
			return tight
		case tight.Verdict != Broken && (res.Verdict == Held || !passes(res) || !ties.Contested):
			return res
		}
		for relaxed := range ties.Relaxed() {
			if b.Time > 0 && time.Since(began) > b.Time {
				return Result{
					Claim: res.Claim, Key: -1, Code: code.Budget,
					Reason: "the time budget ran out while putting operations with equal timestamps in program order",
				}
			}
			found := check(retimed(relaxed), b)
			if found.Verdict == Broken {
				return linear.ByProgramOrder(linear.Restored(found, relaxed))
			}
			if found.Verdict == Held && res.Verdict == Unknown && passes(res) && len(found.Ops) == 0 {
				res = found // only program order shows that there was something to check
			}
		}
		small := len(in.History.Ops) <= enumeratedOps
		checkOrder := func(order view.Retimed) Result { return check(retimed(order), b) }
		// The evidence may need the order of several processes. A claim about the ending could hold by an invented one.
		if d, _ := Define(res.Claim); small && res.Verdict == Unknown && passes(res) && !d.Ending {
			return inSomeOrder(ties.Ties, res, checkOrder)
		}
		// Each relaxed history has the order of one process per tick, and a violation may need several. There is
		// none if the claim holds in some order of all of them.
		// A missed own write and a lost write rest on the order of the writing process alone, and the checker of
		// consistent-log finds such violations itself.
		lostAtEnd := res.Claim == NoLostWrites && hasEnding(in)
		oneSuffices := res.Claim == ReadYourWrites || res.Claim == ConsistentLog || lostAtEnd
		decided := res.Verdict != Held || oneSuffices || passes(tight) || o.followsFromLinearizability(res.Claim, in, b)
		if !decided && small {
			return inEveryOrder(ties.Ties, res, checkOrder)
		}
		r := rand.New(rand.NewPCG(1, 1))
		for n := 0; !decided && n < shuffledOps; n += len(in.History.Ops) {
			decided = passes(check(retimed(ties.Shuffled(r)), b))
		}
		if !decided {
			res.Verdict, res.Code = Unknown, code.NoEvidence
			res.Reason = "the verdict depends on the order of several clients' operations with equal timestamps; " +
				"in the order of the history, " + tight.Reason
		}
		return res
	}
}

// inSomeOrder returns the result of an order of the ties in which a claim holds, or else unknown.
func inSomeOrder(ties *view.Ties, unknown Result, check func(view.Retimed) Result) Result {
	for order := range ties.Orders() {
		if found := check(order); found.Verdict == Held {
			return linear.Restored(found, order)
		}
	}
	return unknown
}

// inEveryOrder returns a violation if every order of the ties has one, because the execution had one of those orders.
// It returns held if some order passes.
func inEveryOrder(ties *view.Ties, held Result, check func(view.Retimed) Result) (res Result) {
	var ops []int
	for order := range ties.Orders() {
		found := check(order)
		if passes(found) {
			return held
		}
		res = linear.Restored(found, order)
		if res.Verdict != Broken {
			return res
		}
		ops = view.Sorted(append(ops, res.Ops...)...)
	}
	res.Ops = ops
	res.Reason = "every order of the operations with equal timestamps has a violation, such as " + res.Reason
	return res
}

// enumeratedOps is the length up to which all orders of a history's ties are tried. There are at most 2,520.
const enumeratedOps = 12

// shuffledOps is the total size of the random orders that are tried for one history.
const shuffledOps = 20_000

// passes reports whether a check finished without finding a violation.
func passes(r Result) bool {
	return r.Verdict == Held || (r.Code == code.NoEvidence && r.Checked == 0)
}

// followsFromLinearizability reports whether linearizability implies a claim, and holds.
func (o JudgeOptions) followsFromLinearizability(c Claim, in Input, b Budget) bool {
	return implies(Linearizable, c) && LinearizableWith(o.understanding(c))(in, b).Verdict == Held
}
