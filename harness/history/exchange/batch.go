package exchange

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// A batch is an operation of Jepsen that stands for any number of ours, which are known only
// when it completes: the drain of a queue, or what a client of Kafka does. It waits as a
// pending operation without a function.

// batches is the builder's state for batch operations.
type batches struct {
	alone     int                 // events of operations since the last batch was invoked
	last      int32               // the process of that batch
	drains    []history.Op        // of unknown outcome
	consumers map[int32]*consumer // by process
	steered   pending             // the last operation that steered one of them
}

// dequeues is the function of concurrent removals by one process. Unlike a drain they need not
// empty the queue, so Export can write any part of a drain as such.
const dequeues = "dequeues"

func isBatch(e *foreign.Event) bool { return e.F == "drain" || e.F == dequeues || ofKafka(e) }

func (b *builder) invokeBatch(e foreign.Event, at int64) (err error) {
	if b.to != nil {
		return foreign.Again{How: b.how}
	}
	p := pending{line: e.Line, f: e.F, apart: e.Apart, asked: e.Value,
		op: history.Op{Process: e.Process, Key: -1, Node: b.node(e.Node), Call: at, Return: history.Never, Out: history.Nil}}
	switch e.F {
	case "drain", dequeues:
		p.op.Key, err = b.key(e.Key)
	case "assign":
		b.consumer(e.Process).seeks = seeksToBeginning(&e)
	}
	b.noteExpiry(&e, &p)
	b.open[e.Process], b.batches.alone, b.batches.last = p, 0, e.Process
	return cmp.Or(err, b.clock.Agrees(&e, p.op.Key, true, false))
}

// completeBatch adds the operations of a batch that has its outcome.
func (b *builder) completeBatch(e foreign.Event, p pending) error {
	delete(b.open, p.op.Process)
	p.op.Err, _ = b.h.AddError(b.errors, e.Err)
	switch p.f {
	case "drain":
		return b.drain(e.Value, p.op)
	case dequeues:
		return b.dequeues(e.Value, p)
	}
	return b.kafka(e, p)
}

// together adds the parts of a batch. A single dequeue is an ordinary operation.
func (b *builder) together(ops ...history.Op) {
	for i, o := range ops {
		if len(ops) > 1 || o.F != history.Dequeue {
			o.SetPart(i + 1)
		}
		b.h.Ops = append(b.h.Ops, o)
		b.ops++
	}
}

// dequeues adds the removals of a batch in the form that Export writes.
func (b *builder) dequeues(took foreign.Datum, p pending) (err error) {
	p.op.F = history.Dequeue
	ops := slices.Repeat([]history.Op{p.op}, len(p.asked.Items))
	if len(ops) == 0 || p.op.Outcome == history.OK && len(took.Items) != len(ops) {
		return fmt.Errorf("%s are invoked with a nil for each removal, like [nil nil], "+
			"and complete with as many elements, like [1 nil]", dequeues)
	}
	for i := 0; i < len(ops) && p.op.Outcome == history.OK; i++ {
		if ops[i].Out, err = b.value(took.Items[i]); err != nil {
			return err
		}
	}
	b.together(ops...)
	return nil
}

// drain adds a dequeue for each element, and one that found the queue empty. Their times are unknown, so they are
// concurrent. If no other event overlaps the drain, the exact times do not matter, and the elements of a list keep
// their order.
func (b *builder) drain(took foreign.Datum, o history.Op) (err error) {
	o.F = history.Dequeue
	switch {
	case o.Outcome == history.Info:
		b.batches.drains = append(b.batches.drains, o)
		return nil
	case o.Outcome == history.Fail:
		b.together(o)
		return nil
	case took.Kind == foreign.KindKeyword: // older tests record each dequeue, and here :exhausted
		took = list()
	case took.Kind != foreign.KindList && took.Kind != foreign.KindSet:
		return fmt.Errorf("an ok drain must have the elements as its value, like [1 2], not %v", took)
	}
	ordered := took.Kind == foreign.KindList && b.batches.alone == 1 && b.batches.last == o.Process && !b.clock.Exact()
	var ops []history.Op
	for i, element := range append(slices.Clip(took.Items), foreign.Datum{}) {
		if o.Out, err = b.value(element); err != nil {
			return err
		}
		if !ordered {
			ops = append(ops, o)
			continue
		}
		if i > 0 {
			o.Call, o.Return = b.clock.Tick(), b.clock.Tick()
		}
		b.together(o)
	}
	b.together(ops...)
	return nil
}

// endBatches adds what is known only at the end of the file. The returned line locates an error.
func (b *builder) endBatches() (line int, err error) {
	for _, process := range slices.Sorted(maps.Keys(b.open)) {
		if p := b.open[process]; p.op.F == 0 {
			if err := b.completeBatch(foreign.Event{}, p); err != nil {
				return p.line, err
			}
		}
	}
	notKafka := func(o history.Op) bool { return o.F != history.Send && o.F != history.Poll }
	if p := b.batches.steered; p.f != "" && slices.ContainsFunc(b.h.Ops, notKafka) {
		return p.line, fmt.Errorf("%s is supported only with Kafka's sends and polls; the other functions are %s", p.f, functionNames)
	}
	b.unknownDrains()
	markEmptyRemovals(b.h)
	return 1, nil
}

// unknownDrains gives each key's first drain of unknown outcome one dequeue for every element that was not otherwise
// removed.
func (b *builder) unknownDrains() {
	if b.batches.drains == nil {
		return
	}
	left := make(map[int32]int)
	copies := make(map[[2]history.Value]int) // by key and value
	for _, o := range b.h.Ops {
		if o.F == history.Enqueue && o.Outcome != history.Fail {
			copies[[2]history.Value{history.Value(o.Key), o.Arg}]++
		} else if o.F == history.Dequeue {
			copies[[2]history.Value{history.Value(o.Key), o.Out}]--
		}
	}
	for id, n := range copies {
		left[int32(id[0])] += max(0, n) // duplicates and phantoms do not reduce the count
	}
	slices.SortStableFunc(b.batches.drains, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	for _, o := range b.batches.drains {
		b.together(slices.Repeat([]history.Op{o}, max(1, left[o.Key]))...)
		left[o.Key] = 0
	}
}

// batchEvent makes the event of an operation that begins a batch, and reports whether it does.
func (x *exporter) batchEvent(m moment) bool {
	o, returned := &x.h.Ops[m.index], m.kind == returns
	if o.Part() == 0 {
		return false
	}
	parts, typ := x.h.Batch(int(m.index)), m.typ(o)
	if returned && o.F == history.Send && o.Out == history.Absent {
		typ = history.OK.String()
	}
	x.field("process", number(int64(m.process)))
	x.field("type", keyword(typ))
	if o.F == history.Dequeue {
		took := list()
		for i := range parts {
			took.Items = append(took.Items, x.of(&parts[i], returned))
		}
		x.field("f", keyword(dequeues))
		x.field("value", took)
		if name := x.h.KeyName(o.Key); name != "" {
			x.field("key", text(name))
		}
	} else {
		x.field("f", keyword("txn"))
		x.field("value", x.kafkaValue(parts, returned))
	}
	if o.Node != -1 {
		x.field("node", named(x.h.Nodes, int(o.Node)))
	}
	if returned && o.Err != 0 {
		x.field("error", text(x.h.Error(o)))
	}
	x.field("time", number(m.time))
	return true
}
