package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// This file finds deletes of siblings that were ignored or lost.

// certainlyDeletes reports whether an operation is an acknowledged delete whose client had read a write. A read does
// not identify the write of a repeated value.
func (c *causes) certainlyDeletes(op, write int) bool {
	o := c.At(op)
	return o.F == history.Delete && o.Outcome == history.OK &&
		write >= 0 && c.previous[write] < 0 && slices.Contains(c.seenBy(c.context[op]), write)
}

// conflicts reports whether a delete may have met a change that its client had not seen, by the time at which some
// writes were visible. A store with one version vector for all siblings of a key then keeps all of them.
func (c *causes) conflicts(del int, visible []int, by int64) bool {
	context := c.context[del]
	for _, other := range c.deletes {
		if other != del && c.At(other).Call <= c.At(del).Return && c.At(other).End() >= c.At(context).Call {
			return true
		}
	}

	seen := c.accounted(c.seenBy(context), c.At(context).Return)
	for w := range c.Len() {
		if !seen[w] && c.At(w).Call <= by && (c.acknowledged(w) || slices.Contains(visible, w)) {
			return true
		}
	}
	return false
}

// missedDelete returns the violation of a read that lists a value although a delete of it is due, or nil.
func (c *causes) missedDelete(anomaly code.Code, read int, due func(write, read *history.Op) bool) *wrongListing {
	visible := c.seenBy(read)
	for i, value := range c.listOf(read) {
		for _, del := range c.replacers[value] {
			deleted := del < read && c.certainlyDeletes(del, visible[i]) && due(c.At(del), c.At(read))
			if !deleted || c.conflicts(del, visible, c.At(read).Return) {
				continue
			}

			text := c.h.ValueText(value)
			return &wrongListing{
				code: anomaly, ops: []int{c.Index(visible[i]), c.Index(c.context[del]), c.Index(del)},
				rule: text + " remains, although a client had read and deleted it",
				why:  fmt.Sprintf("%s saw %s, although %s had removed it", c.describe(read), text, c.describe(del)),
			}
		}
	}
	return nil
}

// checkDelete counts an acknowledged delete as lost if every node ends with a value that it had to remove, or whose
// removal a read has confirmed. The visible writes are those of the final values.
func (c *causes) checkDelete(del int, visible []int, l *keyLoss) {
	for _, write := range visible {
		if write < 0 {
			continue
		}
		value := c.At(write).Arg
		if !slices.Contains(c.replacers[value], del) || !l.end.allHave(value) {
			continue
		}

		proof := []int{c.Index(write), c.Index(c.context[del]), c.Index(del)}
		if observer := c.confirmation(write, del, history.Never); observer >= 0 {
			proof = append(proof, c.Index(observer))
		} else if !c.certainlyDeletes(del, write) || c.conflicts(del, visible, history.Never) {
			continue
		}

		l.miss(c.Index(del), func() string { return l.older(value) })
		if l.missing == 1 {
			l.proof = view.Sorted(proof...)
			l.rule = c.h.ValueText(value) + " is there at the end, although a client had read and deleted it"
		}
		return
	}
}
