package history

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
)

// Mop is one micro-operation of a transaction. A key is a register or a list, and one
// transaction may use keys of both kinds:
//
//	Read     of a register. Value: what was seen, Nil when absent or not known
//	Write    of a register. Value: the new value
//	Append   to a list. Value: the element
//	ReadAll  of a list. List: the elements seen, none when absent or not known. Value: Nil
type Mop struct {
	F     F
	Key   int32
	Value Value
	List  List
}

// Txn is a transaction: micro-operations in the order in which it performs them.
type Txn []Mop

// Clone returns a copy that shares no memory with t.
func (t Txn) Clone() Txn {
	t = slices.Clone(t)
	for i := range t {
		t[i].List = slices.Clone(t[i].List)
	}
	return t
}

// Writes reports whether t has a write or an append.
func (t Txn) Writes() bool {
	return slices.ContainsFunc(t, func(m Mop) bool { return !m.F.ReadOnly() })
}

// TxnOf returns the micro-operations of an operation: those performed if it was ok, else those
// asked for. It returns nil if the operation is no transaction of this history.
func (h *History) TxnOf(o *Op) Txn {
	v := o.Arg
	if o.Outcome == OK {
		v = o.Out
	}
	if o.F != Transact || v < 0 || int64(v) >= int64(len(h.Txns)) {
		return nil
	}
	return h.Txns[v]
}

func (h *History) txnCount() int { return len(h.Txns) + h.unkeptTxns }

func (t Txn) numeric() bool {
	return slices.ContainsFunc(t, func(m Mop) bool { return m.F != ReadAll && m.Value != Nil || m.List.numeric() })
}

func (h *History) validTxn(t Txn) error {
	for _, m := range t {
		var err error
		switch {
		case m.F != Read && m.F != Write && m.F != Append && m.F != ReadAll:
			err = fmt.Errorf("a transaction cannot %v: it can only read and write registers, and append to and read lists", m.F)
		case m.Key < 0 || int(m.Key) >= len(h.Keys):
			err = fmt.Errorf("key %d, but there are %d keys", m.Key, len(h.Keys))
		case m.F == ReadAll:
			err = h.validList(m.List)
		case len(m.List) > 0:
			err = fmt.Errorf("a %v cannot have a list; lists are read by %v", m.F, ReadAll)
		default:
			err = h.validValue(m.Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *encoder) txn(t Txn) {
	e.tag(evTxn)
	e.uint(uint64(len(t)))
	for _, m := range t {
		e.uint(uint64(m.F))
		e.uint(uint64(m.Key))
		if m.F != ReadAll {
			e.int(int64(m.Value))
			continue
		}
		e.uint(uint64(len(m.List)))
		last := Value(0)
		for _, v := range m.List {
			e.int(int64(v - last))
			last = v
		}
	}
}

func (d *decoder) txn() {
	n, id := d.count(3), d.h.txnCount()
	t := slices.Grow(d.txns.buffer(), n)[:n]
	for i := range t {
		f, key := d.uint(), d.uint()
		if f > math.MaxUint8 || key >= uint64(len(d.h.Keys)) {
			d.fail("transaction %d has a number out of range", id)
			return
		}
		m := &t[i]
		m.F, m.Key, m.Value, m.List = F(f), int32(key), Nil, m.List[:0]
		if m.F == ReadAll {
			m.List = d.elements(m.List)
		} else {
			m.Value = Value(d.int())
		}
	}
	if d.err != nil {
		return
	}
	if err := d.h.validTxn(t); err != nil {
		d.fail("transaction %d: %v", id, err)
		return
	}
	d.numbers = d.numbers || len(d.h.Texts) == 0 && t.numeric()
	if d.sink == nil {
		d.h.Txns = append(d.h.Txns, t)
		return
	}
	d.h.unkeptTxns++
	if d.sink.Txns {
		d.txns.waiting[Value(id)] = t
	}
}

// elements reads what a transaction saw of a list into an empty buffer.
func (d *decoder) elements(l List) List {
	n := d.count(1)
	l = slices.Grow(l, n)[:n]
	last, buf := Value(0), d.buf // most of a file of transactions passes through this loop
	for i := range l {
		delta, size := binary.Varint(buf)
		if size <= 0 {
			d.short()
			return nil
		}
		last += Value(delta)
		l[i], buf = last, buf[size:]
	}
	d.buf = buf
	return l
}

// streamedTxns holds the transactions of a stream until their operations have completed.
type streamedTxns struct {
	waiting map[Value]Txn
	free    []Txn
}

// buffer returns an empty transaction, with the memory of a released one if there is any.
func (s *streamedTxns) buffer() Txn {
	n := len(s.free)
	if n == 0 {
		return Txn{}
	}
	t := s.free[n-1]
	s.free = s.free[:n-1]
	return t[:0]
}

// attach sets e.Txn, which stays valid until the next transaction is decoded. It reports
// false if the transaction was released already, because operations share it.
func (s *streamedTxns) attach(e *Event) (ok bool) {
	if e.Txn, ok = s.waiting[e.Op.Arg]; !ok || !e.Done {
		return ok
	}
	s.release(e.Op.Arg, e.Txn)
	if e.Op.Outcome == OK && e.Op.Out != e.Op.Arg {
		e.Txn, ok = s.waiting[e.Op.Out]
		s.release(e.Op.Out, e.Txn)
	}
	return ok
}

func (s *streamedTxns) release(v Value, t Txn) {
	delete(s.waiting, v)
	s.free = append(s.free, t)
}
