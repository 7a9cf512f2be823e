package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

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
		return history.Nil, errors.New("an ok generate must have the identifier as its value")
	}
	if _, scalar := d.Scalar(); !scalar && d.Kind != foreign.KindGarbled {
		// With KindNumber it equals no string, and no real number has this spelling.
		d = foreign.Datum{Kind: foreign.KindNumber, Line: d.Line, Text: d.Canonical()}
	}
	return b.value(d)
}

// numberOf returns a value of a structure that holds numbers only.
func numberOf(f history.F, d foreign.Datum) (history.Value, error) {
	if d.Kind != foreign.KindInt {
		return history.Nil, fmt.Errorf("the value of a %v must be an integer, not %v", f, d)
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
		err = fmt.Errorf("the value of a poll must be its starting offset or [offset limit], not %v", d)
	}
	return from, limit, err
}

// offsetIn returns the offset that a store reported, or history.Garbage if it is no whole number.
// JavaScript writes large numbers as texts.
func offsetIn(d foreign.Datum) history.Value {
	if d.Kind == foreign.KindInt {
		return history.Value(d.Num)
	}
	if n, err := strconv.ParseUint(d.Text, 10, 63); err == nil && d.Kind == foreign.KindText {
		return history.Value(n)
	}
	return history.Garbage
}

func isPair(d foreign.Datum) bool { return d.Kind == foreign.KindList && len(d.Items) == 2 }

// offsetOf reads the [offset value] with which a send of a value completes.
func offsetOf(d, sent foreign.Datum) (history.Value, error) {
	if !isPair(d) || !d.Items[1].Equal(sent) && !(sent.IsNil() && d.Items[1].IsNil()) {
		return history.Nil, fmt.Errorf("an ok send of %v must have the value [offset %[1]v], not %v", sent, d)
	}
	return offsetIn(d.Items[0]), nil
}

// acknowledgedAt returns the offset of a send that is ok and no part of a batch.
func acknowledgedAt(d, sent foreign.Datum) (history.Value, error) {
	if isPair(d) && d.Items[0].IsNil() {
		return history.Nil, fmt.Errorf("a send of %v is ok but has no offset: record it as info", sent)
	}
	return offsetOf(d, sent)
}

// recordsOf reads the [[offset value] …] that a poll saw.
func (b *builder) recordsOf(d foreign.Datum) (history.List, error) {
	if d.Kind != foreign.KindList && !d.IsNil() || slices.ContainsFunc(d.Items, func(r foreign.Datum) bool { return !isPair(r) }) {
		return nil, fmt.Errorf("a poll must return records, [[offset value] …], not %v", d)
	}
	l := make(history.List, 0, 2*len(d.Items))
	for _, record := range d.Items {
		value, err := b.value(record.Items[1])
		if err != nil {
			return nil, err
		}
		l = append(l, offsetIn(record.Items[0]), value)
	}
	return l, nil
}

func (b *builder) keepRecords(l history.List) history.Value {
	b.h.Lists = append(b.h.Lists, l)
	return history.Value(len(b.h.Lists) - 1)
}

// records keeps the records that a poll saw; Nil if it has no value.
func (b *builder) records(d foreign.Datum) (history.Value, error) {
	l, err := b.recordsOf(d)
	if err != nil || d.IsNil() {
		return history.Nil, err
	}
	return b.keepRecords(l), nil
}

// removals holds the shapes of the results of dequeues and pops.
type removals struct {
	single      bool            // one was not a collection
	collections []foreign.Datum // the first distinct ones
}

// removed returns the output of a dequeue or a pop.
func (b *builder) removed(d foreign.Datum) (history.Value, error) {
	const samples = 16
	r := &b.removals
	if !d.Collection() {
		r.single = r.single || !d.IsNil()
	} else if len(r.collections) < samples && !slices.ContainsFunc(r.collections, d.Equal) {
		r.collections = append(r.collections, d)
	}
	return b.value(d)
}

// refuseBatches rejects a history whose removals all return collections of the inserted values. To report those as
// elements that were never inserted would be a false alarm. The returned line locates the error.
func (b *builder) refuseBatches() (line int, err error) {
	all := b.removals.collections
	if b.removals.single || slices.ContainsFunc(all, b.wasWritten) {
		return 0, nil
	}
	for _, d := range all {
		if len(d.Items) == 0 || b.wrapsWritten(d) {
			return d.Line, fmt.Errorf("a removal returned %v, but single elements were inserted: "+
				"record one removal for each element and nil for none, or a drain if it empties the queue", d)
		}
	}
	return 0, nil
}

// emptyErrors are the errors by which clients say that a removal found nothing, in lower case.
var emptyErrors = []string{"empty", "exhausted", "queue empty", "empty queue", "queue is empty",
	"stack empty", "empty stack", "stack is empty",
	"no message", "no messages", "no element", "no elements", "no such element", "type empty", "error empty"}

// markEmptyRemovals marks the removals that failed because the container was empty.
func markEmptyRemovals(h *history.History) {
	empty := make([]bool, len(h.Errors))
	for i, e := range h.Errors {
		words := strings.FieldsFunc(strings.ToLower(e), func(r rune) bool { return !unicode.IsLetter(r) })
		empty[i] = slices.Contains(emptyErrors, strings.Join(words, " "))
	}
	if !slices.Contains(empty, true) {
		return
	}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F.Removes() && o.Outcome == history.Fail && empty[o.Err] {
			o.Out = history.Absent
		}
	}
}

func offsetDatum(offset history.Value) foreign.Datum {
	if offset == history.Garbage {
		return keyword(offset.String())
	}
	return number(int64(offset))
}

// ofLog returns the value of a send or a poll.
func (x *exporter) ofLog(o *history.Op, answered bool) foreign.Datum {
	switch {
	case o.F == history.Send && answered:
		return list(offsetDatum(o.Out), x.value(o.Arg))
	case o.F == history.Send:
		return x.value(o.Arg)
	case !answered:
		return list(number(int64(o.Arg)), number(int64(o.Limit())))
	case o.Out == history.Nil:
		return x.value(o.Out)
	}
	all := list()
	records, _ := x.h.Polled(o)
	for i := range records.Len() {
		offset, value := records.At(i)
		all.Items = append(all.Items, list(offsetDatum(offset), x.value(value)))
	}
	return all
}
