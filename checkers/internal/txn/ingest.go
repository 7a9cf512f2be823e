package txn

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// see takes the next event. Invocations come in the order of their IDs.
func (x *index) see(e *history.Event) {
	t := int32(e.ID)
	switch {
	case x.unfit != "":
	case e.Done:
		x.free = append(x.free, x.inFlight[t])
		delete(x.inFlight, t)
		x.complete(t, &e.Op, e.Txn)
	default:
		x.invoke(&e.Op)
		var asked history.Txn
		if n := len(x.free); n > 0 {
			asked, x.free = x.free[n-1][:0], x.free[:n-1]
		}
		if x.inFlight == nil {
			x.inFlight = make(map[int32]history.Txn)
		}
		x.inFlight[t] = append(asked, mopsOf(&e.Op, e.Txn)...)
	}
}

// end gives an unknown outcome to what is still in flight.
func (x *index) end() {
	for _, t := range slices.Sorted(maps.Keys(x.inFlight)) {
		x.complete(t, &history.Op{F: history.Transact}, x.inFlight[t])
	}
	x.inFlight = nil
}

// mopsOf takes a plain read or write for a transaction of its own.
func mopsOf(o *history.Op, mops history.Txn) history.Txn {
	switch o.F {
	case history.Read:
		return history.Txn{{F: o.F, Key: o.Key, Value: o.Out}}
	case history.Write:
		return history.Txn{{F: o.F, Key: o.Key, Value: o.Arg}}
	}
	return mops
}

// Knows reports whether the model of transactions has a function.
func Knows(f history.F) bool { return f == history.Transact || f == history.Read || f == history.Write }

func (x *index) invoke(o *history.Op) {
	n := x.txns.n
	switch {
	case !Knows(o.F):
		x.unfit = fmt.Sprintf("operation %d is a %s, which is not in the model %s", n, o.F, verdict.ModelTxn)
	case 2*int(n)+int(x.accesses.n) >= maxNodes:
		x.unfit = tooLarge
	}
	x.unsorted = x.unsorted || n > 0 && x.txns.at(n-1).call > o.Call
	x.txns.add(transaction{call: o.Call, ret: history.Never, process: o.Process})
}

const tooLarge = "the history is larger than the checker can index"

func (x *index) complete(t int32, o *history.Op, mops history.Txn) {
	mops = mopsOf(o, mops)
	tx := x.txns.at(t)
	tx.ret, tx.outcome, tx.first = o.End(), o.Outcome, x.accesses.n
	// Writes first, so that a read can tell those that its transaction makes later.
	written := make([]int32, 0, 16)
	for i := range mops {
		m := &mops[i]
		for x.keys.n <= m.Key {
			x.keys.add(key{})
		}
		if !m.F.ReadOnly() {
			written = append(written, x.write(t, m))
		}
	}
	x.rewind(mops)
	if o.Outcome == history.Fail {
		return
	}
	for i := range mops {
		switch m, k := &mops[i], x.keys.at(mops[i].Key); {
		case !m.F.ReadOnly():
			x.accesses.add(access{key: m.Key, at: written[0]})
			k.writes, k.last, written = k.writes+1, written[0], written[1:]
		case o.Outcome != history.OK:
		case m.F == history.Read && m.Value == history.Nil && x.opts.NilRead == verdict.NilAny:
		case m.F == history.ReadAll || k.list && m.Value == history.Nil:
			x.readList(t, k, m)
		default:
			x.readRegister(t, k, m)
		}
	}
	x.rewind(mops)
	tx.n = x.accesses.n - tx.first
	if o.Outcome == history.OK {
		x.ok++
	}
}

func (x *index) rewind(mops history.Txn) {
	for i := range mops {
		x.keys.at(mops[i].Key).writes = 0
	}
}

func (x *index) write(t int32, m *history.Mop) int32 {
	k := x.keys.at(m.Key)
	id := x.intern(k, m.Value)
	if m.F == history.Append {
		k.list = true
	} else {
		k.register, x.registers = true, true
	}
	switch other := k.version(id).writer; {
	case other == nobody:
	case x.aborted(t):
		x.noteRetry(versionOf{m.Key, id}, t)
		return id
	case x.aborted(other):
		x.noteRetry(versionOf{m.Key, id}, other)
	default:
		x.noteRepeat(m.Key, m.Value)
		id = x.addVersion(k, m.Value)
	}
	if k.register && m.Value == x.opts.Begins() && !x.aborted(t) {
		x.noteRepeat(m.Key, m.Value)
	}
	v := k.version(id)
	if k.writes > math.MaxUint16 {
		x.unfit = tooLarge
	}
	if k.writes > 0 {
		k.version(k.last).final = false
	}
	v.writer, v.rank, v.final = t, uint16(k.writes), true
	k.writes, k.last = k.writes+1, id
	return id
}

func (x *index) readRegister(t int32, k *key, m *history.Mop) {
	r := misread{access: access{key: m.Key, kind: read}, txn: t, writes: k.writes}
	if k.writes > 0 && k.register && k.version(k.last).value == m.Value { // its own write, which tells nothing
		k.version(k.last).seen = true
		return
	}
	if m.Value == x.opts.Begins() {
		k.readInitial = true
	} else {
		k.register, x.registers = true, true
		r.at = x.intern(k, m.Value)
		v := k.version(r.at)
		v.seen = true
		if v.writer == t && int32(v.rank) >= k.writes {
			r.future = r.at
		}
	}
	x.addRead(r, k.writes == 0)
}

func (x *index) readList(t int32, k *key, m *history.Mop) {
	r := misread{access: access{key: m.Key, at: int32(len(m.List)), kind: read}, txn: t, writes: k.writes}
	if r.at > 0 {
		k.list = true
		o := k.fitting(m.List)
		if o > math.MaxUint16 {
			x.dropped = true // read committed is broken already
			return
		}
		r.order = uint16(o)
		x.extend(k, o, t, m.List)
	}
	others := r.at - k.writes // elements before the transaction's own
	consistent := others >= 0
	for i, id := range k.elements(r.access) {
		v := k.version(id)
		if v.writer == t && int32(v.rank) >= k.writes {
			r.future = id
		}
		if own := int32(i) - others; own >= 0 && (v.writer != t || int32(v.rank) != own) {
			consistent = false
		}
	}
	x.addRead(r, consistent)
}

func (x *index) addRead(r misread, consistent bool) {
	if !consistent || r.future != 0 {
		r.kind = badRead
		x.misreads = append(x.misreads, r)
	}
	x.accesses.add(r.access)
}

// fitting returns a recent order that is a prefix of the list or has it for one, or else the
// number that a new order would have.
func (k *key) fitting(l history.List) int {
	const recent = 16
orders:
	for o := len(k.orders) - 1; o >= max(0, len(k.orders)-recent); o-- {
		known := k.orders[o].versions
		for i, v := range known[:min(len(known), len(l))] {
			if k.version(v).value != l[i] {
				continue orders
			}
		}
		return o
	}
	return len(k.orders)
}

// extend makes order n at least as long as a list that fits it.
func (x *index) extend(k *key, n int, reader int32, l history.List) {
	if n == len(k.orders) {
		k.orders = append(k.orders, order{})
	}
	for o := &k.orders[n]; len(o.versions) < len(l); {
		v := x.intern(k, l[len(o.versions)])
		k.version(v).seen = true
		o.versions, o.reader = append(o.versions, v), reader
		x.keyBytes += 6
	}
}
