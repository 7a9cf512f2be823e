package spec

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// feedHistory is a decoded history of writes, reads and watches. Its methods are the definitions of the
// claims. Those that take a log hold if they do for some log that explains all events.
type feedHistory struct {
	ops     []history.Op
	in      []watchop.Input
	out     []watchop.Output
	items   []feedItem
	highest int64 // revision
}

// feedItem is an event or a progress notice. Each poll of these histories has one response.
type feedItem struct {
	watch.Event
	notice     bool
	open, poll int
}

// feedChange is a change in a store's log.
type feedChange struct {
	watch.Event
	write int
}

func feedDecode(h *history.History) *feedHistory {
	f := &feedHistory{ops: h.Ops}
	opens := map[int]int{}
	for i := range h.Ops {
		in, out := feedOperation(h, h.Ops[i])
		f.in, f.out = append(f.in, in), append(f.out, out)
		f.highest = max(f.highest, in.At, out.Revision)
		if in.Kind == watchop.Open {
			opens[in.Watch] = i
		}
		for _, r := range out.Responses {
			for _, e := range r.Events {
				f.items = append(f.items, feedItem{e, false, opens[in.Watch], i})
			}
			if r.Progress > 0 {
				f.items = append(f.items, feedItem{watch.Event{Revision: r.Progress}, true, opens[in.Watch], i})
			}
		}
	}
	for _, it := range f.items {
		f.highest = max(f.highest, it.Revision)
	}
	return f
}

// someLog reports whether a log explains all events and satisfies a condition. It tries every free revision
// for each write of unknown outcome, with and without its delete, since the key may have been absent.
func (f *feedHistory) someLog(condition func(*feedHistory, []feedChange) bool) bool {
	var extend func(op int, log []feedChange) bool
	extend = func(op int, log []feedChange) bool {
		if op == len(f.ops) {
			return f.explained(log) && condition(f, log)
		}
		place := func(revision int64, deletes bool) bool {
			longer := log
			for _, c := range f.in[op].Changes {
				if deletes || !c.Delete {
					longer = append(longer, feedChange{watch.Event{Change: c, Revision: revision}, op})
				}
			}
			return len(longer) > len(log) && extend(op+1, longer)
		}
		if f.in[op].Kind == watchop.Write && f.ops[op].Outcome == history.OK {
			return place(f.out[op].Revision, true)
		}
		if extend(op+1, log) {
			return true
		}
		for revision := int64(1); f.ops[op].Outcome == history.Info; revision++ {
			if slices.ContainsFunc(f.out, func(o watchop.Output) bool { return o.Revision == revision }) ||
				slices.ContainsFunc(log, func(c feedChange) bool { return c.Revision == revision }) {
				continue
			}
			deletes := slices.ContainsFunc(f.in[op].Changes, func(c watch.Change) bool { return c.Delete })
			if place(revision, true) || (deletes && place(revision, false)) {
				return true
			}
			if revision > f.highest {
				break
			}
		}
		return false
	}
	return extend(0, nil)
}

func (f *feedHistory) hasPhantom() bool { return !f.someLog((*feedHistory).explained) }

func (f *feedHistory) explained(log []feedChange) bool {
	for _, it := range f.items {
		made := func(c feedChange) bool { return c.Event == it.Event && !precedes(f.ops, it.poll, c.write) }
		if !it.notice && !slices.ContainsFunc(log, made) {
			return false
		}
	}
	return true
}

// passed reports whether an item implies that all events of a revision have been delivered.
func (it feedItem) passed(revision int64) bool {
	return it.Revision > revision || (it.notice && it.Revision == revision)
}

// hasPair reports whether two items of one watch, in the order of delivery, satisfy a condition.
func (f *feedHistory) hasPair(condition func(first, second feedItem) bool) bool {
	for i, second := range f.items {
		for _, first := range f.items[:i] {
			if first.open == second.open && condition(first, second) {
				return true
			}
		}
	}
	return false
}

func (f *feedHistory) reordered() bool {
	return f.hasPair(func(a, b feedItem) bool { return a.Revision > b.Revision || (!b.notice && a.passed(b.Revision)) })
}

func (f *feedHistory) duplicated() bool {
	return f.hasPair(func(a, b feedItem) bool { return !a.notice && a.Event == b.Event })
}

func (f *feedHistory) outOfRange() bool {
	return slices.ContainsFunc(f.items, func(it feedItem) bool {
		return !it.notice && (!f.in[it.open].Covers(it.Key) || it.Revision < f.in[it.open].From)
	})
}

// omissible reports whether the watch of an item need not deliver a change.
func (f *feedHistory) omissible(log []feedChange, c feedChange, it feedItem) bool {
	replaced := slices.ContainsFunc(log, func(later feedChange) bool {
		return later.Key == c.Key && later.Revision > c.Revision && !precedes(f.ops, it.poll, later.write)
	})
	return !f.in[it.open].Covers(c.Key) || (f.out[it.open].Can.Coalesces && replaced)
}

// start returns the latest revision at which a watch can have started.
func (f *feedHistory) start(log []feedChange, open int) int64 {
	if f.in[open].From > 0 {
		return f.in[open].From
	}
	first := slices.IndexFunc(f.items, func(it feedItem) bool { return it.open == open })
	start := f.items[first].Revision + 1
	for _, c := range log {
		if precedes(f.ops, open, c.write) {
			start = min(start, c.Revision)
		}
	}
	return start
}

func (f *feedHistory) complete(log []feedChange) bool {
	for i, it := range f.items {
		for _, c := range log {
			due := it.passed(c.Revision) && c.Revision >= f.start(log, it.open) && !f.omissible(log, c, it)
			delivers := func(x feedItem) bool { return x.open == it.open && x.Event == c.Event }
			if due && !slices.ContainsFunc(f.items[:i], delivers) {
				return false
			}
		}
	}
	return true
}

func (f *feedHistory) atomic(log []feedChange) bool {
	for _, it := range f.items {
		for _, c := range log {
			due := slices.Contains(log, feedChange{it.Event, c.write}) && !f.omissible(log, c, it)
			if due && !slices.Contains(f.items, feedItem{c.Event, false, it.open, it.poll}) {
				return false
			}
		}
	}
	return true
}

func (f *feedHistory) monotonic(log []feedChange) bool {
	for _, c := range log {
		for op, out := range f.out {
			reused := op != c.write && out.Revision == c.Revision
			if reused || (out.Revision > c.Revision && precedes(f.ops, op, c.write)) {
				return false
			}
		}
		for _, it := range f.items {
			if it.Revision >= c.Revision && precedes(f.ops, it.poll, c.write) {
				return false
			}
		}
	}
	return true
}

// readsFit requires that the last change up to each read's revision has its value, and had begun.
func (f *feedHistory) readsFit(log []feedChange) bool {
	for op, in := range f.in {
		var last feedChange
		for _, c := range log {
			if c.Key == in.Key && last.Revision <= c.Revision && c.Revision <= in.At {
				last = c
			}
		}
		early := last.Revision > 0 && precedes(f.ops, op, last.write)
		if in.Kind == watchop.Read && (last.Value != f.out[op].Value || early) {
			return false
		}
	}
	return true
}
