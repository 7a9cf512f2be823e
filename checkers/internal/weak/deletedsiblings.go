package weak

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// This file finds deletes of siblings that were ignored or lost.

// contextless returns the deletes and writes, by index into History.Ops, that may have covered less than their process
// had read.
func contextless(in verdict.Input) map[int]bool {
	h := in.History
	if !view.SeveralValues(h) {
		return nil
	}
	if undeclaredContexts(in) {
		return changesWith(h, func(*history.Op) bool { return true })
	}

	lacking := changesWith(h, (*history.Op).PartialContext)
	if len(lacking) > 0 { // A client that sends partial contexts need not mark those of its writes.
		maps.Copy(lacking, changesWith(h, func(o *history.Op) bool { return o.F == history.Write }))
	}

	imported := in.Account == nil && len(h.Phases) == 0
	if !imported {
		maps.Copy(lacking, lackingContext(h))
	}
	return lacking
}

func changesWith(h *history.History, selected func(*history.Op) bool) map[int]bool {
	changes := make(map[int]bool)
	for i := range h.Ops {
		if o := &h.Ops[i]; !o.F.ReadOnly() && selected(o) {
			changes[i] = true
		}
	}
	return changes
}

// lackingContext returns the deletes and writes of a run that are marked as partial, or whose client may have had no
// context. The runner may replace a client, and thus its contexts, within a process: when it moves to another node,
// after a failure or a redirected write, and when a fault ends. The client that serves redirects is also replaced when
// a fault begins.
func lackingContext(h *history.History) map[int]bool {
	type client struct {
		node int16
		read map[[2]int32]int64 // by key and server: when it was last read
	}
	clients := make(map[int32]*client) // by process
	lacking := make(map[int]bool)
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
		case history.Delete, history.Write:
			since, wasRead := c.read[copyOfKey]
			endedSince := func(f history.Fault) bool { return since <= f.End && f.End <= now }
			if o.PartialContext() || !wasRead || slices.ContainsFunc(h.Faults, endedSince) {
				lacking[i] = true
			}

			// Any fault counts, because a history does not list every node that a fault has restarted.
			overlaps := func(f history.Fault) bool { return since <= f.End && f.Start <= h.RecordedTime(o.Return) }
			if server != int(o.Node) && slices.ContainsFunc(h.Faults, overlaps) {
				lacking[i] = true
			}
		}

		if o.Outcome != history.OK || (server != int(o.Node) && !o.F.ReadOnly()) {
			delete(clients, o.Process)
		}
	}
	return lacking
}

// removesSomething reports whether a delete was acknowledged, and its process had read a value.
func (c *causes) removesSomething(del int) bool {
	return c.At(del).Acknowledged() && len(c.seenBy(c.context[del])) > 0
}

// certainlyDeletes reports whether an operation is an acknowledged delete whose client had read a write, or one that
// replaced it.
func (c *causes) certainlyDeletes(op, write int) bool {
	o := c.At(op)
	return o.F == history.Delete && o.Acknowledged() && !c.contextless[c.Index(op)] &&
		c.lineage(c.context[op], write) != nil
}

// removal returns the operations that show that a write or a delete removed a write, as indices into History.Ops.
func (c *causes) removal(op, write int) []int {
	return append(c.lineage(c.context[op], write), c.Index(write), c.Index(c.context[op]), c.Index(op))
}

// lineage returns the operations by which a read certainly includes a write: it lists the value, or that of a write
// which replaced it, directly or not. They are indices into History.Ops, and nil if there is no such certainty. A read
// does not identify the write of a repeated value.
func (c *causes) lineage(read, write int) []int {
	if write < 0 || c.previous[write] >= 0 || len(c.replacers[c.At(write).Arg]) == 0 {
		return nil
	}

	visited := make(map[int]bool)
	var search func(read int) []int
	search = func(read int) []int {
		if read < 0 || c.At(read).Return < c.At(write).Call {
			return nil
		}
		if slices.Contains(c.seenBy(read), write) {
			return []int{c.Index(write), c.Index(read)}
		}

		for _, w := range c.seenBy(read) {
			if w < 0 || visited[w] || c.previous[w] >= 0 {
				continue
			}
			visited[w] = true
			if ops := search(c.context[w]); ops != nil && c.usedContext(w) && !c.listedTogether(w, write) {
				return append(ops, c.Index(w), c.Index(read))
			}
		}
		return nil
	}
	return search(read)
}

// usedContext reports whether a write was sent with the context of its process's last read. After another change, a
// client may have only the context of that change.
func (c *causes) usedContext(write int) bool {
	for op := c.context[write] + 1; op < write; op++ {
		if c.At(op).Process == c.At(write).Process && !c.At(op).F.ReadOnly() {
			return false
		}
	}
	return !c.contextless[c.Index(write)]
}

// listedTogether reports whether some read has the values of two writes, which shows that neither replaced the other.
func (c *causes) listedTogether(a, b int) bool {
	return slices.ContainsFunc(c.reads, func(read int) bool {
		return slices.Contains(c.listOf(read), c.At(a).Arg) && slices.Contains(c.listOf(read), c.At(b).Arg)
	})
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
		for _, del := range c.deletes {
			deleted := del < read && due(c.At(del), c.At(read)) && c.certainlyDeletes(del, visible[i])
			if !deleted || c.conflicts(del, visible, c.At(read).Return) {
				continue
			}

			text := c.h.ValueText(value)
			return &wrongListing{
				code: anomaly, ops: c.removal(del, visible[i]),
				rule: text + " remains, although " + c.describeDeletion(del, visible[i]),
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
		proof := c.removal(del, write)
		if observer := c.confirmation(write, del, history.Never); observer >= 0 {
			proof = append(proof, c.Index(observer))
		} else if c.conflicts(del, visible, history.Never) {
			continue
		}

		l.miss(c.Index(del), func() string { return l.older(value) })
		if l.missing == 1 {
			l.proof = view.Sorted(proof...)
			l.rule = c.h.ValueText(value) + " is there at the end, although " + c.describeDeletion(del, write)
		}
		return
	}
}

// describeDeletion returns a clause that says how a delete covers a write.
func (c *causes) describeDeletion(del, write int) string {
	if slices.Contains(c.seenBy(c.context[del]), write) {
		return "a client had read and deleted it"
	}
	return "a client had read and deleted the value that replaced it"
}
