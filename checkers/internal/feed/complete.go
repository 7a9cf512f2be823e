package feed

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// cursor follows one stream through the log.
type cursor struct {
	*stream
	items    []item
	received map[watch.Event]bool
	pending  []entry // the log, from the first entry that the stream has not passed
	begin    int     // the first item since the start of the stream, or since responses that the history lacks
	bound    []int   // the operations that bound the start of a watch from now
}

func (a *analysis) checkComplete(t *tally) {
	lowest := a.lowestLater()
	for _, s := range a.streams {
		if s.open == none {
			continue
		}
		c := cursor{stream: s, items: s.items(), received: make(map[watch.Event]bool)}
		for i, it := range c.items {
			if i == 0 || it.position > c.items[i-1].position+1 {
				a.place(&c, i, lowest)
			}
			if !it.notice {
				c.received[it.Event] = true
			}
			a.advance(t, &c, i)
		}
	}
}

// place sets the cursor at an item whose predecessor is unknown, or that has none.
func (a *analysis) place(c *cursor, i int, lowest []*write) {
	it, log := c.items[i], a.entries
	if !c.Prefix {
		log = a.byKey[c.Key]
	}
	c.begin, c.pending = i, log[len(upTo(log, it.Revision)):]
	switch opened := a.h.Ops[c.open].Return; {
	case it.position > 0:
		c.pending = from(c.pending, c.From)
	case c.From > 0:
		c.pending = from(log, c.From)
	default:
		later := sort.Search(len(a.writes), func(n int) bool { return a.h.Ops[a.writes[n].op].Call > opened })
		if w := lowest[later]; w != nil && w.revision <= it.Revision {
			c.pending, c.bound = from(log, w.revision), []int{w.op, w.seenBy}
		}
	}
}

// lowestLater returns, for each suffix of the writes, the one with the lowest known revision.
func (a *analysis) lowestLater() []*write {
	lowest := make([]*write, len(a.writes)+1)
	for i, w := range slices.Backward(a.writes) {
		if lowest[i] = lowest[i+1]; w.revision > 0 && (lowest[i] == nil || w.revision < lowest[i].revision) {
			lowest[i] = w
		}
	}
	return lowest
}

// advance moves the cursor past the entries that must precede an item, and reports those that the stream
// lacks. More events of the item's own revision may follow, unless it is a notice.
func (a *analysis) advance(t *tally, c *cursor, i int) {
	it := c.items[i]
	var missed []entry
	for ; len(c.pending) > 0; c.pending = c.pending[1:] {
		e := c.pending[0]
		if e.Revision > it.Revision || e.Revision == it.Revision && !it.notice && e.Event != it.Event {
			break
		}
		switch {
		case c.received[e.Event]:
			t.checked++
		case c.Covers(e.Key) && !a.superseded(c.stream, e, it.op):
			missed = append(missed, e)
		}
	}
	if missed == nil {
		return
	}
	kind := code.MissedEvent
	if it.notice && slices.ContainsFunc(c.items[i:], func(later item) bool { return later.Event == missed[0].Event }) {
		kind = code.PrematureProgress
	}
	t.addSized(it.op, len(missed), kind, func() (string, []int) {
		return a.describeGap(c, i, missed, kind), slices.Concat(missed[0].proof(), c.polls(i, missed[0].Revision))
	})
}

// polls returns the operations that show that the stream lacks a revision before item i: the polls since
// it was last below that revision, or since its start.
func (c *cursor) polls(i int, revision int64) []int {
	ops := []int{c.open}
	for n := i - 1; n >= c.begin; n-- {
		if ops = append(ops, c.items[n].op); c.items[n].Revision < revision && c.opensBelow(n, revision) {
			return ops
		}
	}
	return append(ops, c.bound...)
}

// opensBelow reports whether the poll of item n begins below a revision.
func (c *cursor) opensBelow(n int, revision int64) bool {
	for n > 0 && c.items[n-1].op == c.items[n].op {
		n--
	}
	return c.items[n].Revision < revision
}

func (a *analysis) describeGap(c *cursor, i int, missed []entry, kind code.Code) string {
	it, first := c.items[i], missed[0]
	what := first.Event.String()
	if len(missed) > 1 {
		what = fmt.Sprintf("%s, starting with %s", textfmt.Plural(len(missed), "event"), what)
	}
	if kind == code.PrematureProgress {
		return fmt.Sprintf("%v received %v ahead of %s", c.stream, it, what)
	}
	why := fmt.Sprintf("%v began with %v, and skipped %s", c.stream, it, what)
	if i > c.begin {
		why = fmt.Sprintf("%v went from revision %d to %v, and skipped %s", c.stream, c.items[i-1].Revision, it, what)
	}
	// Refusals reveal compactions, which are a common cause.
	within := slices.DeleteFunc(slices.Clone(a.oldest), func(r int64) bool { return r < first.Revision || r > it.Revision })
	switch {
	case len(within) == 0:
		return why
	case slices.Max(within) == first.Revision:
		return why + "; that revision was the oldest one left by a compaction"
	}
	return fmt.Sprintf("%s; the revisions before %d were compacted, but the watch was not refused", why, slices.Max(within))
}

// superseded reports whether a stream may omit an entry, because its key may have changed again by the
// time that a poll returned.
func (a *analysis) superseded(s *stream, e entry, poll int) bool {
	if !s.coalesces {
		return false
	}
	log := a.byKey[e.Key]
	if slices.ContainsFunc(log[len(upTo(log, e.Revision)):], func(later entry) bool { return a.began(later.by, poll) }) {
		return true
	}
	return slices.ContainsFunc(a.unknown[e.Key], func(w *write) bool {
		return a.began(w, poll) && (w.revision == 0 || w.revision > e.Revision)
	})
}
