package exchange

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// pairs is the evidence on whether the pairs in a file are [key value], although the user has
// not said so. With independent keys every invocation has a pair; otherwise a pair is a value.
type pairs struct {
	doubt   error // about the first invocation that has one
	line    int   // of that invocation
	certain bool  // an invocation has a pair that can be nothing else
	values  bool  // an invocation has shown that they are values
}

// split separates the key and the value if the event's value is a pair of Jepsen's independent keys.
func (b *builder) split(e *foreign.Event, whole bool) error {
	d := &e.Value
	pair := d.Kind == foreign.KindList && len(d.Items) == 2
	if b.own.ours && b.ops == 0 && len(b.open) == 0 && (!pair || !e.Key.IsNil() || isTxn(*d)) {
		b.how.Independent = false // assay wrote this file, and has taken them apart
	}
	switch {
	case !b.how.Independent && !(d.Tuple && pair):
		if e.Mapped && ofKafka(e) {
			return fmt.Errorf("the micro-operations of %v name their own keys, so a field cannot be the key: "+
				"put the key into each micro-operation", *d)
		} else if e.Mapped && isTxn(*d) {
			e.Apart = e.Key
		}
		if e.Type == "invoke" && b.h.Model == "" {
			return b.doubtPair(e, pair)
		}
	case pair && !d.Items[0].IsNil() && !isTxn(*d) && !ofKafka(e):
		key := d.Items[0]
		e.Apart, e.Value = key, d.Items[1]
		if !e.Key.IsNil() && !e.Key.Equal(key) {
			key = foreign.Datum{Kind: foreign.KindMap, Items: []foreign.Datum{keyword("key"), e.Key, keyword("independent"), key}}
		}
		e.Key = key
	case whole && !(d.IsNil() && e.Type != "invoke"):
		return fmt.Errorf("%s of %v, which is not a [key value] pair: "+
			"omit --independent unless the history uses Jepsen's independent keys", foreign.Short(e.F), *d)
	}
	return nil
}

// doubtPair records whether an invocation suggests independent keys. It returns an error for a pair that can only be a
// key and a value.
func (b *builder) doubtPair(e *foreign.Event, pair bool) error {
	if !pair || b.own.ours || isTxn(e.Value) {
		b.pairs.values = true
		return nil
	}
	first, second := e.Value.Items[0], e.Value.Items[1]
	_, scalar := first.Scalar()
	keyed, certain := !first.IsNil(), false
	switch functions[e.F] {
	case history.Write, history.Add, history.Remove, history.Enqueue, history.Push:
	case history.CAS:
		keyed = scalar && second.Kind == foreign.KindList
	case history.Read, history.Dequeue, history.Pop, history.Generate:
		certain = second.IsNil()
	case history.Append, history.Transfer, history.Acquire, history.Release, history.Delete, history.Raise:
		certain = true
	case history.Transact:
		certain, keyed = true, scalar && second.Kind == foreign.KindList
	default:
		keyed = false
	}
	if !keyed || !certain && (b.pairs.values || !e.Key.IsNil()) {
		b.pairs.values = true
		return nil
	}
	doubt := fmt.Errorf("%s of %v: if that is a key and a value, as with Jepsen's independent keys, "+
		"use --independent; if it is one value, give the operation a key", foreign.Short(e.F), e.Value)
	if b.pairs.doubt == nil {
		b.pairs.doubt, b.pairs.line = doubt, e.Line
	}
	if b.pairs.certain = certain; certain {
		return doubt
	}
	return nil
}

// isReason reports whether a failed completion's value is an error description instead of the invocation's independent
// [key value] pair.
func isReason(said foreign.Datum, p *pending) bool {
	return !p.apart.IsNil() && (len(said.Items) != 2 || !said.Items[0].Equal(p.apart))
}

// repeatsKey reports whether a completion repeats the key of its invocation, or some of the
// fields that make up that key.
func repeatsKey(said, asked *foreign.Datum) bool {
	if said.Equal(*asked) || asked.Kind != foreign.KindMap {
		return said.Equal(*asked)
	}
	for entry := range slices.Chunk(asked.Items, 2) {
		if entry[1].Equal(*said) {
			return true
		}
	}
	for entry := range slices.Chunk(said.Items, 2) {
		if len(entry) < 2 || !asked.Get(entry[0].Text).Equal(entry[1]) {
			return false
		}
	}
	return said.Kind == foreign.KindMap
}
