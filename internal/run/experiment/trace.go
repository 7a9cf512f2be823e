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
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// This file makes the space-time diagram of a simulated run that broke a claim:
// the run is made again, which gives the same history, and this time it is written
// down what the operations that contradict each other lead to at the nodes.

const (
	tracePad  = 2 * time.Millisecond
	traceMost = 4000 // events; a picture of more shows nothing
)

// collector returns what notes the messages around a violation that is known; nil if there is
// none that operations show.
func (r *Run) collector(known *trial.Outcome, test *harness.Test) *collector {
	if known == nil {
		return nil
	}
	v, ops := known.Shown()
	if v == nil {
		return nil
	}
	c := newCollector(known.Run, v.Key, ops, r.spec.Clients)
	if claim, _ := checkers.Define(v.Claim); claim.Replicas {
		c.to, c.end = math.MaxInt64, math.MaxInt64 // what was written may be lost long after
	}
	c.system = test.System
	if d, ok := r.deployed.System.(sim.Describer); ok {
		c.describe = d.Describe
	}
	return c
}

// noted returns what returns the messages once the run is over; nil if nobody notes them.
func (c *collector) noted() func() *results.Trace {
	if c == nil {
		return nil
	}
	return func() *results.Trace {
		c.trace.Sort()
		return &c.trace
	}
}

// collector keeps what some operations lead to, and what the nodes hold meanwhile.
//
// A node acts only when something happens to it: what it sends then was led to by that. Where
// it waits for its disk first, it is led to by what the node had not answered when it asked the
// disk to sync.
type collector struct {
	world    *sim.World
	system   harness.System // says what a node holds
	describe func(msg any) (key, label, version string)
	history  *history.History
	start    int64 // the world's time at the history's time 0
	from, to int64 // of the history's time: what is kept
	end      int64 // after it only what the operations led to is
	told     []toldOp
	trace    results.Trace
	writes   int // to files

	calls   map[uint64]int                // the operation of a client's request, by its number
	keys    map[string]bool               // the store's keys that the operations use
	sent    map[uint64]results.TraceEvent // messages
	waiting map[int][]cause               // what a node has taken in and not answered, since it last asked for a sync
	syncs   map[[2]uint64][]cause         // what waits for a sync, by node and token

	acting  int // the node to which something has just happened; -1: none
	acted   results.TraceEvent
	led     []cause // to what it does
	synced  bool    // it is the end of a sync
	holding []string
}

// toldOp is an operation of the violation, and when its worker was busy with it.
type toldOp struct {
	op, worker  int
	from, until int64
}

// cause is an operation that has led to something at a node, through a message of
// another one or (-1) by its client's request.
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
		if o.Return == history.Never { // then until its client does something else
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

// nameOf describes the messages of a system that is no [sim.Describer].
func nameOf(msg any) (key, label, version string) {
	if s, ok := msg.(fmt.Stringer); ok {
		return "", s.String(), ""
	}
	label = fmt.Sprintf("%T", msg)
	return "", label[strings.LastIndexAny(label, ".*")+1:], ""
}

// take is told of every event. Nodes act in between.
func (c *collector) take(e sim.Event) {
	if !c.covers(e.At) {
		return
	}
	t := c.event(e)
	switch e.Kind {
	case sim.EventSend, sim.EventDrop, sim.EventReply, sim.EventSync: // of a node that acts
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

// event returns what is kept of an event.
func (c *collector) event(e sim.Event) results.TraceEvent {
	return results.TraceEvent{At: e.At - c.start, Kind: e.Kind.String(), Node: e.Node, Peer: e.Peer,
		ID: e.ID, Note: e.Note}
}

// ofPrograms has a world of programs say what the operations led to.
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

// call says to which operation a client's request or its answer belongs.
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

// message says which operations have led to a message between nodes.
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

// opOf is the operation of the violation with which a worker is busy, -1 if it is not.
func (c *collector) opOf(worker int, at int64) int {
	for _, t := range c.told {
		if t.worker == worker && t.from <= at && (at < t.until || t.from == t.until) {
			return t.op
		}
	}
	return -1
}

// act notes that something has come to a node, from another one or from a client.
func (c *collector) act(t *results.TraceEvent, from int) {
	for _, op := range t.Ops {
		c.led = append(c.led, cause{op, from})
	}
	c.acting, c.acted = t.Node, *t
	c.waiting[t.Node] = append(c.waiting[t.Node], c.led...)
}

// ledTo says which operations have led to a message that the acting node sends.
func (c *collector) ledTo(to int, key string) []int {
	if key != "" && !c.keys[key] {
		return nil // it has seen to other keys at the same time
	}
	if !c.synced {
		c.answered(c.acting, to)
		return opsOf(c.led)
	}
	return opsOf(slices.DeleteFunc(slices.Clone(c.led), func(x cause) bool { return x.from >= 0 && x.from != to }))
}

// answered notes that a node has answered at once what has just come to it.
func (c *collector) answered(node, to int) {
	c.waiting[node] = slices.DeleteFunc(c.waiting[node], func(x cause) bool { return x.from == to && slices.Contains(c.led, x) })
}

func opsOf(causes []cause) []int {
	var ops []int
	for _, x := range causes {
		ops = append(ops, x.op)
	}
	slices.Sort(ops)
	return slices.Compact(ops)
}

// look notes what the node that has acted holds now, if that is something else than
// before. The message that did it belongs to the picture, whoever sent it.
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

// held keeps what a node holds if it did not hold it before.
func (c *collector) held(t results.TraceEvent) bool {
	var held []harness.Replica
	err := c.world.Observe(context.Background(), func(ctx context.Context) (err error) {
		held, err = c.system.Inspect(ctx, c.world, t.Node, []string{c.history.KeyName(c.trace.Key)})
		return err
	})
	if err != nil || len(held) != 1 || held[0].Elsewhere {
		return false // it does not run, or is no replica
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
		most /= 2 // the rest is for what is told
	}
	if len(c.trace.Events) >= most {
		c.trace.Cut = true
		return
	}
	c.trace.Events = append(c.trace.Events, t)
}
