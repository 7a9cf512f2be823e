package linear

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/minheap"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The decision by levels: is the history of one set, list or counter
// linearizable? It needs no search, if a counter grows by equal steps: O(n log n),
// and for sets and lists linear in the lengths of the lists that were read.
//
// What grows is seen at levels: reads of the same are a level, and two levels are
// ordered by what they hold. In a list or a set the reads say which additions
// stand before a level, so the levels and the additions between them are groups
// in a known order; additions that no read has seen come last. Instants that
// follow this order exist iff no operation ended before one of an earlier group
// was called. Within a group operations are free.
//
// Of a counter the reads say only how many additions stand before a level. Which
// ones is a schedule of unit jobs with deadlines, for which earliest deadline
// first is right (Jackson 1955): take those that end first of all that were called
// before every later read had ended.
//
// Of an element that was added to a set several times, the addition that was
// called first makes it appear; the others only have to come after the reads that
// lack it. In a list each may be the one that made a place: then what was read is
// compared only, and the rest is for a search.
//
// An addition of unknown outcome ends never; if no read needs it, it is left out.

// The rules of the decision by levels.
const (
	SeenFromNowhere Rule = "read of an element that nobody added"
	SeenTwice       Rule = "read of an element twice"
	NoOneOrder      Rule = "two reads that no order of the additions explains"
	LevelOrder      Rule = "ended before an operation that has to precede it was called"
	TooMany         Rule = "read of more than had been added"
	OtherTotal      Rule = "read of a total that no transfer can make"
	OutOfBounds     Rule = "read of a sum that no additions can make"
)

// levels walks groups of operations in their order.
type levels struct {
	h *history.History
	v view.View
	Ruling
	call int64 // the greatest so far, and whose it is
	last int32
}

func newLevels(h *history.History, v view.View) *levels {
	return &levels{h: h, v: v, Ruling: Ruling{Verdict: verdict.Held}, call: view.Beginning, last: NoOp}
}

// broken records the first violation.
func (l *levels) broken(c code.Code, rule Rule, places []int32, format string, args ...any) {
	l.Violations++
	if l.Violations > 1 {
		return
	}
	l.Verdict, l.Code, l.rule, l.Why = verdict.Broken, c, rule, fmt.Sprintf(format, args...)
	for _, p := range places {
		l.Proof = append(l.Proof, l.v.Index(int(p)))
	}
	slices.Sort(l.Proof)
	l.Proof = slices.Compact(l.Proof)
}

func (l *levels) tell(place int32) string { return view.Describe(l.h, l.v.Index(int(place))) }

// contrast classifies and describes an operation that is over when the one is called
// that it has to follow.
func (l *levels) contrast(place int32) (code.Code, string) {
	first, second := l.v.At(int(place)).F == history.Add, l.v.At(int(l.last)).F == history.Add
	switch {
	case first && second:
		return code.OutOfOrder, "but the values read require the opposite order"
	case second:
		return code.FutureRead, "but the values read require the opposite order"
	case first:
		return code.StaleRead, "which did not see it"
	}
	return code.StaleRead, "and saw more"
}

// after says that operations come after all groups so far.
func (l *levels) after(places []int32) {
	for _, p := range places {
		if o := l.v.At(int(p)); o.End() < l.call {
			c, how := l.contrast(p)
			l.broken(c, LevelOrder, []int32{p, l.last}, "%s had ended before %s was called, %s", l.tell(p), l.tell(l.last), how)
		}
	}
}

// group is the next group: every operation of it comes after all before it.
func (l *levels) group(places []int32) {
	l.after(places)
	for _, p := range places {
		if o := l.v.At(int(p)); o.Call > l.call {
			l.call, l.last = o.Call, p
		}
	}
}

// collection is what a set or a list was seen to hold.
type collection struct {
	*levels
	adds  map[history.Value][]int32 // places of the additions that may have happened, by call
	twice bool                      // an element was added twice
	reads []int32                   // by length
	lists []history.List            // parallel to reads
}

// decideCollection judges one list or, unordered, one set. Its answer is Unknown
// where the decision does not apply.
func decideCollection(h *history.History, v view.View, ordered bool, opts verdict.Options) Ruling {
	g := collection{levels: newLevels(h, v), adds: make(map[history.Value][]int32)}
	if r := g.gather(ordered, opts); r.Why != "" {
		return r
	}
	if !g.origins() {
		return g.Ruling
	}
	if ordered {
		g.list()
	} else {
		g.set()
	}
	if ordered && g.twice && g.Verdict != verdict.Broken {
		return NotApplicable("an element was added twice")
	}
	return g.Ruling
}

// gather sorts the operations into additions and reads, the shortest first.
func (g *collection) gather(ordered bool, opts verdict.Options) Ruling {
	type read struct {
		at   int32
		list history.List
	}
	var reads []read
	for i := range g.v.Len() {
		o := g.v.At(i)
		switch {
		case o.F == history.ReadAll:
			list, ok, err := models.ListOf(g.h, o, opts)
			if err != nil {
				return NotApplicable("%v", err)
			}
			if ok {
				if !ordered {
					list = models.AsSet(list)
				}
				reads = append(reads, read{int32(i), list})
			}
		case o.F != history.Add:
			return NotApplicable("%s is neither an addition nor a read-all", o.F)
		case o.Outcome != history.Fail:
			g.twice = g.twice || len(g.adds[o.Arg]) > 0
			g.adds[o.Arg] = append(g.adds[o.Arg], int32(i))
		}
	}
	slices.SortStableFunc(reads, func(a, b read) int { return cmp.Compare(len(a.list), len(b.list)) })
	for _, r := range reads {
		g.reads = append(g.reads, r.at)
		g.lists = append(g.lists, r.list)
	}
	return Ruling{}
}

// origins reports whether every element that was seen was added, and as often.
func (g *collection) origins() bool {
	for i, list := range g.lists {
		seen := make(map[history.Value]int, len(list))
		for _, e := range list {
			seen[e]++
			a := g.adds[e]
			switch {
			case len(a) == 0:
				c, failed := g.failed(e)
				g.broken(c, SeenFromNowhere, []int32{g.reads[i]}, "%s saw %s, which was never added%s", g.tell(g.reads[i]), g.h.ValueText(e), failed)
			case seen[e] == len(a)+1:
				g.broken(code.Duplicate, SeenTwice, append([]int32{g.reads[i]}, a...), "%s saw %s %s, but it was added %s", g.tell(g.reads[i]), g.h.ValueText(e), textfmt.Times(seen[e]), textfmt.Times(len(a)))
			}
		}
	}
	return g.Verdict != verdict.Broken
}

// failed classifies the read of an element that nobody added, and describes a failed addition of it.
func (g *collection) failed(e history.Value) (code.Code, string) {
	for i := range g.v.Len() {
		if o := g.v.At(i); o.F == history.Add && o.Arg == e {
			return code.FailedWriteRead, ": " + g.tell(int32(i)) + " was reported as failed"
		}
	}
	return code.UnwrittenValue, ""
}

// list: every read is the beginning of the longest one.
func (g *collection) list() {
	var longest history.List
	last := len(g.lists) - 1
	if last >= 0 {
		longest = g.lists[last]
	}
	for i, list := range g.lists {
		if !slices.Equal(list, longest[:len(list)]) {
			g.broken(code.IncompatibleOrder, NoOneOrder, []int32{g.reads[i], g.reads[last]}, "%s and %s disagree: neither is a prefix of the other", g.tell(g.reads[i]), g.tell(g.reads[last]))
			return
		}
	}
	if g.twice {
		return
	}
	next := 0
	for n := 0; n <= len(longest); n++ {
		if n > 0 {
			g.group(g.adds[longest[n-1]])
		}
		first := next
		for next < len(g.lists) && len(g.lists[next]) == n {
			next++
		}
		g.group(g.reads[first:next])
	}
	g.unseen(longest)
}

// set: every read is contained in the next larger one.
func (g *collection) set() {
	var before history.List
	for i := 0; i < len(g.lists); {
		list, first := g.lists[i], i
		if !models.ContainsAll(list, before) {
			g.broken(code.IncompatibleOrder, NoOneOrder, []int32{g.reads[i-1], g.reads[i]}, "%s and %s disagree: each lacks an element of the other", g.tell(g.reads[i-1]), g.tell(g.reads[i]))
			return
		}
		var fresh []int32
		k := 0
		for _, e := range list {
			if k < len(before) && before[k] == e {
				k++
				continue
			}
			adds := g.adds[e]
			g.after(adds[1:])
			fresh = append(fresh, adds[0])
		}
		g.group(fresh)
		for ; i < len(g.lists) && len(g.lists[i]) == len(list); i++ {
			if !slices.Equal(g.lists[i], list) {
				g.broken(code.IncompatibleOrder, NoOneOrder, []int32{g.reads[first], g.reads[i]}, "%s and %s disagree: each lacks an element of the other", g.tell(g.reads[first]), g.tell(g.reads[i]))
				return
			}
		}
		g.group(g.reads[first:i])
		before = list
	}
	g.unseen(before)
}

// unseen is the group of the additions that happened and that no read has seen.
func (g *collection) unseen(seen history.List) {
	for _, e := range seen {
		delete(g.adds, e)
	}
	var rest []int32
	for i := range g.v.Len() {
		if o := g.v.At(i); o.F == history.Add && o.Outcome == history.OK && len(g.adds[o.Arg]) > 0 {
			rest = append(rest, int32(i))
		}
	}
	g.group(rest)
}

// byEnd returns an empty heap of places in v, with the operation that ends first on top.
func byEnd(v view.View) minheap.Heap[int32] {
	return minheap.Heap[int32]{Less: func(x, y *int32) bool {
		return cmp.Or(cmp.Compare(v.At(int(*x)).End(), v.At(int(*y)).End()), cmp.Compare(*x, *y)) < 0
	}}
}

// decideCounter judges one counter. Its answer is Unknown where the decision does
// not apply.
func decideCounter(h *history.History, v view.View, opts verdict.Options) Ruling {
	l := newLevels(h, v)
	var adds, reads []int32 // by call
	grows := history.Value(0)
	for i := range v.Len() {
		o := v.At(i)
		switch {
		case o.F == history.Read:
			if _, saw := models.CountOf(o, opts); saw {
				reads = append(reads, int32(i))
			}
		case o.F != history.Add:
			return NotApplicable("%s is neither an addition nor a read", o.F)
		case o.Arg <= 0 || grows != 0 && o.Arg != grows:
			return boundedCounter(h, v, opts)
		case o.Outcome != history.Fail:
			grows = o.Arg
			adds = append(adds, int32(i))
		}
	}
	byCall := func(a, b int32) int { return cmp.Compare(v.At(int(a)).Call, v.At(int(b)).Call) }
	slices.SortStableFunc(adds, byCall)
	value := func(p int32) history.Value { n, _ := models.CountOf(v.At(int(p)), opts); return n - opts.CountsFrom() }
	slices.SortStableFunc(reads, func(a, b int32) int { return cmp.Compare(value(a), value(b)) })
	for _, p := range reads {
		if n := value(p); n < 0 || grows == 0 && n != 0 || grows != 0 && n%grows != 0 {
			l.broken(code.WrongCount, SeenFromNowhere, []int32{p}, "%s, but the counter grows in steps of %s from %s", l.tell(p), grows, opts.CountsFrom())
			return l.Ruling
		}
	}
	// By when the reads from here on have ended, all of them.
	soonest := make([]int64, len(reads)+1)
	soonest[len(reads)] = history.Never
	for i := len(reads) - 1; i >= 0; i-- {
		soonest[i] = min(soonest[i+1], v.At(int(reads[i])).Return)
	}
	open := byEnd(v) // called in time, and not yet placed
	called := 0
	admit := func(until int64) {
		for ; called < len(adds) && v.At(int(adds[called])).Call <= until; called++ {
			open.Push(adds[called])
		}
	}
	placed := history.Value(0)
	for i := 0; i < len(reads); {
		first := i
		for i < len(reads) && value(reads[i]) == value(reads[first]) {
			i++
		}
		admit(soonest[first])
		var group []int32
		for ; placed < value(reads[first]); placed += grows {
			if len(open.Items) == 0 {
				l.broken(code.WrongCount, TooMany, []int32{reads[first]}, "%s, but only %s could have been added before it, or before a larger read that ended earlier", l.tell(reads[first]), placed)
				return l.Ruling
			}
			group = append(group, open.Pop())
		}
		l.group(group)
		l.group(reads[first:i])
		if l.Verdict == verdict.Broken {
			return l.Ruling
		}
	}
	admit(history.Never)
	rest := slices.DeleteFunc(open.Items, func(p int32) bool { return v.At(int(p)).Outcome != history.OK })
	l.group(rest)
	return l.Ruling
}
