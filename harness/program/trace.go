package program

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/simevent"
	"github.com/assay-chaos/assay/harness/program/internal/dissect"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// tracer attributes the programs' messages to operations.
//
// A program wakes on an input: a message, a completed sync or a connection. Everything that it sends before it
// blocks again is attributed to that input. Only a response can be matched to its request exactly.
type tracer struct {
	Trace
	w           *World
	programs    []activity // by machine
	connections map[*machine.Connection]*connection
	syncs       map[[2]uint64]tracedSync // by machine and number
	answered    map[int]bool             // operations whose clients have an answer
	messages    uint64
}

// tracedSync is a sync for which operations wait.
type tracedSync struct {
	Detail
	ops []int
}

// activity is what one program does, from one wait to the next.
type activity struct {
	number  int
	led     []int // the operations that caused this activity
	pending []int // unanswered operations that arrived since the last sync began
}

// connection is the traced state of one connection.
type connection struct {
	dissect.Conn
	dialed    []int // the operations that caused the dial
	exchanges map[uint32]*exchange
	ways      [2]way // from the client, from the server
}

// exchange is a request and its response. Each may span several messages.
type exchange struct {
	requests, answers int
	ops               []int // the operations that caused the latest request
}

// way is one direction of a connection.
type way struct {
	sent, received int // bytes
	open           []*message
}

// message is the data that a program sends in one exchange before it blocks again.
type message struct {
	dissect.Part
	id       uint64
	from, to int
	at       int64
	activity int   // of the sender
	end      int   // the offset of its last byte in the stream
	ops      []int // the operations that caused it
	begun    bool  // its send event has been reported
	lost     bool
	stack    Stack // of the sender
}

func newTracer(w *World, t *Trace) *tracer {
	return &tracer{
		Trace: *t, w: w, programs: make([]activity, len(w.nodes)+1),
		connections: map[*machine.Connection]*connection{}, syncs: map[[2]uint64]tracedSync{}, answered: map[int]bool{},
	}
}

func (t *tracer) emit(e simevent.Event, ops []int, d Detail) {
	if t.TakeDetail != nil {
		t.TakeDetail(e, ops, d)
	} else {
		t.Take(e, ops)
	}
}

// stack returns the stack of a node's present host call, if traced operations have led to it.
func (t *tracer) stack(machine int, ops []int) Stack {
	if t.TakeDetail == nil || len(ops) == 0 || machine == t.clients() {
		return nil
	}
	return t.w.nodes[machine].Stack()
}

// concerned returns ops, unless the bytes show that they belong to other operations.
func (t *tracer) concerned(ops []int, b []byte) []int {
	if len(ops) > 0 && t.Elsewhere != nil && t.Elsewhere(b) {
		return nil
	}
	return ops
}

// take returns the callback for when the client program reads a worker's request.
func (t *tracer) take(worker int) func() {
	if t == nil {
		return nil
	}
	return func() {
		if op := t.Op(worker, t.w.Now()); op >= 0 {
			t.programs[t.clients()].comes([]int{op})
		}
	}
}

// turn attributes the next activity of the clients' machine to a worker's [Direct] client.
func (t *tracer) turn(worker int) {
	if t != nil {
		t.Woken(t.clients())
		t.take(worker)()
	}
}

// clients is the machine of the clients' program.
func (t *tracer) clients() int { return len(t.w.nodes) }

// comes records that a program received an input that the operations caused.
func (a *activity) comes(ops []int) {
	a.led, a.pending = union(a.led, ops), union(a.pending, ops)
}

func union(a, b []int) []int {
	if len(b) == 0 {
		return a
	}
	return xslices.SortedSet(a, b)
}

// Fault implements [machine.Observer].
func (t *tracer) Fault(machine int, kind simevent.Kind, note string) {
	if kind == simevent.Boot || kind == simevent.Crash || kind == simevent.Power {
		t.programs[machine] = activity{number: t.programs[machine].number + 1}
	}
	if machine != t.clients() {
		t.emit(simevent.Event{At: t.w.Now(), Kind: kind, Node: machine, Peer: -1, Note: note}, nil, Detail{})
	}
}

// Woken implements [machine.Observer].
func (t *tracer) Woken(machine int) {
	a := &t.programs[machine]
	a.number++
	a.led = nil
}

// Dialed implements [machine.Observer]. Only an attempt that is lost is told: otherwise
// requests follow.
func (t *tracer) Dialed(at int64, c *machine.Connection) (lost func()) {
	ops := t.programs[c.Client].led
	t.connections[c] = &connection{dialed: ops, exchanges: map[uint32]*exchange{}}
	t.messages++
	m := &message{Part: dissect.Part{Name: "connect"}, id: t.messages, from: c.Client, to: c.Server, at: at, ops: ops,
		stack: t.stack(c.Client, ops)}
	return func() { t.drop(m) }
}

// Connected implements [machine.Observer].
func (t *tracer) Connected(c *machine.Connection) {
	t.programs[c.Client].comes(t.connections[c].dialed)
}

// Sent implements [machine.Observer].
func (t *tracer) Sent(at int64, on *machine.Connection, client bool, b []byte) (lost func()) {
	c, from, to := t.connections[on], on.Client, on.Server
	way := &c.ways[0]
	if !client {
		from, to, way = to, from, &c.ways[1]
	}
	doing := &t.programs[from]
	led := t.concerned(doing.led, b)
	way.sent += len(b)
	var said []*message
	for _, p := range c.Write(client, b) {
		i := slices.IndexFunc(way.open, func(m *message) bool { return m.Exchange == p.Exchange && m.activity == doing.number })
		if i < 0 {
			i = len(way.open)
			t.messages++
			way.open = append(way.open, &message{
				Part: dissect.Part{Exchange: p.Exchange, Answer: p.Answer}, id: t.messages, from: from, to: to, at: at,
				activity: doing.number, ops: c.ledTo(p, led, doing),
			})
			way.open[i].stack = t.stack(from, way.open[i].ops)
		}
		m := way.open[i]
		m.Join(p)
		m.end = way.sent
		said = append(said, m)
	}
	return func() {
		for _, m := range said {
			t.drop(m)
		}
	}
}

// ledTo returns the operations that caused a new message: those of the sender's current activity, or those of
// the request that it answers.
func (c *connection) ledTo(p dissect.Part, led []int, doing *activity) []int {
	x := c.exchanges[p.Exchange]
	if x == nil {
		x = &exchange{}
		c.exchanges[p.Exchange] = x
	}
	if !p.Answer {
		x.requests++
		x.ops = led
		return led
	}
	x.answers++
	if p.Asked == "" || x.requests != 1 || x.answers != 1 { // a stream
		return led
	}
	doing.pending = slices.DeleteFunc(slices.Clone(doing.pending), func(op int) bool { return slices.Contains(x.ops, op) })
	return x.ops
}

// Received implements [machine.Observer].
func (t *tracer) Received(at int64, on *machine.Connection, client bool, n int) {
	way := &t.connections[on].ways[0]
	if client {
		way = &t.connections[on].ways[1]
	}
	way.received += n
	way.open = slices.DeleteFunc(way.open, func(m *message) bool {
		if m.end > way.received {
			return false
		}
		t.programs[m.to].comes(m.ops)
		t.tell(m, simevent.Deliver, at, "")
		return true
	})
}

// Posted implements [machine.Observer].
func (t *tracer) Posted(at int64, from, to int, b []byte) (ended func(at int64, read bool)) {
	ops := t.concerned(t.programs[from].led, b)
	if len(ops) == 0 && !t.All {
		return nil
	}
	t.messages++
	name := textfmt.Plural(len(b), "byte")
	m := &message{Part: dissect.Part{Name: name}, id: t.messages, from: from, to: to, at: at, ops: ops, stack: t.stack(from, ops)}
	return func(at int64, read bool) {
		if !read {
			t.drop(m)
			return
		}
		t.programs[to].comes(ops)
		t.tell(m, simevent.Deliver, at, "")
	}
}

// Wrote implements [machine.Observer]. A program may defer a write, so it also belongs to the operations
// that the next sync will be for.
func (t *tracer) Wrote(at int64, machine int, file machine.Named, offset int64, b []byte) {
	if t.TakeDetail == nil || machine == t.clients() || len(b) == 0 {
		return
	}
	a := &t.programs[machine]
	if ops := t.concerned(union(a.led, t.unanswered(a.pending)), b); len(ops) > 0 {
		t.emit(simevent.Event{At: at, Kind: simevent.Write, Node: machine, Peer: -1}, ops,
			Detail{Stack: t.stack(machine, ops), File: file.Path(), Offset: offset, Length: int64(len(b))})
	}
}

func (t *tracer) unanswered(ops []int) []int {
	return slices.DeleteFunc(slices.Clone(ops), func(op int) bool { return t.answered[op] })
}

// Syncing implements [machine.Observer]. One sync may lead to the next: a commit is often
// that of the data, and then that of what points to it.
func (t *tracer) Syncing(machine int, sync uint64, file machine.Named) {
	a := &t.programs[machine]
	if ops := union(a.pending, a.led); len(ops) > 0 {
		s := tracedSync{ops: ops}
		if t.TakeDetail != nil {
			s.Stack, s.File = t.stack(machine, ops), file.Path()
		}
		t.syncs[[2]uint64{uint64(machine), sync}] = s
	}
	a.pending = nil
}

// Synced implements [machine.Observer]. A program syncs for many operations at once, and for
// those that have their answer nobody waits any more.
func (t *tracer) Synced(at int64, machine int, sync uint64) {
	id := [2]uint64{uint64(machine), sync}
	s := t.syncs[id]
	ops := t.unanswered(s.ops)
	delete(t.syncs, id)
	if len(ops) > 0 {
		t.programs[machine].led = union(t.programs[machine].led, ops)
		t.emit(simevent.Event{At: at, Kind: simevent.Synced, Node: machine, Peer: -1, ID: sync}, ops, s.Detail)
	}
}

// drop reports a lost message. A retransmission is reported only if it arrives.
func (t *tracer) drop(m *message) {
	if m.lost || max(m.from, m.to) == t.clients() {
		return
	}
	m.lost = true
	why := "the link is cut"
	if t.w.cluster.Carried(m.from, m.to).Effect == harness.LinkLoss {
		why = "the link loses messages"
	}
	if !t.w.nodes[m.to].Machine.Status().Up {
		why = "the node is down"
	}
	t.tell(m, simevent.Drop, t.w.Now(), why)
}

// tell reports a message's delivery or loss, after its send event.
func (t *tracer) tell(m *message, end simevent.Kind, at int64, note string) {
	if len(m.ops) == 0 && !t.All || m.from == m.to {
		return
	}
	begin, node, peer := simevent.Send, m.to, m.from
	switch t.clients() {
	case m.from:
		begin, end, peer = simevent.Ask, simevent.Request, -1
	case m.to:
		begin, end, node, peer = simevent.Reply, simevent.Answer, m.from, -1
		for _, op := range m.ops {
			t.answered[op] = true
		}
	}
	if !m.begun {
		m.begun = true
		e := simevent.Event{At: m.at, Kind: begin, Node: node, Peer: peer, ID: m.id, Msg: m.String()}
		if begin == simevent.Send {
			e.Node, e.Peer = peer, node
		}
		t.emit(e, m.ops, Detail{Stack: m.stack})
	}
	t.emit(simevent.Event{At: at, Kind: end, Node: node, Peer: peer, ID: m.id, Msg: m.String(), Note: note}, m.ops, Detail{})
}
