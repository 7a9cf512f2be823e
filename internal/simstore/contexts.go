package simstore

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/store/replica"
)

// This file is the variation mixed-contexts. The checkers let a write replace what its process has last
// read, or less. Every context that a client chooses here keeps to that, if the store is correct.

// recentContexts is how many contexts of a key the clients of a run remember together.
const recentContexts = 16

// context returns the context of a write or delete. The nanoseconds of its call decide which one.
func (c *simSiblings) context(key string, op *history.Op) replica.Context {
	fresh := c.seen[key]
	if !c.mixedContexts {
		return fresh
	}
	switch op.Call % 8 {
	case 0:
		return nil
	case 1, 2: // a stale one, which any client may have got from any node
		recent := c.shared.contexts[key]
		for i := range recent {
			if stale := recent[(int64(i)+op.Call/8)%int64(len(recent))]; covers(fresh, stale) && !slices.Equal(fresh, stale) {
				return stale
			}
		}
	case 3, 4:
		if ofPut, ok := c.put[key]; ok {
			return ofPut
		}
	}
	return fresh
}

// remember keeps the context of a reply for later requests.
func (c *simSiblings) remember(key string, q replica.Request, p replica.Reply) {
	if !c.mixedContexts || p.Siblings == nil {
		return
	}
	recent := append(c.shared.contexts[key], p.Siblings.Context)
	c.shared.contexts[key] = recent[max(0, len(recent)-recentContexts):]
	switch q.Op {
	case replica.Get:
		delete(c.put, key)
	case replica.Put: // no read has returned the new value, so the next write must not replace it
		c.put[key] = withoutLast(p.Siblings.Context, replica.Dot{Node: p.Stamp.Node, Boot: p.Stamp.Boot, Seq: p.Stamp.Seq})
	}
}

// covers reports whether each range of part lies within a range of whole.
func covers(whole, part replica.Context) bool {
	upTo := func(a, b replica.Dot) bool { return a.Boot < b.Boot || a.Boot == b.Boot && a.Seq <= b.Seq }
	return !slices.ContainsFunc(part, func(p replica.Range) bool {
		return !slices.ContainsFunc(whole, func(w replica.Range) bool {
			return w.First.Node == p.First.Node && upTo(w.First, p.First) && upTo(p.Last, w.Last)
		})
	})
}

// withoutLast returns a context without the dot that ends one of its ranges.
func withoutLast(c replica.Context, d replica.Dot) (rest replica.Context) {
	for _, r := range c {
		if r.Last == d {
			if r.First == d {
				continue
			}
			r.Last.Seq--
		}
		rest = append(rest, r)
	}
	return rest
}
