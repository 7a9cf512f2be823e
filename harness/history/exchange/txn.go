package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// transactions is what the builder knows of them.
type transactions struct {
	count  int
	last   history.Txn
	isList map[int32]bool // of the keys that have shown whether they are lists or registers
	// idle is since when each process has been, in a file without invocations; else it is nil.
	idle map[int32]int64
}

// isTxn reports whether a value is a list of [function key value], so a transaction.
func isTxn(d foreign.Datum) bool {
	if d.Kind != foreign.KindList || len(d.Items) == 0 {
		return false
	}
	for _, m := range d.Items {
		if m.Kind != foreign.KindList || len(m.Items) != 3 {
			return false
		}
		switch f, _ := m.Items[0].Word(); functions[strings.ToLower(f)] {
		case history.Read, history.ReadAll, history.Write, history.Append:
		default:
			return false
		}
	}
	return true
}

func (b *builder) txn(e foreign.Event) (history.Txn, error) {
	d := e.Value
	if d.Kind != foreign.KindList {
		return nil, fmt.Errorf("a txn is a list like [[:read :x nil] [:write :y 2]], not %v", d)
	}
	t := make(history.Txn, 0, len(d.Items))
	for _, item := range d.Items {
		m, err := b.mop(item, e)
		if err != nil {
			return nil, err
		}
		t = append(t, m)
	}
	return t, nil
}

// mop reads one part of a transaction.
func (b *builder) mop(d foreign.Datum, e foreign.Event) (m history.Mop, err error) {
	if d.Kind != foreign.KindList || len(d.Items) != 3 {
		return m, fmt.Errorf("a part of a txn is a list like [:write :y 2], not %v", d)
	}
	word, _ := d.Items[0].Word()
	m.F = functions[strings.ToLower(word)]
	if m.Key, err = b.registerOf(d.Items[1], e); err != nil {
		return m, err
	}
	switch value := d.Items[2]; {
	case m.F == history.Write || m.F == history.Append:
		m.Value, err = b.written(value)
	case m.F != history.Read && m.F != history.ReadAll:
		return m, fmt.Errorf("a part of a txn is a read, a write or an append, not %v", d.Items[0])
	case value.Kind == foreign.KindList || m.F == history.ReadAll && value.IsNil():
		m.F, m.Value = history.ReadAll, history.Nil
		m.List, err = b.elements(nil, value)
	case value.Kind == foreign.KindSet || m.F == history.ReadAll:
		return m, fmt.Errorf("%v: a txn reads a list in its order, like [1 2]", d)
	case value.IsNil(): // of a list or a register
		m.Value = history.Nil
		return m, nil
	default:
		m.Value, err = b.value(value)
	}
	isList := m.F == history.Append || m.F == history.ReadAll
	if was, known := b.txns.isList[m.Key]; known && was != isList {
		return m, fmt.Errorf("%v: the key %v is used both as a list and as a register", d, d.Items[1])
	}
	b.txns.isList[m.Key] = isList
	return m, err
}

// registerOf numbers a key of a transaction. Where there are independent keys each
// has registers of its own.
func (b *builder) registerOf(d foreign.Datum, e foreign.Event) (int32, error) {
	if _, ok := d.Scalar(); e.Apart.IsNil() || !ok {
		return b.key(d)
	}
	return b.keyNamed(foreign.KindOther, e.Apart.String()+" "+d.String()), nil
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
				return history.Nil, errors.New("a txn that is ok has no value, so nobody knows what it read")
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
		return history.Nil, fmt.Errorf("process %d completes a txn that is not the one of line %d", e.Process, p.line)
	}
	return b.recordTxn(t), nil
}

// uninvoked makes up the invocation of a transaction in a file that has only completions, as
// Elle allows. It is as early as it can have been: when its process became idle.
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
