package harness

import (
	"context"
	"errors"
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
	all := make([]*keyProbe, len(w.Keys))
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

// shownBy reports whether an answer reflects the latest acknowledged change. It returns true if p.latest is nil.
func (p *keyProbe) shownBy(seen *Replica) bool {
	if p.latest == nil {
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
	run *run
	// slots has one client, or one for each permit: a client that holds a permit may be
	// granted the same one again.
	slots []slot
}

func (r *run) newProber(node int) *prober {
	b := &prober{run: r, slots: make([]slot, max(r.test.Workload.Permits, 1))}
	for i := range b.slots {
		b.slots[i] = slot{node: node, process: firstProber + int32(node*len(b.slots)+i)}
	}
	return b
}

// firstProber is the first process number of probes, beyond those of any history.
const firstProber = 1 << 30

func (b *prober) close() {
	for i := range b.slots {
		b.run.closeClient(&b.slots[i])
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
		seen, err = b.run.readInTxn(ctx, &b.slots[0], p.f, p.key)
	default:
		seen, err = b.run.readKey(ctx, &b.slots[0], p.f, p.key)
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
		if err := b.run.connect(ctx, s); err != nil {
			return taken, err
		}
		got, err := b.run.readKey(ctx, s, p.f, p.key)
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

// connect opens the client of a slot if it has none, within the time limit of an operation.
func (r *run) connect(ctx context.Context, s *slot) error {
	if s.client != nil {
		return nil
	}
	ctx, cancel := r.world.Timeout(ctx, r.test.OpTimeout)
	defer cancel()
	return r.openClient(ctx, s)
}

// wholeLog is the number of records that a poll asks for to get all of them.
const wholeLog = 1 << 20

// readKey performs one operation without recording it, within the time limit of an operation.
func (r *run) readKey(ctx context.Context, s *slot, f history.F, key int32) (seen Replica, err error) {
	op := history.Op{F: f, Key: key, Out: history.Nil, Process: s.process, Node: int16(s.node)}
	if f == history.Poll {
		op.Arg2 = wholeLog
	}
	name := r.test.Workload.Keys[key]
	err = r.afterHistory(ctx, s, func(ctx context.Context) error {
		if all, ok := s.client.(Lister); ok && f.ReturnsList() {
			list, err := all.InvokeAll(ctx, name, &op)
			seen = Replica{Present: list != nil, Values: slices.Clone(list)}
			return err
		}
		err := s.client.Invoke(ctx, name, &op)
		seen = Replica{Present: op.Out != history.Nil, Value: op.Out}
		return err
	})
	return unlessGarbled(seen, err)
}

// readInTxn is readKey in a transaction.
func (r *run) readInTxn(ctx context.Context, s *slot, f history.F, key int32) (Replica, error) {
	txn := []Mop{{F: f, Key: r.test.Workload.Keys[key], Value: history.Nil}}
	err := r.afterHistory(ctx, s, func(ctx context.Context) error { return Transact(ctx, s.client, txn) })
	if f == history.Read {
		return unlessGarbled(Replica{Present: txn[0].Value != history.Nil, Value: txn[0].Value}, err)
	}
	if len(txn[0].List) == 0 {
		return unlessGarbled(Replica{}, err)
	}
	return unlessGarbled(Replica{Present: true, Values: slices.Clone(txn[0].List)}, err)
}

// afterHistory connects a slot if necessary, and calls its client within the time limit of an operation.
func (r *run) afterHistory(ctx context.Context, s *slot, call func(context.Context) error) error {
	if err := r.connect(ctx, s); err != nil {
		return err
	}
	ctx, cancel := r.world.Timeout(ctx, r.test.OpTimeout)
	defer cancel()
	r.steps.Add(1)
	return guard("Client.Invoke", func() error { return call(WithDataType(ctx, r.test.Workload.Type)) })
}

// unlessGarbled turns an answer that cannot be decoded into [history.Garbage].
func unlessGarbled(seen Replica, err error) (Replica, error) {
	if errors.Is(err, ErrGarbled) {
		return Replica{Present: true, Value: history.Garbage}, nil
	}
	return seen, err
}
