package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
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

// pending is an invocation that waits for its completion.
type pending struct {
	id, line int
	op       history.Op
	f        string // as the file calls it
	key      foreign.Datum
	apart    foreign.Datum // see foreign.Event
	asked    foreign.Datum // its value, without that key
	txn      history.Txn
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

// known reports whether an event has the function of an operation.
func (b *builder) known(e *foreign.Event) bool {
	if b.h.Model != "" || !e.Whole.Get(ednModel).IsNil() {
		return e.Type == "invoke" || e.Type == "ok" || e.Type == "fail" || e.Type == "info" && e.Name != ""
	}
	return functions[e.F] != 0 || isTxn(e.Value) || isBatch(e) && e.Type != "info"
}

// returnsValue reports whether the function of an event has its result in place of an argument.
func (b *builder) returnsValue(e *foreign.Event) bool {
	f := functions[e.F]
	return b.h.Model == "" && (f.ReadOnly() || f.Removes() || f == history.Generate || e.F == "drain")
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

// number assigns a number to the event's process if the file uses process names.
func (b *builder) number(e *foreign.Event) error {
	if e.Name != "" && !b.how.Named {
		b.how.Named = true
		if b.ops > 0 {
			return foreign.Again{How: b.how}
		}
	}
	if b.how.Named && !e.Nemesis {
		e.Process = b.processes.Number(cmp.Or(e.Name, strconv.Itoa(int(e.Process))))
	}
	return nil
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

var functions = map[string]history.F{
	"read": history.Read, "get": history.Read, "r": history.Read, "final-read": history.Read,
	"write": history.Write, "put": history.Write, "w": history.Write,
	"cas": history.CAS, "delete": history.Delete, "append": history.Append, "txn": history.Transact,
	"acquire": history.Acquire, "release": history.Release,
	"add": history.Add, "remove": history.Remove, "read-all": history.ReadAll, "transfer": history.Transfer, "broadcast": history.Add,
	"enqueue": history.Enqueue, "dequeue": history.Dequeue, "push": history.Push, "pop": history.Pop,
	"send": history.Send, "poll": history.Poll, "generate": history.Generate, "raise": history.Raise,
}

// functionNames lists them for messages.
const functionNames = "read, write, cas, delete, append, get, put, txn, acquire, release, add, remove, read-all, transfer, " +
	"broadcast, enqueue, dequeue, drain, push, pop, send, poll, generate and raise"

// function returns what an event does: by the shape of its value if that is a
// transaction's, whatever the file calls it, else by its name. A write of an explicit nil is a delete.
func function(e *foreign.Event) (history.F, error) {
	if f := functions[e.F]; f == history.Transact || isTxn(e.Value) {
		e.F = cmp.Or(e.F, history.Transact.String())
		return history.Transact, nil
	}
	if e.F == "" {
		return 0, errors.New("the event has no function; :f must be a keyword like :read; " +
			"if a different field holds it, use --field NAME=f")
	}
	f, ok := functions[e.F]
	if !ok {
		return 0, fmt.Errorf("unknown function %q; use one of %s", foreign.Short(e.F), functionNames)
	}
	if f == history.Write && e.Value.Kind == foreign.KindNil {
		return history.Delete, nil
	}
	return f, nil
}

func (b *builder) invoke(e foreign.Event, at int64) error {
	if p, ok := b.open[e.Process]; ok {
		return b.unpaired(&e, fmt.Errorf("process %d invokes %s while its %s of line %d has no completion: "+
			"record an info if the outcome is unknown",
			e.Process, foreign.Short(e.F), p.f, p.line))
	}
	if err := b.split(&e, true); err != nil {
		return err
	}
	if e.Copied && b.h.Model == "" {
		if err := withoutOffsets(&e); err != nil {
			return err
		}
	}
	if b.h.Model == "" && isBatch(&e) {
		return b.invokeBatch(e, at)
	}
	f, err := b.function(&e)
	if err != nil {
		return err
	}
	key, err := b.key(e.Key)
	if err == nil {
		err = b.clock.Agrees(&e, placeOf(f, key, e.Apart), true, false)
	}
	if err != nil {
		return err
	}
	p := pending{id: b.ops, line: e.Line, f: e.F, key: e.Key, apart: e.Apart, asked: e.Value,
		op: history.Op{F: f, Process: e.Process, Key: key, Node: b.node(e.Node), Call: at, Return: history.Never, Out: history.Nil}}
	if err := b.arguments(&p, &e); err != nil {
		return err
	}
	if err := markFinal(&p.op, &e); err != nil {
		return err
	}
	b.noteExpiry(&e, &p)
	b.ops++
	b.open[e.Process] = p
	return b.emit(&p, false)
}

// placeOf returns the key within which the order of events matters. Transactions can share registers regardless of
// their events' keys, so they all use -1 unless the keys are independent.
func placeOf(f history.F, key int32, apart foreign.Datum) int32 {
	if f == history.Transact && apart.IsNil() {
		return -1
	}
	return key
}

// arguments sets what the operation is asked to do.
func (b *builder) arguments(p *pending, e *foreign.Event) (err error) {
	switch p.op.F {
	case history.Write, history.Add, history.Enqueue, history.Push:
		p.op.Arg, err = b.written(e.Value)
	case history.Remove:
		p.op.Arg, err = b.element(e.Value)
	case history.Delete:
		b.deletesValue = b.deletesValue || !e.Value.IsNil()
		if b.nilWrite == 0 && functions[p.f] == history.Write {
			b.nilWrite = p.line
		}
	case history.Send:
		p.op.Arg, err = b.value(e.Value)
	case history.Raise:
		p.op.Arg, err = numberOf(p.op.F, e.Value)
	case history.Poll:
		p.op.Arg, p.op.Arg2, err = pollArguments(e.Value)
	case history.CAS:
		p.op.Arg, p.op.Arg2, err = b.pair(e.Value)
	case history.Transfer:
		p.op.Arg, p.op.Arg2, err = b.transfer(e.Value)
		if err == nil && len(b.values.List) > 0 && !b.reads.spelled && !b.reads.written.other {
			b.how.Numeric, b.how.Lists = true, true // garbage was read
			err = foreign.Again{How: b.how}
		} else if err == nil && (len(b.values.List) > 0 || p.op.Arg2 <= 0) {
			err = fmt.Errorf("transfers %v; the amount must be positive", p.op.Arg2)
		}
	case history.Update, history.Query:
		err = b.openInput(p, *e)
	case history.Append:
		if e.Value.Kind != foreign.KindText {
			return fmt.Errorf("append needs a string, not %v", e.Value)
		}
		p.op.Arg, err = b.value(e.Value)
	case history.Transact:
		if p.txn, err = b.txn(*e); err == nil {
			p.op.Arg = b.recordTxn(p.txn)
		}
	}
	return err
}

func (b *builder) complete(e *foreign.Event, outcome history.Outcome, at int64) error {
	if len(b.open) == 0 {
		if err := b.uninvoked(e, at); err != nil {
			return err
		}
	}
	p, ok := b.open[e.Process]
	if !ok {
		return b.unpaired(e, fmt.Errorf("process %d completes %s without an invocation", e.Process, foreign.Short(e.F)))
	}
	if e.F = cmp.Or(e.F, p.f); e.F != p.f {
		return fmt.Errorf("process %d completes %s, but line %d invoked %s", e.Process, foreign.Short(e.F), p.line, p.f)
	}
	if outcome == history.OK || !isReason(e.Value, &p) {
		if err := b.split(e, outcome == history.OK); err != nil {
			return err
		}
	}
	if !e.Key.IsNil() && !repeatsKey(&e.Key, &p.key) {
		if key, err := b.key(e.Key); err != nil {
			return err
		} else if key != p.op.Key {
			return fmt.Errorf("process %d completes %s of key %v, but line %d invoked it on a different key", e.Process, p.f, e.Key, p.line)
		}
	}
	p.op.Outcome, p.op.Return = outcome, at
	if err := b.clock.Agrees(e, placeOf(p.op.F, p.op.Key, p.apart), false, binds(&p.op)); err != nil {
		return err
	}
	b.noteExpiry(e, &p)
	if p.op.F == 0 {
		return b.completeBatch(*e, p)
	}
	if err := markFinal(&p.op, e); err != nil {
		return err
	}
	b.reason(e, &p, outcome)
	var err error
	if p.op.Out, err = b.output(e, &p, outcome); err != nil {
		return err
	}
	markPartialContext(&p.op, e)
	if at < p.op.Call {
		return fmt.Errorf("called at %d ns, but returned earlier, at %d ns", p.op.Call, at)
	}
	if n := b.node(e.Node); n >= 0 {
		p.op.Node = n
	}
	if n := b.node(e.Server); n >= 0 {
		p.op.ServedBy(int(n))
	}
	p.op.Err, _ = b.h.AddError(b.errors, e.Err)
	delete(b.open, e.Process)
	if p.op.F == history.Transact && outcome == history.OK && p.op.Out != p.op.Arg {
		p.txn = b.txns.last
	}
	return b.emit(&p, true)
}

// unpaired returns err for an unmatched invocation or completion, or restarts the import if sorting by :index may match
// it.
func (b *builder) unpaired(e *foreign.Event, err error) error {
	if e.Order.Indexed && b.how.Order == "" && !b.how.Sorted {
		b.how.Sorted = true
		return foreign.Again{How: b.how}
	}
	return err
}

// reason interprets the value of an unsuccessful completion, which may be empty, repeat the arguments, or describe the
// error. It then clears the value: interning an error text would turn all the history's numbers into texts.
func (b *builder) reason(e *foreign.Event, p *pending, outcome history.Outcome) {
	if outcome == history.OK {
		return
	}
	switch said := e.Value; {
	case e.Err != "" || said.IsNil() || p.op.F == history.Transact:
	case p.op.F.ReadOnly() && p.op.F != history.Poll || said.Kind == foreign.KindKeyword || !said.Equal(p.asked):
		if e.Err = said.Text; e.Err == "" || said.Collection() {
			e.Err = said.String()
		}
	}
	e.Value = foreign.Datum{}
}

// output returns what a completion adds to its invocation, and refuses one
// that contradicts it.
func (b *builder) output(e *foreign.Event, p *pending, outcome history.Outcome) (history.Value, error) {
	if !e.Seen.IsNil() || !e.Refused.IsNil() {
		if p.op.F != history.CAS || outcome != history.Fail {
			return history.Nil, errors.New("only a failed cas can report the value that it observed")
		}
		return b.saw(e)
	}
	if outcome != history.OK {
		return history.Nil, nil
	}
	if (p.op.F.ReadOnly() || p.op.F.Removes()) && e.Value.Kind == foreign.KindAbsent {
		return history.Nil, fmt.Errorf("an ok %s has no value, so its result is unknown: record it as \"value\", "+
			"with null or nil if it found nothing", p.f)
	}
	b.ignored.note(e, p)
	if p.op.F == history.Read || p.op.F == history.ReadAll {
		b.reads.noteCollection(p.op.Key, e.Value)
	}
	switch p.op.F {
	case history.Delete:
		if functions[p.f] == history.Write && !e.Value.IsNil() && !acknowledges(e.Value, p.asked) {
			return history.Nil, fmt.Errorf("process %d completes %s of %v, but line %d invoked it with nil, "+
				"which deletes the key: record the value in the invocation too", e.Process, p.f, e.Value, p.line)
		}
	case history.Read:
		return b.read(e.Value, p)
	case history.Update, history.Query:
		return b.openOutput(*e)
	case history.ReadAll:
		return b.list(e.Value)
	case history.Transact:
		return b.answer(*e, *p)
	case history.Dequeue, history.Pop:
		return b.removed(e.Value)
	case history.Acquire, history.Release:
		if isFalse(e.Value) {
			return history.Nil, fmt.Errorf("%s is ok, but its value is false: record a rejected operation as fail", p.f)
		}
	case history.Generate:
		return b.identifier(e.Value)
	case history.Send:
		return acknowledgedAt(e.Value, p.asked)
	case history.Poll:
		return b.records(e.Value)
	case history.Write, history.CAS, history.Append, history.Add, history.Remove, history.Transfer,
		history.Enqueue, history.Push, history.Raise:
		return history.Nil, b.echo(e, p)
	}
	return history.Nil, nil
}

// saw returns the value that a failed compare-and-set observed.
func (b *builder) saw(e *foreign.Event) (history.Value, error) {
	if e.Refused.IsNil() {
		v, err := b.value(e.Seen)
		if b.numbers && (v == history.Absent || v == history.Other) { // a number that means something else here
			b.how.Texts = true
			return v, foreign.Again{How: b.how}
		}
		return v, err
	}
	word, _ := e.Refused.Word()
	for _, v := range []history.Value{history.Absent, history.Other} {
		if word == v.String() {
			return v, nil
		}
	}
	return history.Nil, fmt.Errorf("the reason for a refused cas must be absent or other, not %v", e.Refused)
}

// echo checks that a completion that repeats the arguments repeats the right
// ones.
func (b *builder) echo(e *foreign.Event, p *pending) error {
	if e.Value.IsNil() || e.Value.Equal(p.asked) || acknowledges(e.Value, p.asked) {
		return nil
	}
	arg, arg2, err := b.repeated(e.Value, p)
	if err == nil && (arg != p.op.Arg || arg2 != p.op.Arg2) {
		err = fmt.Errorf("process %d completes %s of %v, but line %d invoked it with a different value", e.Process, p.f, e.Value, p.line)
	}
	return err
}

// acknowledges reports whether a value is what a system answers to a write, such as OK, true,
// an empty text or a map, and not what was written.
func acknowledges(said, asked foreign.Datum) bool {
	switch said.Kind {
	case foreign.KindMap:
		return asked.Kind != foreign.KindMap
	case foreign.KindBool:
		return said.Text == "true" && asked.Kind != foreign.KindBool
	}
	word, ok := said.Word()
	return ok && (word == "" || strings.EqualFold(word, "ok"))
}

// repeated reads the arguments of an operation from its completion.
func (b *builder) repeated(d foreign.Datum, p *pending) (arg, arg2 history.Value, err error) {
	switch p.op.F {
	case history.CAS:
		return b.pair(d)
	case history.Transfer:
		return b.transfer(d)
	}
	arg, err = b.value(d)
	return arg, 0, err
}

// key numbers an event's key.
func (b *builder) key(d foreign.Datum) (int32, error) {
	if d.IsNil() {
		return b.keyNamed(foreign.KindText, ""), nil
	}
	text, ok := d.Identity()
	if !ok && d.Kind == foreign.KindGarbled {
		return 0, fmt.Errorf("the key is %v%s", d, encodingAdvice(d))
	} else if !ok {
		return 0, fmt.Errorf("the key %v is not a valid EDN or JSON value%s", d, encodingAdvice(d))
	}
	return b.keyNamed(d.Kind, text), nil
}

func (b *builder) keyNamed(kind foreign.Kind, text string) int32 {
	k, fresh := b.keys.Index(kind, text)
	if fresh && b.to != nil && b.to.Key != nil {
		b.to.Key(k, b.keys.List[k])
	}
	return k
}

// node returns the number of the node that an operation went to, or -1 if d names no node.
func (b *builder) node(d foreign.Datum) int16 {
	if d.IsNil() {
		return -1
	}
	name, ok := d.Scalar()
	if !ok {
		return -1
	}
	if d.Kind == foreign.KindInt && len(b.nodes.List) == 0 {
		if d.Num != int64(int16(d.Num)) {
			return -1
		}
		return int16(d.Num)
	}
	if n, _ := b.nodes.Index(foreign.KindText, strings.TrimSpace(name)); n == int32(int16(n)) {
		return int16(n)
	}
	return -1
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
