package linear

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// prefixSum is a sum of additions up to a time.
type prefixSum struct {
	at  int64
	sum history.Value
}

// Sums are the running sums of a counter's additions: upward ones and downward
// ones, each by when they were called and by when they were acknowledged.
type Sums struct {
	upCalled, upDone, downCalled, downDone []prefixSum
	strides                                strides
}

// SumsOf returns the running sums of a counter, or why the key is none.
func SumsOf(h *history.History, k view.KeyView) (s Sums, why string) {
	s.upCalled, s.upDone = make([]prefixSum, 0, k.Len()), make([]prefixSum, 0, k.Len())
	for i := range k.Len() {
		o := k.At(i)
		switch {
		case o.F == history.Read || o.Outcome == history.Fail && o.F == history.Add:
			continue
		case o.F != history.Add:
			return s, fmt.Sprintf("operation %d is a %s, but this claim applies only to additions and reads of counters", k.Index(i), o.F)
		}
		s.add(o, o.Arg)
	}
	s.run()
	return s, ""
}

// add takes in an operation that adds v.
func (s *Sums) add(o *history.Op, v history.Value) {
	s.strides.add(o, v)
	called, done := &s.upCalled, &s.upDone
	if v < 0 {
		called, done = &s.downCalled, &s.downDone
	}
	*called = append(*called, prefixSum{o.Call, v})
	if o.Outcome == history.OK {
		*done = append(*done, prefixSum{o.Return, v})
	}
}

// run makes running sums of what was added.
func (s *Sums) run() {
	for _, l := range [][]prefixSum{s.upCalled, s.upDone, s.downCalled, s.downDone} {
		slices.SortStableFunc(l, func(a, b prefixSum) int { return cmp.Compare(a.at, b.at) })
		for i := 1; i < len(l); i++ {
			l[i].sum += l[i-1].sum
		}
	}
	s.strides.run()
}

// Bounds returns the least and the most that a read can see.
func (s *Sums) Bounds(read *history.Op) (low, high history.Value) {
	low = before(s.upDone, read.Call) + until(s.downCalled, read.Return)
	high = until(s.upCalled, read.Return) + before(s.downDone, read.Call)
	return low, high
}

// before sums up what happened strictly before t; until includes t.
func before(l []prefixSum, t int64) history.Value {
	if n := sort.Search(len(l), func(i int) bool { return l[i].at >= t }); n > 0 {
		return l[n-1].sum
	}
	return 0
}

func until(l []prefixSum, t int64) history.Value { return before(l, t+1) }
