package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// structure is clause for the operations of queues, logs and the other structures.
func (c *clauses) structure(o *history.Op) string {
	switch {
	case o.FoundEmpty():
		remains := func(p *history.Op) bool { return p.F.Inserts() && !c.removed(p, o.Return) }
		return cmp.Or(c.although(o, remains), c.missingCopies(o))
	case o.Outcome != history.OK:
	case o.F == history.Poll:
		return c.although(o, func(p *history.Op) bool { return p.F == history.Send && p.Key == o.Key && c.lacks(o, p) })
	case o.F == history.Read:
		return c.although(o, func(p *history.Op) bool {
			return p.F == history.Raise && p.Arg > o.Out || p.F == history.Read && p.Out > o.Out
		})
	case o.F.Removes() && c.removedTooOften(o), o.F == history.Generate:
		return c.twin(o, ", as did client %d")
	case o.F == history.Send:
		return c.twin(o, ", an offset that client %d also got")
	}
	return ""
}

// although describes the last matching successful operation before o.
func (c *clauses) although(o *history.Op, match func(*history.Op) bool) string {
	p := c.latest(o, func(p *history.Op) bool { return p.Outcome == history.OK && match(p) })
	if p == nil {
		return ""
	}
	return fmt.Sprintf(", although %s had already %s", who(p, o), optext.Did(c.h, p))
}

// removed reports whether what an operation inserted may have been removed by a time.
func (c *clauses) removed(insert *history.Op, by int64) bool {
	return slices.ContainsFunc(c.ops, func(j int) bool {
		p := &c.h.Ops[j]
		return p.F.Removes() && p.Call <= by && (p.Outcome == history.Info || p.Out == insert.Arg)
	})
}

// lacks reports whether a poll passed the offset of a send, or reached the end, without
// its record.
func (c *clauses) lacks(poll, send *history.Op) bool {
	seen, passed := c.h.Polled(poll)
	for i := range seen.Len() {
		offset, value := seen.At(i)
		if offset == send.Out && value == send.Arg {
			return false
		}
		passed = passed || offset >= send.Out
	}
	return passed && send.Out >= poll.Arg
}

// twin names the process of an earlier step with the same function and output.
func (c *clauses) twin(o *history.Op, format string) string {
	for _, j := range c.told {
		p := &c.h.Ops[j]
		if p == o {
			break
		}
		if p.F == o.F && p.Key == o.Key && p.Out == o.Out {
			return fmt.Sprintf(format, p.Process)
		}
	}
	return ""
}

// removedTooOften reports whether the violation has more removals than insertions of what o returned.
func (c *clauses) removedTooOften(o *history.Op) bool {
	surplus := 0
	for _, j := range c.ops {
		switch p := &c.h.Ops[j]; {
		case p.Key != o.Key, p.Outcome == history.Fail, p.Call > o.Return:
		case p.F.Inserts() && p.Arg == o.Out:
			surplus--
		case p.F.Removes() && p.Out == o.Out:
			surplus++
		}
	}
	return surplus > 0
}

// missingCopies describes a value that was inserted more often than removed when o found its container
// empty. It counts in the whole history.
func (c *clauses) missingCopies(o *history.Op) string {
	inserted, removed := map[history.Value]int{}, map[history.Value]int{}
	unknown := 0
	for i := range c.h.Ops {
		switch p := &c.h.Ops[i]; {
		case p.Key != o.Key, p.Outcome == history.Fail, p.Call > o.Return:
		case p.F.Inserts() && p.End() < o.Call:
			inserted[p.Arg]++
		case p.F.Removes() && p.Outcome == history.OK:
			removed[p.Out]++
		case p.F.Removes():
			unknown++
		}
	}
	for _, j := range c.ops {
		p := &c.h.Ops[j]
		most := removed[p.Arg] + unknown
		if p.F.Inserts() && inserted[p.Arg] > max(1, most) {
			return fmt.Sprintf(", although %s had been inserted %d times and removed at most %s",
				optext.Value(c.h, p.Arg), inserted[p.Arg], textfmt.Plural(most, "time"))
		}
	}
	return ""
}

// drainResult lists the elements of the drain that operation i ends, or returns "". An imported drain is
// a batch, or a series of removals one tick apart.
func drainResult(h *history.History, i int) string {
	if !h.Ops[i].FoundEmpty() {
		return ""
	}
	var elements []string
	for ; i > 0; i-- {
		o, previous := &h.Ops[i], &h.Ops[i-1]
		nextTick := previous.Process == o.Process && previous.Key == o.Key && previous.Return == o.Call-1
		sameDrain := nextTick || h.ContinuesBatch(i)
		tookElement := previous.F.Removes() && previous.Outcome == history.OK && !previous.FoundEmpty()
		if !sameDrain || !tookElement {
			break
		}
		elements = append(elements, optext.Value(h, previous.Out))
	}
	if elements == nil {
		return ""
	}
	slices.Reverse(elements)
	return " after draining [" + textfmt.Clip(strings.Join(elements, " "), 60) + "]"
}
