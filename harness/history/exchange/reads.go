package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// Other tools have one function for reading a register, a set, a counter and a bank. A read of a
// collection is first taken for a read of all values. Only the whole file shows whether it is
// instead one value of a register, or garbage that a store returned; then the file is read again.

// reads is what the builder knows of the shapes of what was read.
type reads struct {
	lists   int  // reads of a list or a set
	spelled bool // a text spells a number
	written struct{ other, collection bool }
	// unfit is the error of the first map that holds no balances, which is only an error in a bank.
	unfit     error
	unfitLine int
	samples   map[int32]foreign.Datum // by key: see noteCollection
}

// read returns the output of a read that is ok.
func (b *builder) read(d foreign.Datum, p *pending) (history.Value, error) {
	if d.IsNil() || !b.how.Lists && (!d.Collection() || b.how.Opaque || b.how.Numeric) {
		return b.value(d)
	}
	if b.to != nil {
		return history.Nil, foreign.Again{How: b.how} // reads that were passed on are reads of all
	}
	if _, known := b.collections[p.op.Key]; !known {
		b.collections[p.op.Key] = d
	}
	if d.Kind != foreign.KindMap {
		b.reads.lists++
	}
	l, err := b.list(d)
	b.lists[p.id] = l
	if err == nil || d.Kind != foreign.KindMap || errors.As(err, new(foreign.Again)) {
		return history.Nil, err
	}
	if b.reads.unfit == nil {
		b.reads.unfit, b.reads.unfitLine = err, d.Line
	}
	return history.Nil, nil
}

// spellsNumber reports whether a datum is a number written as a text. That is more likely a bug in the recorder than
// garbage from the store.
func spellsNumber(d foreign.Datum) bool {
	if d.Kind != foreign.KindText || d.Text == "" || d.Text[0] > '9' {
		return false
	}
	_, err := strconv.ParseFloat(d.Text, 64)
	return err == nil
}

// census counts what the operations of a history do.
type census struct {
	adds, raises, transfers bool
	integers, others        int           // reads of one value
	ofRegister, ofAdded     foreign.Datum // the first collection read where a value is written; the first map where one is added
}

func (b *builder) census() (c census) {
	earlier := func(first *foreign.Datum, saw foreign.Datum) {
		if !saw.IsNil() && (first.IsNil() || saw.Line < first.Line) {
			*first = saw
		}
	}
	for i := range b.h.Ops {
		switch o := &b.h.Ops[i]; o.F {
		case history.Write, history.CAS, history.Append:
			earlier(&c.ofRegister, b.collections[o.Key])
		case history.Add, history.Remove:
			if c.adds = true; b.collections[o.Key].Kind == foreign.KindMap {
				earlier(&c.ofAdded, b.collections[o.Key])
			}
		case history.Raise:
			c.raises = true
		case history.Transfer:
			c.transfers = true
		case history.Read:
			if o.Out == history.Nil {
				continue
			}
			if len(b.origins) == 0 || b.origins[o.Out].kind == foreign.KindInt {
				c.integers++
			} else {
				c.others++
			}
		}
	}
	return c
}

// settleReads decides what the reads of a whole file are. It returns [foreign.Again] if they
// are not what they were taken for. The returned line locates an error.
func (b *builder) settleReads() (line int, err error) {
	how := &b.how
	if how.Opaque || how.Numeric || how.Lists || len(b.collections) == 0 && len(b.origins) == 0 {
		return b.reads.unfitLine, b.reads.unfit
	}
	c, r := b.census(), &b.reads
	single, numeric := c.integers+c.others, !r.written.other && !r.spelled
	collections := len(b.lists)
	switch {
	case how.Integers:
		how.Numeric = numeric
	case r.written.collection && collections > 0 && !c.adds:
		how.Opaque = true
	case !c.ofRegister.IsNil():
		if single == 0 && b.wrapsWritten(c.ofRegister) {
			return c.ofRegister.Line, fmt.Errorf("a read of %v, but writes have single values: "+
				"record that value alone, or use read-all if a key can have several", c.ofRegister)
		}
		how.Opaque = true
	case c.transfers:
		how.Numeric = numeric && (r.unfit != nil || single > 0 || len(b.origins) > 0)
		how.Lists = how.Numeric
	case c.raises:
		how.Numeric = numeric && collections+c.others > 0
	case !c.adds:
	case c.integers > r.lists || !how.Collections && (c.integers > 0 || collections == 0): // a counter
		how.Numeric = numeric && collections+c.others > 0 && b.sharesKeys()
	case !c.ofAdded.IsNil() && r.lists == 0 && b.wrapsElements(c.ofAdded):
		return c.ofAdded.Line, fmt.Errorf("a read of %v, but elements are added to this key: record them as a list", c.ofAdded)
	default: // a set
		how.Lists = collections > r.lists || single > 0 && b.sharesKeys()
	}
	if how.Opaque || how.Numeric || how.Lists {
		return 0, foreign.Again{How: *how}
	}
	return r.unfitLine, r.unfit
}

// sharesKeys reports whether the reads of single values are of keys that something is added to.
func (b *builder) sharesKeys() bool {
	added := make(map[int32]bool)
	for i := range b.h.Ops {
		if o := &b.h.Ops[i]; o.F == history.Add {
			added[o.Key] = true
		}
	}
	return slices.ContainsFunc(b.h.Ops, func(o history.Op) bool { return o.F == history.Read && o.Out != history.Nil && added[o.Key] })
}

// wrapsWritten reports whether a collection looks like a written value with its version, or with
// its siblings. To call that garbage would be a false alarm.
func (b *builder) wrapsWritten(d foreign.Datum) bool {
	for i, item := range d.Items {
		if d.Kind == foreign.KindMap && (i%2 == 0 || len(d.Items) == 2 && d.Get("value").IsNil()) {
			continue
		}
		if b.wasWritten(item) {
			return true
		}
	}
	return false
}

// wrapsElements reports whether a map holds the elements of a set: as its keys, or as a list.
func (b *builder) wrapsElements(d foreign.Datum) bool {
	listOrSet := func(item foreign.Datum) bool { return item.Kind == foreign.KindList || item.Kind == foreign.KindSet }
	return slices.ContainsFunc(d.Items, listOrSet) ||
		len(d.Items) == 0 || b.wasWritten(d.Items[0]) || b.wasWritten(spelled(d.Items[0]))
}

// spelled returns the integer that the key of a JSON object spells, or else the datum.
func spelled(d foreign.Datum) foreign.Datum {
	if n, err := strconv.ParseInt(d.Text, 10, 64); err == nil {
		return number(n)
	}
	return d
}

// wasWritten reports whether some operation writes or adds a datum.
func (b *builder) wasWritten(d foreign.Datum) bool {
	name, _ := d.Identity()
	if len(b.origins) > 0 {
		v, known := b.values.Lookup(d.Kind, name)
		return known && b.origins[v].written
	}
	return d.Kind == foreign.KindInt && slices.ContainsFunc(b.h.Ops, func(o history.Op) bool {
		return (o.F == history.Write || o.F == history.Add) && o.Arg == history.Value(d.Num) ||
			o.F == history.CAS && o.Arg2 == history.Value(d.Num)
	})
}
