package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// A keyProbe is how one key is read back after the history has ended. It uses the workload's own
// operations, so it works for native and for layered clients.
type keyProbe struct {
	key int32
	// f is a read, a removal, a Generate or an Acquire.
	f history.F
	// inTxn means that f is sent as the only micro-operation of a transaction.
	inTxn bool
	// ordered means that the order of the values is significant.
	ordered bool
	// writes counts the operations that may have changed the key.
	writes int
	// latest is the acknowledged change that ended last; nil if there is none, or if an answer
	// cannot be compared with it alone.
	latest *history.Op
}

// changes reports whether probing changes the key, in which case the members' answers must be combined.
func (p *keyProbe) changes() bool { return !p.f.ReadOnly() }

// probesOf returns a probe for each key that was written, in the order of the keys.
func probesOf(h *history.History, w *Workload) []*keyProbe {
	var read history.F
	if i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.F == history.Read || o.F == history.ReadAll }); i >= 0 {
		read = h.Ops[i].F
	}
	if read == 0 && len(h.Keys) > len(w.Keys) { // a script has written registers, and read none
		read = history.Read
	}
	all := make([]*keyProbe, len(h.Keys))
	note := func(p keyProbe) *keyProbe {
		if all[p.key] == nil {
			all[p.key] = &p
		}
		all[p.key].writes++
		return all[p.key]
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Outcome == history.Fail {
			continue
		}
		switch o.F {
		case history.Transact:
			for _, m := range h.TxnOf(o) {
				switch m.F {
				case history.Write:
					note(keyProbe{key: m.Key, f: history.Read, inTxn: true})
				case history.Append:
					note(keyProbe{key: m.Key, f: history.ReadAll, inTxn: true})
				}
			}
		case history.Write, history.CAS, history.Delete, history.Add:
			p := note(keyProbe{key: o.Key, f: read})
			counts := o.F == history.Add && read == history.Read
			if o.Outcome == history.OK && !counts && (p.latest == nil || o.Return >= p.latest.Return) {
				p.latest = o
			}
		case history.Remove:
			note(keyProbe{key: o.Key, f: read}).latest = nil // It may have removed what the latest change added.
		case history.Transfer:
			note(keyProbe{key: o.Key, f: history.ReadAll, ordered: true})
		case history.Send:
			note(keyProbe{key: o.Key, f: history.Poll, ordered: true})
		case history.Raise:
			note(keyProbe{key: o.Key, f: history.Read})
		case history.Enqueue:
			note(keyProbe{key: o.Key, f: history.Dequeue})
		case history.Push:
			note(keyProbe{key: o.Key, f: history.Pop})
		case history.Generate:
			note(keyProbe{key: o.Key, f: history.Generate})
		case history.Acquire:
			if w.Permits > 0 {
				note(keyProbe{key: o.Key, f: history.Acquire})
			}
		}
	}
	return slices.DeleteFunc(all, func(p *keyProbe) bool { return p == nil || p.f == 0 })
}

// shownBy reports whether an answer reflects the latest acknowledged change. It returns true if p.latest is nil,
// or a delete that need not have had an effect.
func (p *keyProbe) shownBy(seen *Replica) bool {
	if p.latest == nil || p.latest.FoundAbsent() {
		return true
	}
	left := leftBy(p.latest)
	if seen.Values != nil {
		return slices.Contains(seen.Values, left)
	}
	return seen.Present == (left != history.Nil) && (!seen.Present || seen.Value == left)
}

// leftBy returns the value that op stores or adds, or history.Nil for a deletion.
func leftBy(op *history.Op) history.Value {
	switch op.F {
	case history.CAS:
		return op.Arg2
	case history.Delete:
		return history.Nil
	}
	return op.Arg
}

// A prober performs probes at one member.
type prober struct {
	conns *connector

	// slots has one client, or one for each permit: a client that holds a permit may be
	// granted the same one again.
	slots []slot
}

func (fr *finalReader) newProber(node int) *prober {
	b := &prober{conns: fr.conns, slots: make([]slot, max(fr.test.Workload.Permits, 1))}
	for i := range b.slots {
		b.slots[i] = slot{node: node, process: firstProber + int32(node*len(b.slots)+i)}
	}
	return b
}

// firstProber is the first process number of probes, beyond those of any history.
const firstProber = 1 << 30

func (b *prober) close() {
	for i := range b.slots {
		b.slots[i].closeClient()
	}
}

// perform probes a key. A probe that changes the key returns the values that it obtained, even with an error.
func (b *prober) perform(ctx context.Context, p *keyProbe) (seen Replica, err error) {
	switch {
	case p.changes():
		seen.Values, err = b.take(ctx, p)
		seen.Present = len(seen.Values) > 0
		return seen, err
	case p.inTxn:
		seen, err = b.conns.readInTxn(ctx, &b.slots[0], p.f, p.key)
	default:
		seen, err = b.conns.readKey(ctx, &b.slots[0], p.f, p.key)
	}
	if !p.ordered {
		slices.Sort(seen.Values)
	}
	return seen, err
}

// take drains a container, generates one identifier, or acquires the free permits of a semaphore.
func (b *prober) take(ctx context.Context, p *keyProbe) (taken history.List, err error) {
	for n := 0; ; n++ {
		s := &b.slots[0]
		switch {
		case p.f == history.Generate && n == 1, p.f == history.Acquire && n == len(b.slots):
			return taken, nil
		case p.f == history.Acquire:
			s = &b.slots[n]
		case n > 2*p.writes+16: // allows for elements that are delivered again
			return taken, fmt.Errorf("it is not empty after %d removals, although only %d elements were inserted", n, p.writes)
		}
		if err := b.conns.connect(ctx, s); err != nil {
			return taken, err
		}
		got, err := b.conns.readKey(ctx, s, p.f, p.key)
		switch {
		case err != nil && !IsDefinite(err):
			return append(taken, history.Other), err
		case p.f == history.Acquire && err != nil: // no permit is free
			return taken, nil
		case p.f == history.Acquire:
			taken = append(taken, 1)
		case err != nil || !got.Present:
			return taken, err
		default:
			taken = append(taken, got.Value)
		}
	}
}
