package weak

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// staysRemoved is the rule that a sibling does not return once a read has confirmed its removal.
func (rule comebackRule) staysRemoved(c *causes, read int) (checked bool, _ *wrongListing) {
	removedBefore := func(w int) bool {
		o := c.At(w)
		return (o.F == history.Delete) == rule.deletes && o.End() < c.At(read).Call && len(c.seenBy(c.context[w])) > 0
	}
	for i, value := range c.listOf(read) {
		source := c.seenBy(read)[i]
		for _, w := range c.replacers[value] {
			if source < 0 || !removedBefore(w) || !c.allPrecede(source, w) {
				continue
			}
			switch observer := c.confirmation(value, w, read); {
			case observer < 0:
			case c.mayBeStoredTwice(source, read):
				c.excused = append(c.excused, source)
			default:
				text := c.h.ValueText(value)
				return true, &wrongListing{
					code: rule.anomaly, ops: []int{c.Index(source), c.Index(c.context[w]), c.Index(w), c.Index(observer)},
					rule: text + " is back, although it was removed and a read had confirmed that",
					why: fmt.Sprintf("%s saw %s, although %s had removed it and %s had observed that",
						c.describe(read), text, c.describe(w), c.describe(observer)),
				}
			}
		}
	}
	for w := range read {
		if removedBefore(w) && len(c.readsBetween(w, read, 1)) > 0 {
			return true, nil
		}
	}
	return false, nil
}

// mayBeStoredTwice reports whether a store may have retried a write at another replica. That makes a second sibling with
// the same value, which can first appear after the other was removed. A retry needs a fault or a timeout, so this
// compares the write with the clients' timeout, and with the median write before a read.
func (c *causes) mayBeStoredTwice(write, read int) bool {
	const shortestTimeout = int64(time.Millisecond)
	latency := func(o *history.Op) int64 { return c.h.RecordedTime(o.Return) - c.h.RecordedTime(o.Call) }
	w := c.At(write)
	var writes, muchFaster int
	for i := range c.h.Ops {
		o := &c.h.Ops[i]
		stored := o.F == history.Write || o.F == history.Add
		if !stored || o.Outcome != history.OK || o.Return >= c.At(read).Call {
			continue
		}
		writes++
		if 2*latency(o) < latency(w) {
			muchFaster++
		}
	}
	slow := c.opTimeout > 0 && latency(w) >= c.opTimeout/20
	unusual := latency(w) > shortestTimeout && 2*muchFaster >= writes
	return slow || unusual || c.overlapsFault(write)
}

func (c *causes) overlapsFault(op int) bool {
	call, end := c.h.RecordedTime(c.At(op).Call), c.h.RecordedTime(c.At(op).Return)
	return slices.ContainsFunc(c.h.Faults, func(f history.Fault) bool { return f.Start <= end && call <= f.End })
}

// excuse is a sibling that returned, and whose write may have been stored twice.
type excuse struct {
	write string
	// doubtful means that only its latency suggests a retry, in a history whose timeouts are unknown.
	doubtful bool
}

// note keeps the first doubtful excuse of some keys, or else the first of all.
func (e *excuse) note(c *causes) {
	for _, write := range c.excused {
		doubtful := c.opTimeout == 0 && !c.overlapsFault(write)
		if e.write == "" || (doubtful && !e.doubtful) {
			*e = excuse{c.describe(write), doubtful}
		}
	}
}

// qualify adds the excuse to a result that would otherwise hold.
func (e *excuse) qualify(res *verdict.Result) {
	if e.write == "" || res.Verdict != verdict.Held {
		return
	}
	res.Reason = fmt.Sprintf("the value of %s returned after its removal, which is correct only if the store "+
		"retried that write and kept both copies", e.write)
	if e.doubtful {
		res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
	}
}

// allPrecede reports whether a write and the earlier ones of its value precede an operation.
func (c *causes) allPrecede(write, op int) bool {
	for write >= 0 && c.At(write).End() < c.At(op).Call {
		write = c.previous[write]
	}
	return write < 0
}

// readsBetween returns the first n reads that follow one operation and precede another.
func (c *causes) readsBetween(first, last, n int) (reads []int) {
	for i := first; i < last && len(reads) < n; i++ {
		if o := c.At(i); o.F == history.ReadAll && o.Outcome == history.OK &&
			c.At(first).Return < o.Call && o.Return < c.At(last).Call {
			reads = append(reads, i)
		}
	}
	return reads
}

// confirmation returns a read between a removal and a later read that lacks a value, or -1. A client may replace less
// than it has read, so a read confirms nothing if it may have observed another removal that is still in progress.
func (c *causes) confirmation(value history.Value, removal, later int) int {
	for _, read := range c.readsBetween(removal, later, c.Len()) {
		inProgress := func(w int) bool { return c.At(w).Call <= c.At(read).Return && c.At(w).End() >= c.At(later).Call }
		if !slices.Contains(c.listOf(read), value) && !slices.ContainsFunc(c.replacers[value], inProgress) {
			return read
		}
	}
	return -1
}
