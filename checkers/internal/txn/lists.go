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
	// The last two again, among the elements of ok transactions: no rollback explains these.
	okFork, okSkip int32
	rival          int32 // the version that the main order has instead of the one at okFork
}

const nowhere = math.MaxInt32

var flawless = flaws{nowhere, nowhere, nowhere, nowhere, nowhere, nowhere, nowhere, initial}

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
			}
		}
		facts.cyclic = facts.flaws != nil && facts.flaws[facts.main].duplicate != nowhere
		if !facts.cyclic {
			a.orderUnread(id)
		}
	}
}

// fullestOrder returns the longest of the orders that have the most elements of ok transactions.
// It is a proper prefix of no other.
func (a *analysis) fullestOrder(k *key) (best uint16) {
	most := 0
	for i, o := range k.orders {
		n := 0
		for _, v := range o.versions {
			if a.isOK(k.version(v).writer) {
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
		if v.rank > 0 && (f.skip == nowhere || f.okSkip == nowhere && a.isOK(v.writer)) && !k.hasPrevious(o.versions[:i], v) {
			if f.skip = min(f.skip, at); a.isOK(v.writer) {
				f.okSkip = at
			}
		}
		met[n] = true
	}
	if f.fork != nowhere {
		f.okFork, f.rival = a.okFork(k, o.versions, main)
	}
	return f
}

// okFork compares the elements of ok transactions in an order with those in the main one, which
// has no fewer. It returns the place of the first that differs, and what the main order has instead.
func (a *analysis) okFork(k *key, versions, main []int32) (at, rival int32) {
	ok := func(v int32) bool { return a.isOK(k.version(v).writer) }
	for i, v := range versions {
		if !ok(v) {
			continue
		}
		j := slices.IndexFunc(main, ok)
		if main[j] != v {
			return int32(i), main[j]
		}
		main = main[j+1:]
	}
	return nowhere, initial
}

// shows reports whether the n-th order of a list gives ww edges. One that does not is an anomaly at
// every level.
func (f *listFacts) shows(n int) bool {
	return f.flaws == nil || f.flaws[n].duplicate == nowhere && f.flaws[n].okFork == nowhere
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
	witnesses, lastOK := noWitnesses, int32(initial)
	for _, v := range slices.Backward(a.mainOrder(id)) {
		w := k.version(v).writer
		if facts.last == initial && a.isCommitted(w) {
			facts.last, witnesses[0] = v, k.orders[facts.main].reader
		}
		if a.isOK(w) {
			lastOK = v
			break
		}
	}
	for i, v := range k.versions {
		if v.seen || !v.final || !a.isCommitted(v.writer) {
			continue
		}
		a.unordered, facts.unread = a.unordered || facts.unread, true
		if a.isOK(v.writer) {
			a.precedences = append(a.precedences, precedence{id, lastOK, int32(i + 1), witnesses, a.ordering(id)})
		}
		if !a.isOK(v.writer) || lastOK != facts.last {
			a.precedences = append(a.precedences, precedence{id, facts.last, int32(i + 1), witnesses, lacked})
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
