package linear

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/monitor"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// suggested returns the order that a part has if it holds and its values are unique, in
// O(n log n) beside the lists that were read. Of other parts it is anything, or nil.
func (w *witness) suggested(v view.View, steps []models.Step) []int {
	switch w.m.Builtin() {
	case verdict.ModelRegister, verdict.ModelCASRegister:
		return inOrder(steps, placedByZones(steps, w.opts.Begins()))
	case verdict.ModelSet, verdict.ModelList:
		return inOrder(steps, postponed(steps, w.placedByLevels(steps)))
	}
	mon, ok := monitor.For(w.m.Builtin())
	if !ok {
		return nil
	}
	order := mon.Decide(monitor.Input{History: w.h, View: v, Options: w.opts, Witness: true}).Order
	return slices.DeleteFunc(order, func(op int) bool {
		_, says := stepOf(steps, op)
		return !says
	})
}

// placed is a step with its rank in an order.
type placed struct{ step, rank int }

// inOrder returns the operations by rank, and those of one rank by call.
func inOrder(steps []models.Step, all []placed) []int {
	slices.SortFunc(all, func(a, b placed) int {
		if a.rank != b.rank {
			return cmp.Compare(a.rank, b.rank)
		}
		return cmp.Or(cmp.Compare(steps[a.step].Call, steps[b.step].Call), a.step-b.step)
	})
	order := make([]int, len(all))
	for i, p := range all {
		order[i] = steps[p.step].Op
	}
	return order
}

// placedByLevels ranks the reads of a set or a list by how much they saw, and each addition
// right before the first state that has to have it.
func (w *witness) placedByLevels(steps []models.Step) (all []placed) {
	level := make(map[history.Value]int)
	for i := range steps {
		if steps[i].F != history.Read {
			continue
		}
		seen, _, _ := models.ListOf(w.h, &w.h.Ops[steps[i].Op], w.opts)
		if w.m.Name == verdict.ModelSet {
			seen = models.AsSet(seen)
		}
		all = append(all, placed{i, 2 * len(seen)})
		for at, element := range seen {
			if w.m.Name == verdict.ModelSet {
				at = len(seen) - 1
			}
			level[element] = min(cmp.Or(level[element], math.MaxInt), 2*at+1)
		}
	}
	for i := range steps {
		if s := &steps[i]; s.F != history.Read && (s.Known || level[s.Arg] > 0) {
			all = append(all, placed{i, cmp.Or(level[s.Arg], math.MaxInt)})
		}
	}
	return all
}

// postponed raises each rank to that of the steps that had ended before its call: an element may
// be added again to a set that has it.
func postponed(steps []models.Step, all []placed) []placed {
	slices.SortFunc(all, func(a, b placed) int { return cmp.Compare(steps[a.step].End, steps[b.step].End) })
	highest := make([]int, len(all)+1) // of the first so many
	for i, p := range all {
		ended := sort.Search(i, func(k int) bool { return steps[all[k].step].End >= steps[p.step].Call })
		all[i].rank, highest[i+1] = max(p.rank, highest[ended]), max(p.rank, highest[i])
	}
	return all
}

// lifetime is the steps of one value of a register.
type lifetime struct {
	writer    int // -1: none
	readers   []int
	next      *lifetime // what a compare-and-set made of it
	effective bool
}

// lifetimesOf returns those that begin with a write which took effect, the initial one first.
func lifetimesOf(steps []models.Step, initial history.Value) []*lifetime {
	var all []*lifetime
	byValue := make(map[history.Value]*lifetime)
	of := func(v history.Value) *lifetime {
		if byValue[v] == nil {
			byValue[v] = &lifetime{writer: -1}
			all = append(all, byValue[v])
		}
		return byValue[v]
	}
	heads := []*lifetime{of(initial)}
	for i := range steps {
		switch s := &steps[i]; s.F {
		case history.Read:
			l := of(s.Out)
			l.readers = append(l.readers, i)
		case history.Write:
			of(s.Arg).writer = i
		case history.CAS:
			of(s.Arg2).writer = i
		}
	}
	heads[0].effective = true
	for _, l := range all {
		if l.writer < 0 || len(l.readers) == 0 && !steps[l.writer].Known {
			continue
		}
		for l.writer >= 0 && !l.effective {
			l.effective = true
			if s := &steps[l.writer]; s.F == history.CAS {
				of(s.Arg).next, l = l, of(s.Arg)
			} else {
				heads = append(heads, l)
			}
		}
	}
	return heads
}

// placedByZones ranks the steps of a register. The steps of a chain stand together, and chains
// in the order of the middles of their zones: with f the least end and s the greatest call, A has
// to precede B iff f(A) < s(B); then s(A) ≤ f(B) in a history that holds, and the two add up.
func placedByZones(steps []models.Step, initial history.Value) (all []placed) {
	type stretch struct {
		head *lifetime
		sum  uint64
	}
	var chains []stretch
	for _, head := range lifetimesOf(steps, initial) {
		f, s := history.Never, int64(0)
		head.each(func(step, _ int) { f, s = min(f, steps[step].End), max(s, steps[step].Call) })
		chains = append(chains, stretch{head, uint64(f) + uint64(s)})
	}
	slices.SortStableFunc(chains[1:], func(a, b stretch) int { return cmp.Compare(a.sum, b.sum) })
	for _, c := range chains {
		first := len(all)
		c.head.each(func(step, rank int) { all = append(all, placed{step, first + rank}) })
	}
	return all
}

// each calls f for the steps of a chain, with their ranks in it.
func (l *lifetime) each(f func(step, rank int)) {
	for rank := 0; l != nil; l = l.next {
		if l.writer >= 0 {
			f(l.writer, rank)
			rank++
		}
		for _, r := range l.readers {
			f(r, rank)
		}
		rank += min(len(l.readers), 1)
	}
}
