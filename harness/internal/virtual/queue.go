package virtual

import (
	"math/bits"
	"time"
)

// Kind says what an [Item] is.
type Kind uint8

const (
	kindFree      Kind = iota // not in use
	kindCancelled             // in use, but does nothing
	kindTimer                 // a task's timer
	kindDeadline              // of a context
	kindFunc                  // of Loop.At
	// KindWorld is the first of the kinds that a world has for itself: see [World].
	KindWorld
)

// Item is a scheduled event. All kinds share one type and one slab, so frequent events such as messages do not
// allocate. The kind defines the meaning of the exported fields. In a new item Msg is nil, and ID, Aux, Node, From and
// Inc hold stale values.
type Item struct {
	Msg  any
	ID   uint64
	Aux  uint64
	seq  uint64 // of its queue entry; detects a stale Timer
	Node int32  // where it happens
	From int32  // the sender of a message
	Inc  uint32 // the incarnation of the node that it is meant for
	Kind Kind
}

// Timer is a handle for cancelling an item. The zero Timer refers to none.
type Timer struct {
	seq  uint64
	slot uint32
}

// entry is a heap entry: the order of events is by time, then by the order in
// which they were pushed.
type entry struct {
	at   int64
	seq  uint64
	slot uint32
}

func (a entry) before(b entry) bool {
	return a.at < b.at || a.at == b.at && a.seq < b.seq
}

// queue holds the pending events in a 4-ary heap of small entries that point into a slab of items. Four children lie in
// two cache lines, and the heap is half as deep as a binary one.
//
// Most events are messages that arrive soon, while most entries are distant timers. So a few near
// events bypass the heap in a sorted list. Where an entry is stored does not affect the order.
type queue struct {
	near      []entry // the latest first
	latest    int64   // the time of the last item that happened
	heap      []entry
	slots     []Item
	free      []uint32
	seq       uint64
	cancelled int // queued items that do nothing
}

// The list of near events has at most maxNear entries, which are due within nearSpan.
const (
	maxNear  = 32
	nearSpan = int64(4 * time.Millisecond)
)

// Push makes an item that happens at the given time, which must not be before now.
// The pointer is valid until the next Push.
func (q *queue) Push(at int64, k Kind) (*Item, Timer) {
	var slot uint32
	if n := len(q.free); n > 0 {
		slot = q.free[n-1]
		q.free = q.free[:n-1]
	} else {
		slot = uint32(len(q.slots))
		q.slots = append(q.slots, Item{})
	}
	it := &q.slots[slot]
	it.Kind = k
	return it, q.Insert(at, slot)
}

// Insert puts an item that has been kept back into the queue, to happen at the given
// time.
func (q *queue) Insert(at int64, slot uint32) Timer {
	q.seq++
	q.slots[slot].seq = q.seq
	e := entry{at: at, seq: q.seq, slot: slot}
	if i := len(q.near); i < maxNear && at-q.latest < nearSpan {
		q.near = append(q.near, entry{})
		near := q.near
		for ; i > 0 && near[i-1].at <= at; i-- {
			near[i] = near[i-1]
		}
		near[i] = e
	} else {
		q.heap = append(q.heap, e)
		q.up(len(q.heap) - 1)
	}
	return Timer{seq: q.seq, slot: slot}
}

// nearFirst reports whether the first entry is in the near list.
func (q *queue) nearFirst() bool {
	return len(q.near) > 0 && (len(q.heap) == 0 || q.near[len(q.near)-1].before(q.heap[0]))
}

// peek returns the time of the first item, and false when nothing more will
// happen.
func (q *queue) peek() (at int64, ok bool) {
	for latest := q.latest; ; q.latest = latest {
		var first *entry
		switch {
		case q.nearFirst():
			first = &q.near[len(q.near)-1]
		case len(q.heap) > 0:
			first = &q.heap[0]
		default:
			return 0, false
		}
		if q.slots[first.slot].Kind != kindCancelled {
			return first.at, true
		}
		q.Release(q.pop())
		q.cancelled--
	}
}

// pop takes the first entry out. Its slot stays in use until Release.
func (q *queue) pop() uint32 {
	if q.nearFirst() {
		e := q.near[len(q.near)-1]
		q.near, q.latest = q.near[:len(q.near)-1], e.at
		return e.slot
	}
	q.latest = q.heap[0].at
	slot := q.heap[0].slot
	n := len(q.heap) - 1
	last := q.heap[n]
	q.heap = q.heap[:n]
	if n > 0 {
		q.down(0, last)
	}
	return slot
}

// Item returns what is in a slot. The pointer is valid until the next Push.
func (q *queue) Item(slot uint32) *Item { return &q.slots[slot] }

// Release frees the slot of a handled item.
func (q *queue) Release(slot uint32) {
	it := &q.slots[slot]
	it.Msg = nil
	it.seq = 0
	it.Kind = kindFree
	q.free = append(q.free, slot)
}

// Cancel makes an item do nothing. One that has happened already, and the zero
// Timer, are ignored. The item must be in the queue, and not kept.
//
// Cancelled items stay queued until they are the majority, which is cheaper than tracking positions in the heap.
func (q *queue) Cancel(t Timer) {
	if t.seq == 0 || q.slots[t.slot].seq != t.seq {
		return
	}
	it := &q.slots[t.slot]
	if it.Kind == kindCancelled {
		return
	}
	it.Kind = kindCancelled
	it.Msg = nil
	q.cancelled++
	if q.cancelled > 16 && q.cancelled > len(q.heap)/2 {
		q.sweep()
	}
}

// sweep drops the cancelled items. The order of the others is fixed by their
// times and numbers, whatever the shape of the heap.
func (q *queue) sweep() {
	q.near, q.heap = q.dropCancelled(q.near), q.dropCancelled(q.heap)
	q.cancelled = 0
	for i := (len(q.heap) - 2) / 4; i >= 0 && len(q.heap) > 1; i-- {
		q.down(i, q.heap[i])
	}
}

func (q *queue) dropCancelled(entries []entry) []entry {
	kept := entries[:0]
	for _, e := range entries {
		if q.slots[e.slot].Kind == kindCancelled {
			q.Release(e.slot)
			continue
		}
		kept = append(kept, e)
	}
	return kept
}

func (q *queue) up(i int) {
	h := q.heap
	e := h[i]
	for i > 0 {
		parent := (i - 1) / 4
		if !e.before(h[parent]) {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = e
}

// down sifts e into the subtree at i, whose root is free. It finds the least of four children without branches, because
// they would be mispredicted half of the time.
func (q *queue) down(i int, e entry) {
	h := q.heap
	first := 4*i + 1
	for ; first+4 <= len(h); first = 4*i + 1 {
		c := (*[4]entry)(h[first:])
		least := less(&c[1], &c[0])
		other := 2 + less(&c[3], &c[2])
		least ^= (least ^ other) & -less(&c[other&3], &c[least&3])
		if less(&c[least&3], &e) == 0 {
			h[i] = e
			return
		}
		h[i] = c[least&3]
		i = first + int(least)
	}
	if first < len(h) { // the last group, which has no children
		least := first
		for c := first + 1; c < len(h); c++ {
			if h[c].before(h[least]) {
				least = c
			}
		}
		if h[least].before(e) {
			h[i] = h[least]
			i = least
		}
	}
	h[i] = e
}

// less returns 1 if a is before b, and otherwise 0. Times must not be negative.
func less(a, b *entry) uint64 {
	_, borrow := bits.Sub64(a.seq, b.seq, 0)
	_, borrow = bits.Sub64(uint64(a.at), uint64(b.at), borrow)
	return borrow
}
