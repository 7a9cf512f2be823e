package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// This file finds deletes of siblings that were ignored or lost.

// contextless returns the deletes, by index into History.Ops, that may have covered less than their process had read.
func contextless(in verdict.Input) map[int]bool {
	h := in.History
	if !view.SeveralValues(h) {
		return nil
	}
	if in.Account == nil && len(h.Phases) == 0 { // Another tool has recorded the history.
		return deletesWith(h, (*history.Op).PartialContext)
	}
	if undeclaredContexts(in) {
		return deletesWith(h, func(*history.Op) bool { return true })
	}
	return lackingContext(h)
}

func deletesWith(h *history.History, selected func(*history.Op) bool) map[int]bool {
	deletes := make(map[int]bool)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Delete && selected(o) {
			deletes[i] = true
		}
	}
	return deletes
}

// lackingContext returns the deletes of a run that are marked as partial, or whose client may have had no context. The
// runner may replace a client, and thus its contexts, within a process: when it moves to another node, after a failure
// or a redirected write, and when a fault ends.
func lackingContext(h *history.History) map[int]bool {
	type client struct {
		node int16
		read map[[2]int32]int64 // by key and server: when it was last read
	}
	clients := make(map[int32]*client) // by process
	deletes := make(map[int]bool)
	for i := range h.Ops {
		o := &h.Ops[i]
		c := clients[o.Process]
		if c == nil || c.node != o.Node {
			c = &client{o.Node, make(map[[2]int32]int64)}
			clients[o.Process] = c
		}

		now := h.RecordedTime(o.Call)
		server, known := o.Server()
		if !known {
			server = int(o.Node)
		}

		copyOfKey := [2]int32{o.Key, int32(server)} // A redirected operation uses another client.
		switch o.F {
		case history.ReadAll:
			c.read[copyOfKey] = now
		case history.Delete:
			since, wasRead := c.read[copyOfKey]
			endedSince := func(f history.Fault) bool { return since <= f.End && f.End <= now }
			deletes[i] = o.PartialContext() || !wasRead || slices.ContainsFunc(h.Faults, endedSince)
		}

		if o.Outcome != history.OK || (server != int(o.Node) && !o.F.ReadOnly()) {
			delete(clients, o.Process)
		}
	}
	return deletes
}

// removesSomething reports whether a delete was acknowledged, and its process had read a value.
func (c *causes) removesSomething(del int) bool {
	return c.At(del).Outcome == history.OK && len(c.seenBy(c.context[del])) > 0
}

// certainlyDeletes reports whether an operation is an acknowledged delete whose client had read a write. A read does
// not identify the write of a repeated value.
func (c *causes) certainlyDeletes(op, write int) bool {
	o := c.At(op)
	return o.F == history.Delete && o.Outcome == history.OK && !c.contextless[c.Index(op)] &&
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
		if !c.certainlyDeletes(del, write) || !l.end.allHave(c.At(write).Arg) {
			continue
		}

		value := c.At(write).Arg
		proof := []int{c.Index(write), c.Index(c.context[del]), c.Index(del)}
		if observer := c.confirmation(write, del, history.Never); observer >= 0 {
			proof = append(proof, c.Index(observer))
		} else if c.conflicts(del, visible, history.Never) {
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
