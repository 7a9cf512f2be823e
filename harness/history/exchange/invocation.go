package exchange

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// pending is an invocation that waits for its completion.
type pending struct {
	id, line int
	op       history.Op
	f        string // as the file calls it
	key      foreign.Datum
	apart    foreign.Datum // see foreign.Event
	asked    foreign.Datum // its value, without that key
	txn      history.Txn

	foundAbsent bool // the invocation has that mark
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
	if p.foundAbsent, err = foundAbsentIn(&e); err != nil {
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

// unpaired returns err for an unmatched invocation or completion, or restarts the import if sorting by :index may match
// it.
func (b *builder) unpaired(e *foreign.Event, err error) error {
	if e.Order.Indexed && b.how.Order == "" && !b.how.Sorted {
		b.how.Sorted = true
		return foreign.Again{How: b.how}
	}
	return err
}
