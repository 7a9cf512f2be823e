package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// transactions is the builder's state for transactions.
type transactions struct {
	count  int
	last   history.Txn
	isList map[int32]bool // of the keys that have shown whether they are lists or registers
	// guessed has the keys whose kind was inferred only from reads, and those reads unless the import is streaming.
	guessed map[int32][]guessedRead
	// idle is when each process became idle. It is nil unless the file has no invocations.
	idle map[int32]int64
}

// guessedRead is a read of a key that nothing had written yet, so that only the shape of what it
// saw suggests whether the key is a list.
type guessedRead struct {
	mop *history.Mop
	saw foreign.Datum
}

// isTxn reports whether a value is a list of micro-operations, so a transaction.
func isTxn(d foreign.Datum) bool {
	if d.Kind != foreign.KindList || len(d.Items) == 0 {
		return false
	}
	for i := range d.Items {
		if _, _, ok := partsOfMop(d.Items[i]); !ok {
			return false
		}
	}
	return true
}

// partsOfMop takes apart [function key value]. As in Elle, a read may leave out its nil.
func partsOfMop(d foreign.Datum) (f history.F, value foreign.Datum, ok bool) {
	if d.Kind != foreign.KindList || len(d.Items) != 2 && len(d.Items) != 3 {
		return 0, value, false
	}
	if len(d.Items) == 3 {
		value = d.Items[2]
	}
	word, _ := d.Items[0].Word()
	switch f = functions[strings.ToLower(word)]; f {
	case history.Read, history.ReadAll:
		return f, value, true
	case history.Write, history.Append:
		return f, value, len(d.Items) == 3
	}
	return 0, value, false
}

func (b *builder) txn(e foreign.Event) (history.Txn, error) {
	d := e.Value
	if d.Kind != foreign.KindList {
		return nil, fmt.Errorf("a txn must be a list like [[:read :x nil] [:write :y 2]], not %v", d)
	}
	if b.txns.guessed == nil {
		b.txns.guessed = make(map[int32][]guessedRead)
	}
	t := make(history.Txn, len(d.Items))
	for i := range t {
		if err := b.mop(&t[i], d.Items[i], &e); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// mop reads one part of a transaction into m.
func (b *builder) mop(m *history.Mop, d foreign.Datum, e *foreign.Event) (err error) {
	f, value, ok := partsOfMop(d)
	if !ok {
		return fmt.Errorf("a micro-operation must be a read, a write or an append, like [:r :x nil], "+
			"[:w :y 2] or [:append :z 3], not %v", d)
	}
	if m.Key, err = b.registerOf(d.Items[1], e); err != nil {
		return err
	}
	if m.F, m.Value = f, history.Nil; f != history.Read {
		if err := b.settleKind(m.Key, f != history.Write, d); err != nil {
			return err
		}
	}
	switch {
	case value.IsNil(): // of a list or a register
	case !f.ReadOnly():
		m.Value, err = b.written(value)
	default:
		if _, known := b.txns.isList[m.Key]; !known {
			b.txns.isList[m.Key], b.txns.guessed[m.Key] = value.Kind == foreign.KindList, nil
		}
		if earlier, guessed := b.txns.guessed[m.Key]; guessed && b.to == nil {
			b.txns.guessed[m.Key] = append(earlier, guessedRead{m, value})
		}
		err = b.txnRead(m, value)
	}
	return err
}

// settleKind notes that a key is a list or a register. If reads had suggested the other, they are
// read again.
func (b *builder) settleKind(key int32, isList bool, d foreign.Datum) error {
	was, known := b.txns.isList[key]
	reads, guessed := b.txns.guessed[key]
	if !known || guessed {
		b.txns.isList[key] = isList
		delete(b.txns.guessed, key)
	}
	switch {
	case !known || was == isList:
		return nil
	case !guessed:
		return fmt.Errorf("%v: the key %v is used both as a list and as a register", d, d.Items[1])
	case b.to != nil:
		return foreign.Again{How: b.how}
	}
	for _, r := range reads {
		if err := b.txnRead(r.mop, r.saw); err != nil {
			return err
		}
	}
	return nil
}

// txnRead fills in what a read saw. A register may hold any value. If a read of a list returned
// something else, that becomes an element which nobody has appended.
func (b *builder) txnRead(m *history.Mop, saw foreign.Datum) (err error) {
	if !b.txns.isList[m.Key] {
		m.F, m.List = history.Read, nil
		m.Value, err = b.value(saw)
		return err
	}
	switch saw.Kind {
	case foreign.KindList:
	case foreign.KindSet:
		return fmt.Errorf("%v: a txn must read a list as an ordered sequence, like [1 2]", saw)
	default:
		garbage := text("not a list: " + saw.Canonical())
		garbage.Line = saw.Line
		saw = list(garbage)
	}
	m.F, m.Value = history.ReadAll, history.Nil
	m.List, err = b.elements(nil, saw)
	return err
}

// registerOf numbers a key of a transaction. Where there are independent keys each
// has registers of its own.
func (b *builder) registerOf(d foreign.Datum, e *foreign.Event) (int32, error) {
	if e.Apart.IsNil() {
		return b.key(d)
	}
	return b.keyNamed(foreign.KindOther, e.Apart.Canonical()+" "+d.Canonical()), nil
}

func (b *builder) recordTxn(t history.Txn) history.Value {
	if b.to == nil {
		b.h.Txns = append(b.h.Txns, t)
	}
	b.txns.last = t
	b.txns.count++
	return history.Value(b.txns.count - 1)
}

// answer returns the transaction with its reads filled in.
func (b *builder) answer(e foreign.Event, p pending) (history.Value, error) {
	if e.Value.IsNil() {
		for _, m := range p.txn {
			if m.F.ReadOnly() {
				return history.Nil, errors.New("an ok txn has no value, so what it read is unknown")
			}
		}
		return p.op.Arg, nil
	}
	e.Apart = p.apart
	t, err := b.txn(e)
	if err != nil {
		return history.Nil, err
	}
	if !slices.EqualFunc(t, p.txn, func(done, asked history.Mop) bool {
		return done.Key == asked.Key && (done.F.ReadOnly() && asked.F.ReadOnly() || done.F == asked.F && done.Value == asked.Value)
	}) {
		return history.Nil, fmt.Errorf("process %d completes a txn that differs from the one invoked on line %d", e.Process, p.line)
	}
	return b.recordTxn(t), nil
}

// uninvoked synthesizes the invocation of a transaction in a file that has only completions, as Elle allows. It is as
// early as it can have been: when its process became idle.
func (b *builder) uninvoked(e *foreign.Event, at int64) error {
	if b.ops == 0 && b.h.Model == "" && isTxn(e.Value) && (b.how.Sorted || !e.Order.Indexed || b.how.Order != "") {
		b.txns.idle = make(map[int32]int64)
	}
	switch {
	case b.txns.idle == nil:
		return nil
	case b.to != nil:
		return foreign.Again{How: b.how}
	case e.Anonymous:
		e.Process = int32(b.ops)
	}
	call := min(b.txns.idle[e.Process], at)
	if b.txns.idle[e.Process] = at; !b.clock.Exact() {
		b.txns.idle[e.Process]++
	}
	return b.invoke(*e, call)
}

// readsOfLists turns reads of nil into reads of a list, where the key is known to be one by now.
func (b *builder) readsOfLists(t history.Txn) history.Txn {
	for i, m := range t {
		if m.F == history.Read && b.txns.isList[m.Key] {
			t[i].F = history.ReadAll
		}
	}
	return t
}

// txn returns the value of a transaction. A list is read by :r, as in Elle; before the answer it
// is nil, unless nothing else in the file would show that the key is a list.
func (x *exporter) txn(t history.Txn, answered bool) foreign.Datum {
	parts := list()
	for _, m := range t {
		f, value := m.F.String(), foreign.Datum{Kind: foreign.KindNil}
		if m.F != history.ReadAll {
			value = x.value(m.Value)
		} else if f = "r"; answered || len(m.List) > 0 || !x.appendedTo(m.Key) {
			value = x.list(m.List)
		}
		parts.Items = append(parts.Items, list(keyword(f), text(x.h.KeyName(m.Key)), value))
	}
	return parts
}

func (x *exporter) appendedTo(key int32) bool {
	if x.appended == nil {
		x.appended = make([]bool, len(x.h.Keys))
		for i := range x.h.Ops {
			for _, m := range x.h.TxnOf(&x.h.Ops[i]) {
				x.appended[m.Key] = x.appended[m.Key] || m.F == history.Append
			}
		}
	}
	return x.appended[key]
}
