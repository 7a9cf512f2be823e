package eventual

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CheckSessions checks read-your-writes or monotonic-reads on counters. The operations of a process must not overlap.
//
// A session knows that a counter has moved some distance from its initial value: by the sum of its own acknowledged
// additions, or as far as one of its reads showed. A later read may fall short of that distance only by additions of
// the opposite sign. Those can also hide a violation, so a read is evidence that the claim holds only if none had been
// invoked. While a counter has few additions, a read must also be a sum that includes those of its session. The check
// takes O(n log n).
func CheckSessions(h *history.History, claim verdict.Claim, opts verdict.Options) verdict.Result {
	if err := Suits(h, opts); err != nil {
		return view.Unsuitable(claim, err.Error())
	}

	res := verdict.Result{Claim: claim, Key: -1}
	for _, k := range view.ByKey(h.Ops) {
		c := &counter{h: h, opts: opts, key: k.Key}
		if !c.collect(k) {
			return view.Unsuitable(claim, "the sum of the additions to "+view.KeyText(h, k.Key)+" overflows")
		}
		c.checkSessions(k, &res)
	}

	if res.Checked > 0 {
		res.Rate = verdict.RateOf(res.Violations, res.Checked, "read")
	}
	switch {
	case res.Violations > 0:
		res.Verdict = verdict.Broken
		res.Reason = fmt.Sprintf("%s, first on %s: %s", res.Rate, view.KeyText(h, res.Key), res.Reason)
	case res.Checked == 0:
		res.Code = code.NoEvidence
		res.Reason = "no session read a counter that it knew to have changed, and whose additions all had the same sign"
	default:
		res.Verdict = verdict.Held
		res.Reason = textfmt.Plural(res.Checked, "read") + ", none behind what its session knew of the counter"
	}
	return res
}

// The directions in which a counter moves. They index arrays.
const (
	up = iota
	down
)

// distances splits a change of a counter by direction. One of the two is 0.
func distances(delta int64) [2]int64 { return [2]int64{up: max(delta, 0), down: max(-delta, 0)} }

// knowledge is how far a session knows a counter to have moved in one direction.
type knowledge struct {
	distance int64
	ops      []int // the operations that show it
	// included is the distance of the additions in the opposite direction that are already part of the distance.
	included int64
}

// session is what one process has done with a counter.
type session struct {
	added    [2]int64 // by direction: the distance of its acknowledged additions
	adds     []int
	farthest [2]knowledge // by direction: of its reads
}

func (s *session) knows(claim verdict.Claim, direction int) knowledge {
	if claim == verdict.MonotonicReads {
		return s.farthest[direction]
	}
	opposite := s.added[1-direction]
	return knowledge{distance: s.added[direction] - opposite, ops: s.adds, included: opposite}
}

func (c *counter) checkSessions(k view.KeyView, res *verdict.Result) {
	// invoked[n] has the distances of the first n additions.
	invoked := make([][2]int64, len(c.adds)+1)
	for i, add := range c.adds {
		step := distances(add.delta)
		invoked[i+1] = [2]int64{invoked[i][up] + step[up], invoked[i][down] + step[down]}
	}

	sessions := make(map[int32]*session)
	for i := range k.Len() {
		o, op := k.At(i), k.Index(i)
		s := sessions[o.Process]
		if s == nil {
			s = new(session)
			sessions[o.Process] = s
		}

		if o.F == history.Add && o.Outcome == history.OK {
			delta, _ := number(c.h, o.Arg)
			for direction, step := range distances(delta) {
				s.added[direction] += step
			}
			s.adds = append(s.adds, op)
		}

		change, saw := c.changeSeenBy(o)
		if !saw {
			continue
		}

		n := sort.Search(len(c.adds), func(a int) bool { return c.h.Ops[c.adds[a].op].Call > o.Return })
		violations := res.Violations
		c.checkRead(op, change, s, invoked[n], res)
		if res.Claim == verdict.ReadYourWrites && res.Violations == violations {
			c.checkOwnSum(op, change, s, c.adds[:n], res)
		}

		for direction, distance := range distances(change) {
			if distance > s.farthest[direction].distance {
				s.farthest[direction] = knowledge{distance: distance, ops: []int{op}}
			}
		}
	}
}

// changeSeenBy returns the difference between the result of a read and the initial value. A result that no additions
// could reach is left to other claims.
func (c *counter) changeSeenBy(o *history.Op) (int64, bool) {
	if o.F != history.Read || o.Outcome != history.OK {
		return 0, false
	}
	if o.Out == history.Nil {
		return 0, c.opts.NilRead != verdict.NilAny
	}

	n, isNumber := number(c.h, o.Out)
	return n - c.initial(), isNumber && -maxTotal <= n && n <= maxTotal
}

// checkRead compares a read with what its session knew. invoked has the distances of the additions that it may include.
func (c *counter) checkRead(read int, change int64, s *session, invoked [2]int64, res *verdict.Result) {
	evidence := false
	for direction, moved := range [2]int64{up: change, down: -change} {
		known, opposite := s.knows(res.Claim, direction), invoked[1-direction]
		if known.distance <= 0 {
			continue
		}
		if moved >= known.distance-(opposite-known.included) {
			evidence = evidence || opposite == 0
			continue
		}

		evidence = true
		res.Violations++
		if res.Violations == 1 {
			c.describeRegression(read, direction, known, res)
		}
		break
	}

	if evidence {
		res.Checked++
	}
}

// mostSummed bounds the additions whose sums are searched. With more, nearly every value is a sum.
const mostSummed = 24

// checkOwnSum finds a read that is far enough, but that only a sum without the session's additions can explain.
func (c *counter) checkOwnSum(read int, change int64, s *session, invoked []addition, res *verdict.Result) {
	if len(s.adds) == 0 || len(invoked) > mostSummed {
		return
	}

	var all, others []int64
	proof := []int{read}
	for _, add := range invoked {
		if add.op > read && c.h.Ops[add.op].Process == c.h.Ops[read].Process { // It began as the read returned.
			continue
		}

		all = append(all, add.delta)
		proof = append(proof, add.op)
		if !slices.Contains(s.adds, add.op) {
			others = append(others, add.delta)
		}
	}
	own := s.added[up] - s.added[down]
	if Reachable(own, change, others) != Impossible || Reachable(0, change, all) != Possible {
		return
	}

	res.Violations++
	res.Checked = max(res.Checked, res.Violations)
	if res.Violations == 1 {
		res.Code = code.MissedOwnWrite
		res.Key = c.key
		res.Ops = view.Sorted(proof...)
		res.Rule = "no sum that includes the additions of its session has that value"
		res.Reason = view.Describe(c.h, read) + ", although " + res.Rule
	}
}

// describeRegression makes a read the counterexample of a result. It includes the additions that could have excused it.
func (c *counter) describeRegression(read, direction int, known knowledge, res *verdict.Result) {
	var opposing []int
	for _, add := range c.adds {
		if distances(add.delta)[1-direction] > 0 && c.h.Ops[add.op].Call <= c.h.Ops[read].Return {
			opposing = append(opposing, add.op)
		}
	}

	if res.Claim == verdict.MonotonicReads {
		res.Code = code.NonMonotonicRead
		res.Rule = "its session had seen " + c.h.ValueText(c.h.Ops[known.ops[0]].Out)
	} else {
		res.Code = code.MissedOwnWrite
		res.Rule = fmt.Sprintf("its session had added %d", [2]int64{up: known.distance, down: -known.distance}[direction])
	}
	if len(opposing) > 0 {
		res.Rule += ", and the additions of the opposite sign are too small to explain that"
	}

	res.Key = c.key
	res.Ops = view.Sorted(append(append(opposing, known.ops...), read)...)
	res.Reason = view.Describe(c.h, read) + ", although " + res.Rule
	res.Rule = "a counter does not fall behind what a session knows, but " + res.Rule
}
