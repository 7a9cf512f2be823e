package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/history"
)

// staysRemoved is the rule that a sibling does not return once a read has confirmed its removal.
func (rule comebackRule) staysRemoved(c *causes, read int) (checked bool, _ *wrongListing) {
	removedBefore := func(w int) bool {
		o := c.At(w)
		completed := o.End() < c.At(read).Call && !o.FoundAbsent()
		return (o.F == history.Delete) == rule.deletes && completed && len(c.seenBy(c.context[w])) > 0
	}
	for i, value := range c.listOf(read) {
		source := c.seenBy(read)[i]
		for _, w := range c.removers(value, source) {
			if source < 0 || !removedBefore(w) {
				continue
			}
			observer := c.confirmation(source, w, c.At(read).Call)
			if observer < 0 {
				continue
			}

			text := c.h.ValueText(value)
			return true, &wrongListing{
				code: rule.anomaly, ops: append(c.removal(w, source), c.Index(observer)),
				rule: text + " is back, although it was removed and a read had confirmed that",
				why: fmt.Sprintf("%s saw %s, although %s had removed it and %s had observed that",
					c.describe(read), text, c.describe(w), c.describe(observer)),
			}
		}
	}

	// Only a value that is gone could have returned.
	gone := func(v history.Value) bool { return !slices.Contains(c.listOf(read), v) }
	for w := range read {
		if !removedBefore(w) || !slices.ContainsFunc(c.listOf(c.context[w]), gone) {
			continue
		}
		if len(c.readsBetween(w, c.At(read).Call, 1)) > 0 {
			return true, nil
		}
	}
	return false, nil
}

// removers returns the operations whose context has a value, and the deletes of the values that replaced its write.
func (c *causes) removers(value history.Value, write int) []int {
	all := slices.Clip(c.replacers[value])
	for _, del := range c.deletes {
		if c.certainlyDeletes(del, write) && !slices.Contains(all, del) {
			all = append(all, del)
		}
	}
	return all
}

// returnInSession returns the violation of a read that lists a value whose removal its session has observed, or nil.
// earlier are the session's previous reads.
func (c *causes) returnInSession(read int, earlier []int) *wrongListing {
	for i, value := range c.listOf(read) {
		gone := len(earlier) - 1
		for gone >= 0 && slices.Contains(c.listOf(earlier[gone]), value) {
			gone--
		}

		for _, knew := range slices.Backward(earlier[:gone+1]) {
			ops := c.lineage(knew, c.seenBy(read)[i])
			if ops == nil {
				continue
			}

			text := c.h.ValueText(value)
			return &wrongListing{
				code: code.NonMonotonicRead, ops: append(ops, c.Index(earlier[gone])),
				rule: text + " is back, although the same session had observed its removal",
				why: fmt.Sprintf("%s saw %s, although its session had observed the removal of that value in %s",
					c.describe(read), text, c.describe(earlier[gone])),
			}
		}
	}
	return nil
}

// allPrecede reports whether a write and the earlier ones of its value precede an operation.
func (c *causes) allPrecede(write, op int) bool {
	for write >= 0 && c.At(write).End() < c.At(op).Call {
		write = c.previous[write]
	}
	return write < 0
}

// readsBetween returns the first n reads that follow an operation and return before a time.
func (c *causes) readsBetween(op int, before int64, n int) (reads []int) {
	for i := op; i < c.Len() && c.At(i).Call < before && len(reads) < n; i++ {
		if o := c.At(i); o.F == history.ReadAll && o.Outcome == history.OK &&
			c.At(op).Return < o.Call && o.Return < before {
			reads = append(reads, i)
		}
	}
	return reads
}

// confirmation returns a read that lacks the value of a write after its removal and before a time, or -1.
//
// Unless the removal certainly covers that write, the value may be missing for other reasons: the write or another
// removal may still be in progress.
func (c *causes) confirmation(write, removal int, before int64) int {
	certain := c.certainlyDeletes(removal, write)
	if !certain && !c.allPrecede(write, removal) {
		return -1
	}

	value := c.At(write).Arg
	for _, read := range c.readsBetween(removal, before, c.Len()) {
		inProgress := func(w int) bool { return c.At(w).Call <= c.At(read).Return && c.At(w).End() >= before }
		if !slices.Contains(c.listOf(read), value) && (certain || !slices.ContainsFunc(c.replacers[value], inProgress)) {
			return read
		}
	}
	return -1
}
