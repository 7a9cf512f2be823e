package experiment

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// This file records the space-time diagram of a simulated run that broke a claim. The run is repeated, and the
// events that the counterexample's operations cause are collected.

const (
	tracePad  = 2 * time.Millisecond
	traceMost = 4000 // events; a larger diagram is unreadable
)

// collector returns a collector for the messages around a known violation, or nil if no violation has
// operations.
func (r *Run) collector(known *trial.Outcome, test *harness.Test) *collector {
	if known == nil {
		return nil
	}
	v, ops := known.Shown()
	if v == nil {
		return nil
	}
	clients := r.spec.Clients
	if r.spec.scripted() {
		clients += r.spec.Nodes + r.spares()
	}
	c := newCollector(known.Run, v.Key, ops, clients)
	if claim, _ := checkers.Define(v.Claim); claim.Replicas {
		c.to, c.end = math.MaxInt64, math.MaxInt64 // a write may be lost much later
	}
	c.system = test.System
	if d, ok := r.deployed.System.(sim.Describer); ok {
		c.describe = d.Describe
	}
	return c
}

// noted returns a function that gives the trace after the run, or nil for a nil collector.
func (c *collector) noted() func() *results.Trace {
	if c == nil {
		return nil
	}
	return func() *results.Trace {
		c.trace.Sort()
		return &c.trace
	}
}

// collector records the events that selected operations cause, and the nodes' values during that time.
//
// A node acts only on an input, so its messages are attributed to that input. Messages after a sync are
// attributed to the inputs that were unanswered when the sync was requested.
type collector struct {
	world    *sim.World
	system   harness.System // inspects the nodes' values
	describe func(msg any) (key, label, version string)
	history  *history.History
	start    int64 // the world's time at the history's time 0
	from, to int64 // the recorded window, on the history's clock
	end      int64 // later events are recorded only if the operations caused them
	told     []toldOp
	trace    results.Trace
	writes   int // to files

	calls   map[uint64]int                // the operation of a client's request, by its number
	keys    map[string]bool               // the store's keys that the operations use
	sent    map[uint64]results.TraceEvent // messages
	waiting map[int][]cause               // by node, the unanswered inputs since its last sync request
	syncs   map[[2]uint64][]cause         // what waits for a sync, by node and token

	acting  int // the node that received the latest input, or -1
	acted   results.TraceEvent
	led     []cause // the causes of that input
	synced  bool    // that input is a completed sync
	holding []string
}

// toldOp is an operation of the counterexample, with the interval in which its worker ran it.
type toldOp struct {
	op, worker  int
	from, until int64
}

// cause is an operation that reached a node, from another node or (-1) from its client.
type cause struct{ op, from int }

func newCollector(run *harness.Result, key int32, ops []int, clients int) *collector {
	h := run.History
	c := &collector{
		history: h, start: run.Start, from: math.MaxInt64, acting: -1, describe: nameOf,
		trace: results.Trace{Key: key, Ops: ops, Wall: sim.Epoch.UnixNano() + run.Start},
		calls: map[uint64]int{}, keys: map[string]bool{}, sent: map[uint64]results.TraceEvent{},
		waiting: map[int][]cause{}, syncs: map[[2]uint64][]cause{},
	}
	for _, i := range ops {
		o := &h.Ops[i]
		t := toldOp{op: i, worker: int(o.Process) % clients, from: o.Call, until: o.Return}
		if o.Return == history.Never { // it lasts until the client's next operation
			for j := i + 1; j < len(h.Ops); j++ {
				if p := &h.Ops[j]; int(p.Process)%clients == t.worker {
					t.until = p.Call
					break
				}
			}
		}
		c.told = append(c.told, t)
		c.from, c.to = min(c.from, o.Call-int64(tracePad)), max(c.to, o.Call)
		if o.Return != history.Never {
			c.to = max(c.to, o.Return)
		}
	}
	c.end, c.to = c.to, c.to+int64(tracePad)
	return c
}

// nameOf describes the messages of a system that is not a [sim.Describer].
func nameOf(msg any) (key, label, version string) {
	if s, ok := msg.(fmt.Stringer); ok {
		return "", s.String(), ""
	}
	label = fmt.Sprintf("%T", msg)
	return "", label[strings.LastIndexAny(label, ".*")+1:], ""
}

// take receives every event of the sim world. Nodes run between its calls.
func (c *collector) take(e sim.Event) {
	if !c.covers(e.At) {
		return
	}
	t := c.event(e)
	switch e.Kind {
	case sim.EventSend, sim.EventDrop, sim.EventReply, sim.EventSync: // outputs of the acting node
	default:
		c.look(t.At)
		c.acting, c.led, c.synced = -1, nil, false
	}
	var key string
	if e.Msg != nil {
		key, t.Label, t.Version = c.describe(e.Msg)
	}
	switch e.Kind {
	case sim.EventAsk, sim.EventRequest, sim.EventReply, sim.EventAnswer:
		c.call(&t, e.Kind, key)
	case sim.EventSend, sim.EventDrop, sim.EventDeliver:
		c.message(&t, e.Kind, key)
	case sim.EventSync:
		c.syncs[syncOf(e)], c.waiting[e.Node] = c.waiting[e.Node], nil
	case sim.EventSynced:
		c.led, c.synced = c.syncs[syncOf(e)], true
		delete(c.syncs, syncOf(e))
		t.Ops = opsOf(c.led)
		c.acting, c.acted = e.Node, t
	case sim.EventWake:
		c.acting, c.acted = e.Node, t
	case sim.EventBoot, sim.EventCrash, sim.EventPower, sim.EventPause, sim.EventResume, sim.EventClock, sim.EventWipe, sim.EventSpoil:
		c.acting, c.acted = e.Node, t
		c.keep(t)
	}
	if len(t.Ops) > 0 {
		c.keep(t)
	}
}

// covers reports whether a time of the world is near enough to the violation.
func (c *collector) covers(at int64) bool { return c.from <= at-c.start && at-c.start <= c.to }

// event converts an event to its stored form.
func (c *collector) event(e sim.Event) results.TraceEvent {
	return results.TraceEvent{At: e.At - c.start, Kind: e.Kind.String(), Node: e.Node, Peer: e.Peer,
		ID: e.ID, Note: e.Note}
}

// ofPrograms returns the collector's tracer for the program world.
func (c *collector) ofPrograms() *instrument.Trace {
	if c == nil {
		return nil
	}
	return &instrument.Trace{
		Op:         func(worker int, at int64) int { return c.opOf(worker, at-c.start) },
		Elsewhere:  c.elsewhere,
		TakeDetail: c.takeDetail,
	}
}

func (c *collector) takeDetail(e sim.Event, ops []int, d instrument.Detail) {
	if !c.covers(e.At) {
		return
	}
	t := c.event(e)
	t.Label, _ = e.Msg.(string)
	t.Ops, t.File, t.Offset, t.Length = ops, d.File, d.Offset, d.Length
	if len(c.trace.Events) < traceMost {
		t.Stack = c.stackNumber(d.Stack)
	}
	if e.Kind != sim.EventWrite || c.admitWrite(t) {
		c.keep(t)
	}
}

// stackNumber adds a stack to the trace's table unless it is there, and returns its position from 1.
func (c *collector) stackNumber(s stacks.Stack) int {
	if s == nil {
		return 0
	}
	i := slices.IndexFunc(c.trace.Stacks, func(known stacks.Stack) bool { return slices.Equal(known, s) })
	if i < 0 {
		i, c.trace.Stacks = len(c.trace.Stacks), append(c.trace.Stacks, s)
	}
	return i + 1
}

// admitWrite reports whether a write becomes an event. One that continues the previous event is merged into it.
func (c *collector) admitWrite(t results.TraceEvent) bool {
	if n := len(c.trace.Events); n > 0 {
		last := &c.trace.Events[n-1]
		if last.Kind == t.Kind && last.Node == t.Node && last.File == t.File && last.Stack == t.Stack &&
			last.Offset+last.Length == t.Offset && slices.Equal(last.Ops, t.Ops) {
			last.Length += t.Length
			return false
		}
	}
	if c.writes++; c.writes > traceMost/4 { // The rest is for the messages.
		c.trace.Cut = true
		return false
	}
	return true
}

// elsewhere reports that a message names keys, and not the one of the violation.
func (c *collector) elsewhere(message []byte) bool {
	if c.trace.Key < 0 || bytes.Contains(message, []byte(c.history.KeyName(c.trace.Key))) {
		return false
	}
	return slices.ContainsFunc(c.history.Keys, func(key string) bool { return bytes.Contains(message, []byte(key)) })
}

// syncOf names a sync by node and token.
func syncOf(e sim.Event) [2]uint64 { return [2]uint64{uint64(e.Node), e.ID} }

// call attributes a client's request or its response to an operation.
func (c *collector) call(t *results.TraceEvent, kind sim.EventKind, key string) {
	if kind == sim.EventAsk {
		if op := c.opOf(t.Peer, t.At); op >= 0 {
			c.calls[t.ID], c.keys[key] = op, true
		}
	}
	if op, ok := c.calls[t.ID]; ok {
		t.Ops = []int{op}
	}
	switch kind {
	case sim.EventRequest:
		c.act(t, -1)
	case sim.EventReply:
		c.answered(t.Node, -1)
	}
}

// message attributes a message between nodes to operations.
func (c *collector) message(t *results.TraceEvent, kind sim.EventKind, key string) {
	if kind == sim.EventSend {
		t.Ops = c.ledTo(t.Peer, key)
		c.sent[t.ID] = *t
		return
	}
	t.Ops = c.sent[t.ID].Ops
	if kind == sim.EventDeliver {
		c.act(t, t.Peer)
	}
}

// opOf returns the counterexample's operation that a worker is running, or -1.
func (c *collector) opOf(worker int, at int64) int {
	for _, t := range c.told {
		if t.worker == worker && t.from <= at && (at < t.until || t.from == t.until) {
			return t.op
		}
	}
	return -1
}

// act records that a node received an input from another node or a client.
func (c *collector) act(t *results.TraceEvent, from int) {
	for _, op := range t.Ops {
		c.led = append(c.led, cause{op, from})
	}
	c.acting, c.acted = t.Node, *t
	c.waiting[t.Node] = append(c.waiting[t.Node], c.led...)
}

// ledTo returns the operations that caused a message from the acting node.
func (c *collector) ledTo(to int, key string) []int {
	if key != "" && !c.keys[key] {
		return nil // the node handled other keys in the same step
	}
	if !c.synced {
		c.answered(c.acting, to)
		return opsOf(c.led)
	}
	return opsOf(slices.DeleteFunc(slices.Clone(c.led), func(x cause) bool { return x.from >= 0 && x.from != to }))
}

// answered records that a node answered its latest input immediately.
func (c *collector) answered(node, to int) {
	c.waiting[node] = slices.DeleteFunc(c.waiting[node], func(x cause) bool { return x.from == to && slices.Contains(c.led, x) })
}

func opsOf(causes []cause) []int {
	return xslices.SortedSet(xslices.Map(causes, func(x cause) int { return x.op }))
}

// look records the acting node's value if it has changed. The diagram then includes the message that changed it,
// even if no selected operation caused that message.
func (c *collector) look(at int64) {
	if c.trace.Key < 0 || c.world == nil { // nodes start before there is a world to ask
		return
	}
	if c.holding == nil {
		c.holding = make([]string, c.world.Nodes()+c.world.Spares())
		for n := range c.holding {
			c.held(results.TraceEvent{At: at, Node: n, Peer: -1})
		}
		return
	}
	if c.acting < 0 {
		return
	}
	held := results.TraceEvent{At: c.acted.At, Node: c.acting, Peer: -1, Ops: c.acted.Ops}
	if c.held(held) && c.acted.Kind == sim.EventDeliver.String() && len(c.acted.Ops) == 0 {
		if sent, ok := c.sent[c.acted.ID]; ok {
			c.keep(sent)
			c.keep(c.acted)
		}
	}
}

// held records a node's value if it has changed, and reports whether it has.
func (c *collector) held(t results.TraceEvent) bool {
	var held []harness.Replica
	err := c.world.Observe(context.Background(), func(ctx context.Context) (err error) {
		held, err = c.system.Inspect(ctx, c.world, t.Node, []string{c.history.KeyName(c.trace.Key)})
		return err
	})
	if err != nil || len(held) != 1 || held[0].Elsewhere {
		return false // the node is down, or is not a replica
	}
	t.Kind, t.Label, t.Version = "held", "nothing", held[0].Stamp
	if held[0].Present {
		t.Label = results.ReplicaText(c.history, &held[0])
	}
	if now := t.Label + "\x00" + t.Version; now != c.holding[t.Node] {
		c.holding[t.Node] = now
		c.keep(t)
		return true
	}
	return false
}

func (c *collector) keep(t results.TraceEvent) {
	most := traceMost
	if len(t.Ops) == 0 {
		if t.At > c.end {
			return
		}
		most /= 2 // the rest is reserved for the counterexample's operations
	}
	if len(c.trace.Events) >= most {
		c.trace.Cut = true
		return
	}
	c.trace.Events = append(c.trace.Events, t)
}
