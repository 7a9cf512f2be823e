package sim

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// Errors of [World.Call], for use with errors.Is. A call that times out returns its context's
// error.
var (
	// ErrRefused means that the node was down when the request arrived. It is definite: the request was
	// not executed.
	ErrRefused = errors.New("connection refused")
	// ErrReset means that the node's process died while it held the request.
	ErrReset = errors.New("connection reset")
)

// call is one request of a client, from its sending until its answer arrives
// (or the news that there will be none), whether or not the client still
// waits.
type call struct {
	gen     uint32 // tells one user of the slot from the next
	number  uint64 // for people
	node    int32
	pos     int32         // place in the node's requests
	task    *virtual.Task // nil: the client has given up
	served  bool          // the node has it
	silent  uint64        // refused or reset, where nobody is there to tell it
	done    bool
	backoff uint8 // how often the time until it is sent again has doubled
	resp    any
	err     error
}

const (
	slotBits = 32
	slotMask = 1<<slotBits - 1
)

// What became of a request, in the item of its answer.
const (
	answered = iota
	refused
	reset
)

// Call sends a client request to a node and waits for the node's Host.Reply. A definite error (see
// [harness.IsDefinite]) means that the node never received the request. After any other error the
// node may still execute it, as a paused node does when it resumes.
func (w *World) Call(ctx context.Context, node int, req any) (any, error) {
	if w.observed {
		return nil, harness.Definite(fmt.Errorf("sim: a request would change what is observed: read the node's memory instead: %w", errors.ErrUnsupported))
	}
	m, err := w.machine(node)
	if err != nil {
		return nil, harness.Definite(err)
	}
	if t := w.loop.Current(); t != nil {
		return w.call(ctx, t, m, req)
	}
	var resp any
	err = w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) (err error) {
		resp, err = w.call(ctx, t, m, req)
		return err
	})
	return resp, err
}

func (w *World) call(ctx context.Context, t *virtual.Task, m *machine, req any) (any, error) {
	c, err := t.Enter(ctx)
	if err != nil {
		return nil, harness.Definite(fmt.Errorf("sim: node %d: the request was not sent: %w", m.id, err))
	}
	w.stats.Calls++
	var slot uint32
	if n := len(w.freeCalls); n > 0 {
		slot = w.freeCalls[n-1]
		w.freeCalls = w.freeCalls[:n-1]
	} else {
		slot = uint32(len(w.calls))
		w.calls = append(w.calls, call{gen: 1})
	}
	k := &w.calls[slot]
	k.number, k.task, k.node = w.stats.Calls, t, int32(m.id)
	w.sendRequest(m, uint64(k.gen)<<slotBits|uint64(slot), req)
	if w.cfg.Trace != nil {
		w.trace(Event{Kind: EventAsk, Node: m.id, Peer: t.Worker(), ID: k.number, Msg: req})
	}

	for !w.calls[slot].done && c.Err() == nil {
		t.Park("the answer to a call")
	}
	t.Leave(c)

	k = &w.calls[slot]
	k.task = nil
	if !k.done {
		err := fmt.Errorf("sim: node %d: no answer: %w", m.id, c.Err())
		if k.silent == refused {
			err = harness.Definite(err)
		}
		if k.silent != answered { // else the slot is free when the request has run its course
			w.freeCall(slot)
		}
		return nil, err
	}
	resp, err := k.resp, k.err
	w.freeCall(slot)
	return resp, err
}

func (w *World) freeCall(slot uint32) {
	w.calls[slot] = call{gen: w.calls[slot].gen + 1}
	w.freeCalls = append(w.freeCalls, slot)
}

// serve hands a request that has arrived to the node.
func (w *World) serve(m *machine, id uint64, req any) {
	if !m.up {
		w.answer(m, id, nil, refused)
		return
	}
	slot := uint32(id & slotMask)
	k := &w.calls[slot]
	k.served = true
	k.pos = int32(len(m.requests))
	m.requests = append(m.requests, slot)
	if w.cfg.Trace != nil {
		w.trace(Event{Kind: EventRequest, Node: m.id, Peer: -1, ID: k.number, Msg: req})
	}
	w.reach.arrived(m, req)
	w.watch.asked(m, slot, req)
	m.work++
	w.acting = m
	m.node.Request(id, req)
	w.acting = nil
}

// reply is Host.Reply.
func (w *World) reply(m *machine, id uint64, resp any) {
	slot := id & slotMask
	if slot >= uint64(len(w.calls)) {
		return
	}
	k := &w.calls[slot]
	if k.gen != uint32(id>>slotBits) || !k.served || k.node != int32(m.id) {
		return
	}
	last := len(m.requests) - 1
	moved := m.requests[last]
	m.requests[k.pos] = moved
	w.calls[moved].pos = k.pos
	m.requests = m.requests[:last]
	k.served = false
	if w.cfg.Trace != nil {
		w.trace(Event{Kind: EventReply, Node: m.id, Peer: -1, ID: k.number, Msg: resp})
	}
	w.watch.answered(m, uint32(slot), resp)
	w.answer(m, id, resp, answered)
}

// answer sends the client what became of its request. A machine without power tells nobody.
func (w *World) answer(m *machine, id uint64, resp any, how uint64) {
	if m.off {
		w.silence(uint32(id&slotMask), how)
		return
	}
	w.sendAnswer(m, id, resp, how)
}

// silence leaves a request without an answer: its client waits until it gives up, or the
// machine is on again.
func (w *World) silence(slot uint32, how uint64) {
	if k := &w.calls[slot]; k.task != nil {
		k.silent = how
	} else {
		w.freeCall(slot)
	}
}

// breakSilence tells clients what has become of their requests to a machine that is on again,
// as TCP does when it sends them once more.
func (w *World) breakSilence(m *machine) {
	for slot := range w.calls {
		if k := &w.calls[slot]; k.silent != answered && k.node == int32(m.id) {
			how := k.silent
			k.silent = answered
			w.answer(m, uint64(k.gen)<<slotBits|uint64(slot), nil, how)
		}
	}
}

// returned is the arrival of an answer at the client.
func (w *World) returned(m *machine, id uint64, resp any, how uint64) {
	slot := uint32(id & slotMask)
	k := &w.calls[slot]
	if w.cfg.Trace != nil {
		e := Event{Kind: EventAnswer, Node: m.id, Peer: -1, ID: k.number, Msg: resp}
		switch how {
		case refused:
			e.Note = ErrRefused.Error()
		case reset:
			e.Note = ErrReset.Error()
		}
		w.trace(e)
	}
	if k.task == nil {
		w.freeCall(slot)
		return
	}
	switch how {
	case refused:
		k.err = m.errRefused
	case reset:
		k.err = m.errReset
	}
	k.resp, k.done = resp, true
	w.loop.Wake(k.task)
}
