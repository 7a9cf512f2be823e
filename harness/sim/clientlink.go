package sim

import "github.com/assay-chaos/assay/harness"

// Clients have connections, unlike nodes: a request or an answer that is dropped is sent again,
// later and later as TCP does it, and none arrives twice.
const maxBackoff = 9

// indexOf returns where a link is in World.links. Those of the clients come last.
func (w *World) indexOf(l harness.Link) int {
	switch harness.Clients {
	case l.From:
		return w.linkIndex(len(w.machines), l.To)
	case l.To:
		return w.linkIndex(len(w.machines)+1, l.From)
	}
	return w.linkIndex(l.From, l.To)
}

func (w *World) fromClients(m *machine) *link {
	return &w.links[w.indexOf(harness.Link{From: harness.Clients, To: m.id})]
}

func (w *World) toClients(m *machine) *link {
	return &w.links[w.indexOf(harness.Link{From: m.id, To: harness.Clients})]
}

// passes reports whether what has come to the end of a link gets through, and counts it if so.
func (l *link) passes() bool {
	if l.cuts > 0 {
		return false
	}
	l.traffic.Delivered++
	return true
}

func (w *World) sendRequest(m *machine, id uint64, req any) {
	l := w.fromClients(m)
	at := w.Now() + l.distance.Delay() + w.drawDelay(w.clientDelay, m.toRand.Uint64())
	l.traffic.Sent++
	bad := l.bad
	if bad == nil {
		l.distance.Record(w.Now(), at)
		w.requestAt(at, m, id, req)
		return
	}
	fate := bad.Send(w.Now(), messageBytes)
	fate.Distance = l.distance.Delay()
	if fate.Lost {
		bad.Lose()
		w.retransmit(id, func() { w.sendRequest(m, id, req) })
		return
	}
	l.distance.Record(w.Now(), at+fate.Late)
	w.loop.At(at+fate.Late, func() {
		if l.cuts == 0 {
			bad.Arrive(fate, w.Now())
		}
		w.requestAt(w.Now(), m, id, req)
	})
}

func (w *World) requestAt(at int64, m *machine, id uint64, req any) {
	it, _ := w.loop.Push(at, kindRequest)
	it.Node, it.ID, it.Msg, it.Aux = int32(m.id), id, req, 0
}

func (w *World) sendAnswer(m *machine, id uint64, resp any, how uint64) {
	l := w.toClients(m)
	at := w.Now() + l.distance.Delay() + w.drawDelay(w.clientDelay, m.fromRand.Uint64())
	l.traffic.Sent++
	if bad := l.bad; bad != nil {
		fate := bad.Send(w.Now(), messageBytes)
		fate.Distance = l.distance.Delay()
		if fate.Lost {
			bad.Lose()
			w.retransmit(id, func() { w.sendAnswer(m, id, resp, how) })
			return
		}
		at += fate.Late
		w.loop.At(at, func() {
			if l.cuts == 0 {
				bad.Arrive(fate, w.Now())
			}
		})
	}
	l.distance.Record(w.Now(), at)
	it, _ := w.loop.Push(at, kindAnswer)
	it.Node, it.ID, it.Msg, it.Aux = int32(m.id), id, resp, how
}

// retransmit calls send after a while, unless the client has given the call up by then.
func (w *World) retransmit(id uint64, send func()) {
	slot := uint32(id & slotMask)
	k := &w.calls[slot]
	w.later(harness.TCPRetransmission<<k.backoff, func() {
		if w.calls[slot].task == nil {
			w.freeCall(slot)
		} else {
			send()
		}
	})
	k.backoff = min(k.backoff+1, maxBackoff)
}
