package exchange

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// answers reports whether an operation that is ok has a value of its own.
func answers(f history.F) bool {
	return f.ReadOnly() || f.Removes() || f.Open() || f == history.Transact || f == history.Send || f == history.Generate
}

// identifier returns what was generated, which may have any form.
func (b *builder) identifier(d foreign.Datum) (history.Value, error) {
	if d.IsNil() {
		return history.Nil, errors.New("a generate that is ok has the identifier as its value")
	}
	if _, scalar := d.Scalar(); !scalar && d.Kind != foreign.KindGarbled {
		// Of this kind it is equal to no string, and no number is spelled like it.
		d = foreign.Datum{Kind: foreign.KindNumber, Line: d.Line, Text: d.Canonical()}
	}
	return b.value(d)
}

// numberOf returns a value of a structure that holds numbers only.
func numberOf(f history.F, d foreign.Datum) (history.Value, error) {
	if d.Kind != foreign.KindInt {
		return history.Nil, fmt.Errorf("the value of a %v is a whole number, not %v", f, d)
	}
	return history.Value(d.Num), nil
}

// twoNumbers returns the parts of [a b], and reports whether a datum is that.
func twoNumbers(d foreign.Datum) (a, b history.Value, ok bool) {
	if d.Kind != foreign.KindList || len(d.Items) != 2 || d.Items[0].Kind != foreign.KindInt || d.Items[1].Kind != foreign.KindInt {
		return 0, 0, false
	}
	return history.Value(d.Items[0].Num), history.Value(d.Items[1].Num), true
}

// pollArguments reads an offset, or [offset limit].
func pollArguments(d foreign.Datum) (from, limit history.Value, err error) {
	from, limit, ok := twoNumbers(d)
	if d.Kind == foreign.KindInt {
		from, ok = history.Value(d.Num), true
	}
	if !ok || from < 0 || limit < 0 {
		err = fmt.Errorf("the value of a poll is the offset from which it reads, or [offset limit], not %v", d)
	}
	return from, limit, err
}

// offsetOf reads the [offset value] with which a send of a value completes.
func offsetOf(d foreign.Datum, sent history.Value) (history.Value, error) {
	offset, value, ok := twoNumbers(d)
	if !ok || value != sent {
		return history.Nil, fmt.Errorf("a send of %v that is ok has the value [offset %[1]v], not %v", sent, d)
	}
	return offset, nil
}

// records keeps the [[offset value] …] that a poll saw; Nil if there are none.
func (b *builder) records(d foreign.Datum) (history.Value, error) {
	var l history.List
	good := d.Kind == foreign.KindList || d.IsNil()
	for _, record := range d.Items {
		offset, value, ok := twoNumbers(record)
		l, good = append(l, offset, value), good && ok
	}
	switch {
	case !good:
		return history.Nil, fmt.Errorf("a poll sees records of whole numbers, [[offset value] …], not %v", d)
	case d.IsNil():
		return history.Nil, nil
	}
	b.h.Lists = append(b.h.Lists, l)
	return history.Value(len(b.h.Lists) - 1), nil
}

// ofLog returns the value of a send or a poll.
func (x *exporter) ofLog(o *history.Op, answered bool) foreign.Datum {
	switch {
	case o.F == history.Send && answered:
		return list(x.value(o.Out), x.value(o.Arg))
	case o.F == history.Send:
		return x.value(o.Arg)
	case !answered:
		return list(x.value(o.Arg), x.value(o.Arg2))
	case o.Out == history.Nil:
		return x.value(o.Out)
	}
	all := list()
	records, _ := x.h.Polled(o)
	for i := range records.Len() {
		offset, value := records.At(i)
		all.Items = append(all.Items, list(x.value(offset), x.value(value)))
	}
	return all
}
