package txn

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/harness/history"
)

// link is an edge of the whole graph.
type link struct {
	from, to int32
	label    label
}

// arc is a link with its evidence. The graph keeps none: arcs are generated once to count them,
// once to store their links, and once more if a cycle is to be told.
type arc struct {
	link
	precedence
}

// reader is a transaction that read a version.
type reader struct{ key, version, txn int32 }

// junction leads from readers of a version to the writers of later ones.
type junction struct {
	readers []reader
	later   []precedence
}

// join makes the junctions.
func (a *analysis) join() {
	pair := func(key, v int32) int64 { return int64(key)<<32 | int64(v) }
	slices.SortFunc(a.precedences, func(p, q precedence) int {
		if c := cmp.Compare(pair(p.key, p.before), pair(q.key, q.before)); c != 0 {
			return c
		}
		return cmp.Or(cmp.Compare(p.rule, q.rule), cmp.Compare(p.after, q.after), cmp.Compare(p.witnesses[0], q.witnesses[0]), cmp.Compare(p.witnesses[1], q.witnesses[1]))
	})
	a.precedences = slices.CompactFunc(a.precedences, func(p, q precedence) bool {
		p.witnesses = q.witnesses
		return p == q
	})
	slices.SortFunc(a.readers, func(r, s reader) int {
		return cmp.Or(cmp.Compare(pair(r.key, r.version), pair(s.key, s.version)), cmp.Compare(r.txn, s.txn))
	})
	readers, rest := slices.Compact(a.readers), a.precedences
	for len(readers) > 0 {
		at := pair(readers[0].key, readers[0].version)
		take(&rest, func(p precedence) bool { return pair(p.key, p.before) < at })
		later := take(&rest, func(p precedence) bool { return pair(p.key, p.before) == at })
		if same := take(&readers, func(r reader) bool { return pair(r.key, r.version) == at }); len(later) > 0 {
			a.joinVersion(same, later)
		}
	}
}

// take cuts the longest prefix of matching elements off a slice, and returns it.
func take[T any](s *[]T, match func(T) bool) (prefix []T) {
	n := 0
	for n < len(*s) && match((*s)[n]) {
		n++
	}
	prefix, *s = (*s)[:n], (*s)[n:]
	return prefix
}

// joinVersion gives a junction of its own to a reader that also writes the key, since a shared one
// would lead back to it. Two such readers are a lost update, which breaks every level that knows
// rw edges; further ones get no edges, of which there would be quadratically many.
func (a *analysis) joinVersion(readers []reader, later []precedence) {
	updaters := 0
	for i, r := range readers {
		if a.wrote(r.txn, r.key) != initial {
			readers[i], readers[updaters] = readers[updaters], r
			updaters++
		}
	}
	for i, r := range readers[:updaters] {
		if i < 2 {
			a.junctions = append(a.junctions, junction{readers[i : i+1], later})
		}
		if updaters > 1 {
			a.suspects = append(a.suspects, r.txn)
		}
	}
	if updaters < len(readers) {
		a.junctions = append(a.junctions, junction{readers[updaters:], later})
	}
}

func (a *analysis) findCore() {
	if g := a.wholeGraph(); g != nil {
		a.core = g.core()
	}
}

// wholeGraph returns nil if the budget does not allow it.
// For n transactions its nodes are these, then n junctions for their calls, then those of versions.
func (a *analysis) wholeGraph() *graph {
	nodes := 2*int(a.txns.n) + len(a.junctions)
	if !a.affords(4 * nodes) {
		return nil
	}
	all := func(visit func(link)) {
		a.dataArcs(func(l link, _ precedence) { visit(l) })
		a.orderLinks(visit)
	}
	return build(a.txns.n, nodes, all, func(edges int) bool {
		if nodes >= maxNodes || edges > math.MaxInt32/2 {
			a.failed = tooLarge
		}
		return a.affords(8*nodes + 4*edges)
	})
}

// dataArcs generates the ww, wr and rw edges.
func (a *analysis) dataArcs(visit func(link, precedence)) {
	emit := func(from, to int32, l label, p precedence) {
		if from != to && from != nobody && to != nobody {
			visit(link{from, to, l}, p)
		}
	}
	for id := range a.keys.n {
		k := a.keys.at(id)
		for n, o := range k.orders {
			if k.ambiguous() || !a.lists[id].shows(n) {
				continue
			}
			before, from, kind := int32(initial), int32(nobody), a.ordering(id)
			for _, v := range o.versions {
				if w := k.version(v).writer; a.isCommitted(w) {
					emit(from, w, kind, precedence{id, before, v, [2]int32{o.reader, nobody}, ww})
					before, from = v, w
				}
			}
		}
	}
	for t := range a.txns.n {
		for r, k := range a.of(t) {
			if v, next, ok := a.observed(t, r, k); ok && a.installed(k, v) {
				emit(a.writer(r.key, v), t, wr, precedence{r.key, v, initial, noWitnesses, ww})
				emit(t, a.writer(r.key, next), rw, precedence{r.key, v, next, noWitnesses, ww})
			}
		}
	}
	for _, p := range a.precedences {
		emit(a.writer(p.key, p.before), a.writer(p.key, p.after), p.rule, p)
	}
	for i, j := range a.junctions {
		node := 2*a.txns.n + int32(i)
		for _, r := range j.readers {
			emit(r.txn, node, rw, precedence{})
		}
		for _, p := range j.later {
			if w := a.writer(p.key, p.after); w != j.readers[0].txn {
				emit(node, w, p.rule, p)
			}
		}
	}
}

// orderLinks generates the edges of processes and of real time. Calls form a chain of junctions,
// which a transaction enters at the first call after its return: three edges each, however many
// run at once. A transaction of unknown outcome has no end, and precedes nothing.
func (a *analysis) orderLinks(visit func(link)) {
	n, nth := a.txns.n, a.byCall()
	previous := make(map[int32]int32) // by process
	for i := range n {
		if i > 0 {
			visit(link{n + i - 1, n + i, realTime})
		}
		t := nth(i)
		if !a.committed[t] {
			continue
		}
		tx := a.txns.at(t)
		visit(link{n + i, t, realTime})
		if p, ok := previous[tx.process]; ok && a.txns.at(p).ret <= tx.call {
			visit(link{p, t, process})
		}
		if tx.outcome != history.OK {
			continue
		}
		previous[tx.process] = t
		later := func(d int) bool { return d >= int(n-i) || a.txns.at(nth(i+int32(d))).call > tx.ret }
		span := 16
		for !later(span) {
			span *= 4
		}
		if j := i + int32(sort.Search(span, later)); j < n {
			visit(link{t, n + j, realTime})
		}
	}
}

// byCall returns a function that gives the transaction with the i-th call.
func (x *index) byCall() func(i int32) int32 {
	if !x.unsorted {
		return func(i int32) int32 { return i }
	}
	sorted := make([]int32, x.txns.n)
	for t := range x.txns.n {
		sorted[t] = t
	}
	slices.SortStableFunc(sorted, func(t, u int32) int { return cmp.Compare(x.txns.at(t).call, x.txns.at(u).call) })
	return func(i int32) int32 { return sorted[i] }
}
