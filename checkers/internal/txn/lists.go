package txn

import (
	"fmt"
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// listFacts is what the reads of one list show together.
type listFacts struct {
	flaws  []flaws // by order; nil if there is one order, without any
	last   int32   // the last committed version that was read
	main   uint16  // the order that is taken for that of the versions
	unread bool    // committed versions follow last
	cyclic bool    // the main order has an element twice, and so orders nothing
}

// flaws are the first places in an order at which something is wrong. A read has the flaws that
// it is long enough for.
type flaws struct {
	garbage, aborted, duplicate int32
	fork                        int32 // it differs from the main order
	skip                        int32 // an element comes without its transaction's append before it
}

const nowhere = math.MaxInt32

var flawless = flaws{nowhere, nowhere, nowhere, nowhere, nowhere}

// mainOrder returns the versions of a list in their order, as far as reads show it.
func (a *analysis) mainOrder(id int32) []int32 {
	k, facts := a.keys.at(id), &a.lists[id]
	if len(k.orders) == 0 || facts.cyclic || k.ambiguous() {
		return nil
	}
	return k.orders[facts.main].versions
}

func (a *analysis) inspectLists() {
	a.lists = make([]listFacts, a.keys.n)
	var met []bool
	for id := range a.keys.n {
		k, facts := a.keys.at(id), &a.lists[id]
		if !k.list || k.ambiguous() {
			continue
		}
		if len(k.orders) > 1 {
			facts.main = a.fullestOrder(k)
		}
		met = slices.Grow(met[:0], len(k.versions)+1)[:len(k.versions)+1]
		for _, o := range k.orders {
			clear(met)
			if f := a.flawsOf(id, o, met); f != flawless || len(k.orders) > 1 {
				facts.flaws = append(facts.flaws, f)
				a.forked = a.forked || f.fork != nowhere || f.skip != nowhere
			}
		}
		facts.cyclic = facts.flaws != nil && facts.flaws[facts.main].duplicate != nowhere
		if !facts.cyclic {
			a.orderUnread(id)
		}
	}
}

// fullestOrder returns the longest of the orders that have the most committed elements. It is a
// proper prefix of no other.
func (a *analysis) fullestOrder(k *key) (best uint16) {
	most := 0
	for i, o := range k.orders {
		n := 0
		for _, v := range o.versions {
			if a.isCommitted(k.version(v).writer) {
				n++
			}
		}
		if n > most || n == most && len(o.versions) > len(k.orders[best].versions) {
			best, most = uint16(i), n
		}
	}
	return best
}

// flawsOf inspects one order of a list, and reports its dirty updates.
func (a *analysis) flawsOf(id int32, o order, met []bool) flaws {
	k, main, f := a.keys.at(id), a.mainOrder(id), flawless
	dirty := int32(initial)
	for i, n := range o.versions {
		at, v := int32(i), k.version(n)
		a.noteSeen(v.writer, o.reader)
		switch {
		case met[n]:
			f.duplicate = min(f.duplicate, at)
		case v.writer == nobody:
			f.garbage = min(f.garbage, at)
		case !a.committed[v.writer]:
			f.aborted, dirty = min(f.aborted, at), n
		case dirty != initial:
			aborted := k.version(dirty).writer
			if f := a.report(verdict.DirtyUpdate, readCommitted, v.writer, aborted, o.reader); f != nil {
				f.evidence = fmt.Sprintf("%s appended %s to %s on top of %s from %s, which failed; %s read both",
					a.name(v.writer), a.valueText(id, n), a.keyText(id), a.valueText(id, dirty), a.name(aborted), a.name(o.reader))
			}
			dirty = initial
		}
		if f.fork == nowhere && n != main[i] {
			f.fork = at
		}
		if v.rank > 0 && f.skip == nowhere && !k.hasPrevious(o.versions[:i], v) {
			f.skip = at
		}
		met[n] = true
	}
	return f
}

// hasPrevious reports whether the append that v's transaction made before v is among some versions.
func (k *key) hasPrevious(versions []int32, v *version) bool {
	for _, n := range slices.Backward(versions) {
		if u := k.version(n); u.writer == v.writer && u.rank == v.rank-1 {
			return true
		}
	}
	return false
}

// orderUnread puts the committed elements that nobody read after those that were read.
func (a *analysis) orderUnread(id int32) {
	k, facts := a.keys.at(id), &a.lists[id]
	reader := int32(nobody)
	for _, v := range slices.Backward(a.mainOrder(id)) {
		if a.isCommitted(k.version(v).writer) {
			facts.last, reader = v, k.orders[facts.main].reader
			break
		}
	}
	for i, v := range k.versions {
		if !v.seen && v.final && a.isCommitted(v.writer) {
			a.unordered, facts.unread = a.unordered || facts.unread, true
			a.precedences = append(a.precedences, precedence{id, facts.last, int32(i + 1), [2]int32{reader, nobody}, ww})
		}
	}
}

// external returns the elements that a read of a list saw before those of its own transaction t.
// It reports false if the read has no place in the order of versions.
func (a *analysis) external(t int32, r access, k *key) ([]int32, bool) {
	facts := &a.lists[r.key]
	if r.kind != read || facts.cyclic || facts.flaws != nil && r.at > facts.flaws[r.order].fork {
		return nil, false
	}
	seen := k.elements(r)
	for len(seen) > 0 && k.version(seen[len(seen)-1]).writer == t {
		seen = seen[:len(seen)-1]
	}
	return seen, true
}

// observed returns the version of a key that t got from others by an access, and for a list the
// next committed one that was ever read, initial if there is none. It reports false for a write,
// and for a read from which nothing can be inferred.
func (a *analysis) observed(t int32, r access, k *key) (v, next int32, ok bool) {
	if !k.list || r.kind != read {
		return r.at, initial, r.kind == read
	}
	seen, ok := a.external(t, r, k)
	if !ok {
		return initial, initial, false
	}
	if len(seen) > 0 {
		v = seen[len(seen)-1]
	}
	for _, next := range a.mainOrder(r.key)[len(seen):] {
		if a.isCommitted(k.version(next).writer) {
			return v, next, true
		}
	}
	return v, initial, true
}
