package feed

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/watch"
)

// item is an event or a progress notice of a stream.
type item struct {
	watch.Event // of a notice, only the revision
	notice      bool
	op          int
	position    int // of its response
}

func (i item) String() string {
	if i.notice {
		return fmt.Sprint("a progress notice for revision ", i.Revision)
	}
	return i.Event.String()
}

// passed reports whether the item implies that all events of a revision have been delivered.
func (i item) passed(revision int64) bool {
	return i.Revision > revision || (i.notice && i.Revision == revision)
}

// items returns the events and notices in the order of delivery.
func (s *stream) items() (all []item) {
	for _, r := range s.responses {
		for _, e := range r.Events {
			all = append(all, item{e, false, r.op, r.position})
		}
		if r.Progress != 0 {
			all = append(all, item{watch.Event{Revision: r.Progress}, true, r.op, r.position})
		}
	}
	return all
}

// checkOrder compares each item with the previous one, so a replay counts as one violation.
func (a *analysis) checkOrder(t *tally) {
	for _, s := range a.streams {
		items := s.items()
		for i, it := range items {
			if !it.notice {
				t.checked++
			}
			if i == 0 {
				continue
			}
			if last := items[i-1]; it.Revision < last.Revision || it.Revision == last.Revision && last.notice && !it.notice {
				t.add(it.op, code.ReorderedEvent, func() (string, []int) {
					return fmt.Sprintf("%v received %v after %v", s, it, last), []int{s.open, last.op}
				})
			}
		}
	}
}

func (a *analysis) checkUnique(t *tally) {
	for _, s := range a.streams {
		first := make(map[watch.Event]int)
		items := s.items()
		for i, it := range items {
			if it.notice {
				continue
			}
			t.checked++
			op, again := first[it.Event]
			if !again {
				first[it.Event] = it.op
				continue
			}
			t.add(it.op, code.DuplicateEvent, func() (string, []int) {
				why := fmt.Sprintf("%v received %v twice", s, it)
				if last := items[i-1]; last.Revision > it.Revision {
					why += fmt.Sprintf(", the second time after it had reached revision %d", last.Revision)
				}
				return why, []int{s.open, op}
			})
		}
	}
}

// checkRange accepts a progress notice below the start, because what it asserts is true.
func (a *analysis) checkRange(t *tally) {
	for _, s := range a.streams {
		for _, it := range s.items() {
			if it.notice || s.open == none {
				continue
			}
			t.checked++
			report := func(where string) func() (string, []int) {
				return func() (string, []int) { return fmt.Sprintf("%v received %v, %s", s, it, where), []int{s.open} }
			}
			switch {
			case !s.Covers(it.Key):
				t.add(it.op, code.UnwatchedKey, report("whose key it does not watch"))
			case s.From > 0 && it.Revision < s.From:
				t.add(it.op, code.EarlyEvent, report("which precedes its start"))
			}
		}
	}
}

// checkAtomic decides watch-atomic: a response with one change of a write has all its changes of the watched keys.
func (a *analysis) checkAtomic(t *tally) {
	for _, s := range a.streams {
		for _, r := range s.responses {
			for rest := r.Events; len(rest) > 0 && s.open != none; {
				n := 1
				for n < len(rest) && rest[n].Revision == rest[0].Revision {
					n++
				}
				a.checkTransaction(t, s, r, rest[:n])
				rest = rest[n:]
			}
		}
	}
}

// checkTransaction checks adjacent events of a response that have the same revision.
func (a *analysis) checkTransaction(t *tally, s *stream, r response, events []watch.Event) {
	got := events[0]
	entries := upTo(from(a.entries, got.Revision), got.Revision)
	i := slices.IndexFunc(entries, func(e entry) bool { return e.Event == got })
	if i < 0 {
		return // a phantom
	}
	others := 0
	for _, e := range entries {
		sameWrite := e.by == entries[i].by || e.tentative
		if !sameWrite || e.Event == got || !s.Covers(e.Key) {
			continue
		}
		if !e.tentative {
			others++
		}
		if slices.Contains(events, e.Event) || slices.Contains(r.Events, e.Event) || a.superseded(t, s, e, r.op) {
			continue
		}
		report := func() (string, []int) {
			why := fmt.Sprintf("%v received %v in a response without %v of the same transaction", s, got, e.Change)
			return why, append(e.proof(), s.open)
		}
		if !e.tentative {
			t.add(r.op, code.SplitTransaction, report)
			break
		}
		t.exclude(placement{e.by, e.Revision}, r.op, code.SplitTransaction, report)
	}
	t.checked += min(others, 1)
}
