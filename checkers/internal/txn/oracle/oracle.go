package oracle

import (
	"iter"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// oracle tries every order of the versions of every key. Values are unique in its history.
type oracle struct {
	all    txns
	txns   txns // those that committed
	assume verdict.Assumption
	reads  []read
	before [3]relation // by form
	orders [keys][]versionOrder
}

type read struct {
	history.Mop
	txn int
	own history.List // what the transaction has written to the key before
}

// versionOrder is an order of the writers of one key, with what follows from it.
type versionOrder struct {
	writers []int
	seen    []int // by read of the key: the number of the version, 0 for the initial one; -1: none
	graph
}

// newOracle takes a transaction of unknown outcome for committed if one of its writes was seen.
// To commit another one could only add edges; serial tries that too.
func newOracle(all txns, assume verdict.Assumption) *oracle {
	o := &oracle{all: all, assume: assume}
	for _, t := range all {
		if t.outcome == history.OK || t.outcome == history.Info && slices.ContainsFunc(t.mops, all.saw) {
			o.txns = append(o.txns, t)
		}
	}
	for a, t := range o.txns {
		for i, m := range t.mops {
			if t.outcome == history.OK && m.F.ReadOnly() {
				o.reads = append(o.reads, read{m, a, written(t.mops[:i], m.Key)})
			}
		}
		for b, u := range o.txns {
			for form := range o.before {
				if t.precedes(u, form) {
					o.before[form] |= pair(a, b)
				}
			}
		}
	}
	for key := range int32(keys) {
		for writers := range permutations(o.txns.writers(key)) {
			if v, ok := o.explain(key, writers); ok && o.assumed(key, v) {
				o.orders[key] = append(o.orders[key], v)
			}
		}
	}
	return o
}

// permutations yields every order of a slice, in place.
func permutations(s []int) iter.Seq[[]int] {
	return func(yield func([]int) bool) {
		var from func(int) bool
		from = func(i int) bool {
			for j := i; j < len(s); j++ {
				s[i], s[j] = s[j], s[i]
				if !from(i + 1) {
					return false
				}
				s[i], s[j] = s[j], s[i]
			}
			return i < len(s) || yield(s)
		}
		from(0)
	}
}

// explain returns the edges of one key, and false if a read contradicts the order at any level.
func (o *oracle) explain(key int32, writers []int) (versionOrder, bool) {
	var v versionOrder
	values, ends := make(history.List, 0, 16), make([]int, 1, 9) // version n is values[:ends[n]]
	var certain history.List
	for i, w := range writers {
		if o.txns[w].outcome == history.OK {
			certain = appendWritten(certain, o.txns[w].mops, key)
		}
		values = appendWritten(values, o.txns[w].mops, key)
		ends = append(ends, len(values))
		for _, earlier := range writers[:i] {
			v.ww |= pair(earlier, w)
		}
	}
	seen := make([]int, len(o.reads))
	for i, r := range o.reads {
		if r.Key != key {
			continue
		}
		n, aborted, ok := o.locate(r, values, ends, certain)
		if !ok {
			return v, false
		}
		version, whole := slices.BinarySearch(ends, n)
		own := slices.Index(writers, r.txn) + 1
		switch seen[i] = version; {
		case aborted:
			v.dirty, seen[i] = true, -1
		case r.own != nil:
			v.dirty = v.dirty || n != ends[own-1]+len(r.own)
			v.see(r, writers[:own-1])
		case !whole || own > 0 && version == own:
			v.dirty = true
		default:
			v.read(r.txn, writers[:version], writers[version:])
			v.see(r, writers[:version])
		}
	}
	v.writers, v.seen = slices.Clone(writers), seen
	return v, true
}

// see makes the writers that a read shows visible to its transaction.
func (g *graph) see(r read, earlier []int) {
	for i, w := range earlier {
		if r.F == history.ReadAll || r.own == nil && i == len(earlier)-1 {
			g.saw |= pair(w, r.txn)
		}
	}
}

func (g *graph) read(reader int, earlier, later []int) {
	if n := len(earlier); n > 0 {
		g.wr |= pair(earlier[n-1], reader)
	}
	for _, w := range later {
		g.rw |= pair(reader, w) &^ identity
	}
}

// locate returns how many of the committed values of its key a read has come after, and whether
// it takes a rollback to explain it. Even then a list shows its writers in their order, and a prefix
// of the certain values: those of ok transactions.
func (o *oracle) locate(r read, values history.List, ends []int, certain history.List) (n int, aborted, ok bool) {
	shown := shown(r.Mop)
	for i, v := range shown {
		switch at := slices.Index(values, v); {
		case slices.Contains(shown[:i], v), at < 0 && !o.all.wrote(r.Key, v):
			return 0, false, false
		case at < 0:
			aborted = true
		case r.F == history.Read:
			n = at + 1
		case slices.Index(certain, v) > 0, sort.SearchInts(ends, at+1) < sort.SearchInts(ends, n):
			return 0, false, false
		default:
			certain = certain[slices.Index(certain, v)+1:]
			n, aborted = at+1, aborted || at != n
		}
	}
	return n, aborted, true
}

// assumed reports whether the order keeps what was declared of registers.
func (o *oracle) assumed(key int32, v versionOrder) bool {
	if o.assume == "" || o.all.isList(key) {
		return true
	}
	// Version n is written at the moment 2n of its key, and read at 2n+1.
	type access struct{ txn, at int }
	var all []access
	for i, w := range v.writers {
		all = append(all, access{w, 2 * (i + 1)})
	}
	for i, r := range o.reads {
		if r.Key == key && v.seen[i] >= 0 {
			all = append(all, access{r.txn, 2*v.seen[i] + 1})
			if own := slices.Index(v.writers, r.txn); o.assume == verdict.WritesFollowReadsInTxn && r.own == nil && own >= 0 && v.seen[i] > own {
				return false
			}
		}
	}
	before := o.before[map[verdict.Assumption]int{verdict.SequentialKeys: session, verdict.LinearizableKeys: strict}[o.assume]]
	return !slices.ContainsFunc(all, func(a access) bool {
		return slices.ContainsFunc(all, func(b access) bool { return before&pair(a.txn, b.txn) != 0 && a.at > b.at })
	})
}

// levels returns the strongest levels that any order of versions gives the history.
func (o *oracle) levels() (best levels) {
	var chosen [keys]*versionOrder
	var choose func(key int, g graph)
	choose = func(key int, g graph) {
		if key == keys {
			g.fractured = !g.dirty && o.fractured(chosen)
			for form, order := range o.before {
				best[form] = max(best[form], g.level(order))
			}
			return
		}
		for i := range o.orders[key] {
			if v := &o.orders[key][i]; best[strict] < ser && !(g.ww | v.ww).cyclic() {
				chosen[key] = v
				choose(key+1, graph{ww: g.ww | v.ww, wr: g.wr | v.wr, rw: g.rw | v.rw, saw: g.saw | v.saw, dirty: g.dirty || v.dirty})
			}
		}
	}
	choose(0, graph{})
	return best
}

func (o *oracle) fractured(chosen [keys]*versionOrder) bool {
	var observed relation
	for i, r := range o.reads {
		v := chosen[r.Key]
		for at, w := range v.writers {
			switch {
			case w == r.txn:
			case at >= v.seen[i] && observed&pair(w, r.txn) != 0:
				return true
			case at == v.seen[i]-1, at < v.seen[i] && r.F == history.ReadAll:
				observed |= pair(w, r.txn)
			}
		}
	}
	return false
}

// serial reports whether the transactions can be run one after the other from a state, so that
// each reads what it has read: serializability without any graph.
func serial(left txns, state [keys]history.List, form int) bool {
	for i, t := range left {
		if t.outcome == history.Fail || slices.ContainsFunc(left, func(u txn) bool { return u.precedes(t, form) }) {
			continue
		}
		next, fits := state, true
		for _, m := range t.mops {
			switch m.F {
			case history.Write:
				next[m.Key] = history.List{m.Value}
				if m.Value == history.Nil { // a delete
					next[m.Key] = nil
				}
			case history.Append:
				next[m.Key] = append(slices.Clip(next[m.Key]), m.Value)
			default:
				fits = fits && (t.outcome == history.Info || slices.Equal(shown(m), next[m.Key]))
			}
		}
		if fits && serial(slices.Concat(left[:i], left[i+1:]), next, form) {
			return true
		}
	}
	return !slices.ContainsFunc(left, func(t txn) bool { return t.outcome == history.OK })
}
