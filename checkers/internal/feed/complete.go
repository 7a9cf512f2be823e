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

// checkComplete decides watch-complete: before a watch passes a revision, it delivers every change of its
// keys from its start up to that revision.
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
		if s.From == 0 && len(c.items) > 0 && c.items[0].position == 0 && c.begin == 0 {
			a.excludeEarlyStarts(t, &c)
		}
	}
}

// excludeEarlyStarts excludes the placements that would start a watch from now at or before an event that it
// lacks. These are the placements of writes that began after the watch was open. If every matching has such a
// write up to the first event, the watch had to deliver that event.
func (a *analysis) excludeEarlyStarts(t *tally, c *cursor) {
	early := make(map[placement]violation)
	for _, revision := range a.ambiguous {
		for _, w := range slices.Backward(a.fitting[revision]) {
			if revision > c.items[0].Revision || a.began(w, c.open) {
				break
			}
			early[placement{w, revision}] = violation{}
			for _, e := range upTo(from(a.entries, revision), c.items[0].Revision) {
				happened := !e.tentative || (e.by == w && e.Revision == revision)
				if !happened || !c.Covers(e.Key) {
					continue
				}
				reaches := func(it item) bool { return it.passed(e.Revision) || it.Event == e.Event }
				i := slices.IndexFunc(c.items, reaches)
				if i < 0 || c.items[i].Event == e.Event || a.superseded(t, c.stream, e, c.items[i].op) {
					continue
				}
				t.exclude(placement{w, revision}, c.items[i].op, code.MissedEvent, func() (string, []int) {
					return fmt.Sprintf("%v skipped %v", c.stream, e.Event), append(c.polls(i, e.Revision), e.proof()...)
				})
				break
			}
		}
	}
	if t.checked == 0 && !c.items[0].notice && len(early) > 0 && a.explained(early) < a.explained(nil) {
		t.checked++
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
		if !it.passed(e.Revision) && e.Event != it.Event {
			break
		}
		switch {
		case c.received[e.Event]:
			t.checked++
		case !c.Covers(e.Key):
		case a.superseded(t, c.stream, e, it.op):
			// A concurrent poll that ended earlier may still have had to deliver it.
			delivered := func(later item) bool {
				var doubts tally
				return later.Event == e.Event && (!a.superseded(&doubts, c.stream, e, later.op) || doubts.open != nil)
			}
			if t.checked == 0 && slices.ContainsFunc(c.items[i:], delivered) {
				t.checked++
			}
		case e.tentative:
			t.exclude(placement{e.by, e.Revision}, it.op, code.MissedEvent, func() (string, []int) {
				return fmt.Sprintf("%v skipped %v", c.stream, e.Event), c.polls(i, e.Revision)
			})
		default:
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
		ops := slices.Concat(missed[0].proof(), c.polls(i, missed[0].Revision))
		if c.coalesces && a.fitting[it.Revision] != nil { // these writes might have replaced the event
			ops = append(ops, a.evidence(it.Revision)...)
		}
		return a.describeGap(c, i, missed, kind), ops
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
// time that a poll returned. If that depends on the matching, it records the question.
func (a *analysis) superseded(t *tally, s *stream, e entry, poll int) bool {
	if !s.coalesces {
		return false
	}
	log := a.byKey[e.Key]
	replaces := func(later entry) bool {
		if fitting := a.fitting[later.Revision]; fitting != nil {
			later.by = fitting[len(fitting)-1] // the last to begin
		}
		return !later.tentative && a.began(later.by, poll)
	}
	if slices.ContainsFunc(log[len(upTo(log, e.Revision)):], replaces) {
		return true
	}
	var doubt *question
	for _, w := range a.unknown[e.Key] {
		switch {
		case !a.began(w, poll), w.revision != 0 && w.revision <= e.Revision, e.tentative && w == e.by:
		case w.revision == 0 && w.possible == nil:
			return true
		default:
			doubt = &question{w, e.Key}
		}
	}
	if doubt == nil {
		return false
	}
	if e.tentative { // the matching may avoid the entry
		t.doubt = doubt
		return false
	}
	t.open = doubt
	return true
}
