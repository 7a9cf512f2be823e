package story

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// structure is clause for the operations of queues, logs and the other structures.
func (c *clauses) structure(o *history.Op) string {
	switch {
	case o.FoundEmpty():
		return c.although(o, func(p *history.Op) bool { return p.F.Inserts() && !c.removed(p, o.Return) })
	case o.Outcome != history.OK:
	case o.F == history.Poll:
		return c.although(o, func(p *history.Op) bool { return p.F == history.Send && p.Key == o.Key && c.lacks(o, p) })
	case o.F == history.Read:
		return c.although(o, func(p *history.Op) bool {
			return p.F == history.Raise && p.Arg > o.Out || p.F == history.Read && p.Out > o.Out
		})
	case o.F.Removes(), o.F == history.Generate:
		return c.twin(o, ", as did process %d")
	case o.F == history.Send:
		return c.twin(o, ", an offset that process %d also got")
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
