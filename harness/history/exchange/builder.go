package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// builder pairs a file's events into operations and interprets them. It is the only code that knows other tools' names
// for operations.
type builder struct {
	h         *history.History
	to        *history.Sink // takes the operations; nil: they go into h
	how       foreign.Reading
	clock     foreign.Clock
	first     foreign.Stamp // of the first operation
	ops       int           // invoked so far
	open      map[int32]pending
	errors    map[string]uint16
	keys      foreign.Names
	nodes     foreign.Names
	processes foreign.Processes
	// values interns the text values. It is empty while all values are integers; a text that follows an integer
	// restarts the import.
	values   foreign.Names
	origins  []origin // of the texts
	numbers  bool     // there were values, and all are numbers
	nilWrite int      // the line of the first write of nil, or 0
	accounts foreign.Names
	nemeses  []nemesisEvent
	own      ownLines
	txns     transactions
	batches  batches
	pairs    pairs
	reads    reads
	removals removals
	ignored  ignoredValues
	expiries expiries
	event    history.Event            // for the sink
	texts    map[string]history.Value // of open operations, instead of values
	// deletesValue means that a delete has an argument, which may be an element of a set.
	deletesValue bool
	// lists maps each read that returned a collection to its list. collections maps the keys of those reads to the
	// first collection read.
	lists       map[int]history.Value
	collections map[int32]foreign.Datum
}

// origin records where a text first appeared, and whether it was ever written.
type origin struct {
	line    int
	kind    foreign.Kind
	written bool
}

func newBuilder(to *history.Sink, how foreign.Reading, ties bool) *builder {
	return &builder{
		h:           &history.History{Errors: []string{""}, Model: how.Model},
		texts:       make(map[string]history.Value),
		to:          to,
		txns:        transactions{isList: make(map[int32]bool)},
		batches:     batches{consumers: make(map[int32]*consumer)},
		how:         how,
		clock:       foreign.NewClock(how, ties),
		open:        make(map[int32]pending),
		errors:      make(map[string]uint16),
		values:      foreign.Names{Colons: true},
		lists:       make(map[int]history.Value),
		collections: make(map[int32]foreign.Datum),
	}
}

// build reads a whole source. The returned line locates an error.
func (b *builder) build(from foreign.Source) (h *history.History, line int, err error) {
	events := foreign.NewEvents(from, &b.how, b.known, b.returnsValue)
	for err == nil {
		var e *foreign.Event
		switch e, err = events.Next(); {
		case err != nil:
		case e.Own:
			err = b.ownLine(e.Whole)
		default:
			if err = b.add(e); err == foreign.ErrEarly {
				err = b.fromEarliest(events, e)
			}
		}
		b.own.any = true
		if err == nil && b.to != nil && b.expiries.found() { // A sink cannot exclude the keys.
			err = foreign.Again{How: b.how}
		}
	}
	if p := &b.pairs; p.certain || err == io.EOF && p.doubt != nil && !p.values {
		return nil, p.line, p.doubt
	} else if err != io.EOF {
		return nil, events.Line(), err
	}
	ends := []func() (int, error){
		b.endBatches, b.settleDeletes, b.refuseScans, b.settleReads, b.oneKind, b.refuseBatches, b.requireValues,
	}
	for _, end := range ends {
		if line, err := end(); err != nil {
			return nil, line, err
		}
	}
	h, err = b.history()
	if err == nil && b.how.Ignored != nil {
		*b.how.Ignored = b.ignored.describe(events.UnknownFields())
		*b.how.Ignored = append(*b.how.Ignored, describeSkipped(b.nemeses, b.nodes.List)...)
	}
	return h, from.Line(), err
}

func (b *builder) add(e *foreign.Event) error {
	if e.Anonymous && !isTxn(e.Value) {
		return foreign.NoProcess(e.Whole)
	}
	if b.own.ended {
		return errors.New("an event after the end")
	}
	if b.ops == 0 {
		b.first = e.Order
		b.h.Model = cmp.Or(e.Whole.Get(ednModel).Text, b.h.Model)
		b.expiries.addExported(e.Whole.Get(ednExpiring))
	}
	e.Query = b.h.Model != "" && e.Whole.Get("query").Text == "true"
	if err := b.number(e); err != nil {
		return err
	}
	at, err := b.clock.At(e.Order, e.Nemesis)
	if err == foreign.ErrUnsorted {
		b.how.Sorted = true
		return foreign.Again{How: b.how}
	}
	switch {
	case err != nil:
		return err
	case e.Nemesis:
		b.nemeses = append(b.nemeses, newNemesisEvent(e, at))
		return nil
	}
	if b.ops == 0 && (!e.Order.Timed || b.how.Still) {
		b.markUntimed()
	}
	b.batches.alone++
	switch e.Type {
	case "invoke":
		if b.txns.idle != nil {
			return errors.New("found an invocation, but the first transaction has none: record one for all transactions or for none")
		}
		return b.invoke(*e, at)
	case "ok":
		return b.complete(e, history.OK, at)
	case "fail":
		return b.complete(e, history.Fail, at)
	case "info":
		return b.complete(e, history.Info, at)
	case "":
		return errors.New("the event has no type (invoke, ok, fail or info)")
	}
	return fmt.Errorf("unknown type %q; use invoke, ok, fail or info", foreign.Short(e.Type))
}

// typicalLatency returns the median duration of the first successful operations.
func (b *builder) typicalLatency() time.Duration {
	all := []int64{0}
	for _, o := range b.h.Ops[:min(len(b.h.Ops), 1000)] {
		if o.Outcome == history.OK {
			all = append(all, o.Return-o.Call)
		}
	}
	slices.Sort(all)
	return time.Duration(all[len(all)/2])
}

func (b *builder) markUntimed() {
	b.h.Untimed = true
	if b.to != nil && b.to.Untimed != nil {
		b.to.Untimed()
	}
}

// history finishes the import and sorts the operations and faults. Only a completion reveals that a read returns a
// collection, so reads become ReadAll here: all reads of a key for which one returned a list, except those that
// returned a single value.
func (b *builder) history() (*history.History, error) {
	if !b.own.ours {
		b.h.UnitGuessed = b.first.UnitGuessed(b.typicalLatency(), b.length())
	}
	if phases := b.h.Phases; len(phases) > 1 && len(b.h.Ops) > 0 && b.first.Scaled() {
		if phases[len(phases)-1].Start < b.h.Ops[len(b.h.Ops)-1].Call/500 {
			return nil, errors.New("all phases begin far before the operations end: give their times in nanoseconds")
		}
	}
	h := b.h
	if b.clock.Still() && !b.own.ours {
		b.how.Still = true
		return nil, foreign.Again{How: b.how}
	}
	if b.how.Collections {
		b.growing()
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		if _, all := b.collections[o.Key]; all && o.F == history.Read && o.Out == history.Nil {
			o.F = history.ReadAll
			if l, saw := b.lists[i]; saw {
				o.Out = l
			}
		}
	}
	for _, t := range h.Txns {
		b.readsOfLists(t)
	}
	h.Faults = append(h.Faults, faultsOf(b.nemeses, len(h.Faults), b.nodes.List)...)
	if h.Model == "" {
		h.Texts = b.values.List
	}
	h.Keys, h.Nodes, h.Accounts = b.keys.List, b.nodes.List, b.accounts.List
	h.Expiring = b.expiries.of(h.Keys)
	b.own.close(h)
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	slices.SortStableFunc(h.Faults, func(a, b history.Fault) int { return cmp.Compare(a.Start, b.Start) })
	return h, h.Validate()
}

// length returns the time between the first and the last call.
func (b *builder) length() time.Duration {
	if len(b.h.Ops) == 0 {
		return 0
	}
	return time.Duration(b.h.Ops[len(b.h.Ops)-1].Call - b.h.Ops[0].Call).Abs()
}

// emit passes an invocation or completion to the sink, or stores it in the history.
func (b *builder) emit(p *pending, done bool) error {
	switch {
	case b.to != nil:
		b.event = history.Event{ID: p.id, Done: done, Op: p.op, Txn: b.readsOfLists(p.txn)}
		return b.to.Event(&b.event)
	case done:
		b.h.Ops[p.id] = p.op
	default:
		b.h.Ops = append(b.h.Ops, p.op)
	}
	return nil
}

// growing marks the keys with adds, removes or transfers as collections, unless a read of the key returned a single value.
func (b *builder) growing() {
	single := make(map[int32]bool)
	for i := range b.h.Ops {
		switch o := &b.h.Ops[i]; {
		case o.F == history.Add || o.F == history.Remove || o.F == history.Transfer:
			b.collections[o.Key] = foreign.Datum{}
		case o.F == history.Read && o.Out != history.Nil:
			single[o.Key] = true
		}
	}
	for k := range single {
		delete(b.collections, k)
	}
}

// fromEarliest scans the remaining events for the earliest time, and restarts the import with that time as 0.
func (b *builder) fromEarliest(events *foreign.Events, e *foreign.Event) error {
	if b.how.Shift > 0 {
		return foreign.ErrEarly
	}
	var shift int64
	for {
		if e.Order.Timed {
			shift = max(shift, -e.Order.Time)
		}
		var err error
		if e, err = events.Next(); err == io.EOF {
			b.how.Shift = shift
			return foreign.Again{How: b.how}
		} else if err != nil {
			return err
		}
	}
}
