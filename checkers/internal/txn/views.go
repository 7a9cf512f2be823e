package txn

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// inspectSuspects looks for lost updates, and for fractured reads of lists. Both put the reader on
// a cycle, so most transactions need no look.
func (a *analysis) inspectSuspects() {
	a.suspects = append(a.suspects, a.core.ids[:a.core.txns]...)
	slices.Sort(a.suspects)
	updaters := make(map[[2]int32]int32) // by key and version read
	v := viewer{analysis: a}
	for i, t := range slices.Compact(a.suspects) {
		if i%stride == stride-1 && !a.affords(24*len(updaters)) {
			return
		}
		if !a.registers { // else all have been inspected
			v.inspect(t)
		}
		for r, k := range a.of(t) {
			seen, _, ok := a.observed(t, r, k)
			if !ok || !a.installed(k, seen) || a.wrote(t, r.key) == initial {
				continue
			}
			if other, ok := updaters[[2]int32{r.key, seen}]; !ok {
				updaters[[2]int32{r.key, seen}] = t
			} else if other != t {
				a.reportLostUpdate(other, t, r.key, seen)
			}
		}
	}
	a.suspects = nil
}

// reportLostUpdate reports two updates of one version. Whichever came second closes a G-single.
func (a *analysis) reportLostUpdate(t, u, key, seen int32) {
	a.implicate(level{parallelSnapshot, plain}, u)
	if f := a.report(verdict.LostUpdate, parallelSnapshot, t); f != nil {
		for _, e := range []link{{t, u, rw}, {u, t, rw}} {
			p := precedence{key, seen, a.wrote(e.to, key), noWitnesses, ww}
			if a.keys.at(key).register && seen != initial {
				p.witnesses[0], p.rule = e.to, afterRead
			}
			f.cycle = append(f.cycle, arc{e, p})
		}
	}
}

// viewer holds what a transaction read against the writes of the transactions that it saw.
//
// Under monotonic atomic view (P. Bailis et al., "Highly available transactions", VLDB 2014) a read
// returns nothing older than a write of a transaction seen before. Of a list that can be checked.
// Of a register it orders two versions, and the level holds iff these orders close no cycle. This
// is the saturation of AWDIT (L. Møldrup and A. Pavlogiannis, PLDI 2025). As there, each pair of
// reader and writer costs the smaller of the two, which makes O(n^1.5) steps for n accesses, and
// O(n) where transactions are of bounded size.
type viewer struct {
	*analysis
	reads []placedRead // by key
	metBy []int32      // by writer: 1 + the last transaction that saw it
	saw   []sighting
}

type placedRead struct {
	access
	place int // among the reads of its transaction
}

// sighting is the first read by which a transaction saw a writer.
type sighting struct {
	writer, key, version int32
	place                int
}

func (v *viewer) inspect(t int32) {
	v.reads, v.saw = v.reads[:0], v.saw[:0]
	for r, k := range v.of(t) {
		if seen, _, ok := v.observed(t, r, k); ok && v.installed(k, seen) {
			v.reads = append(v.reads, placedRead{r, len(v.reads)})
		}
	}
	if len(v.reads) < 2 {
		return
	}
	for _, r := range v.reads {
		v.sight(t, r)
	}
	slices.SortStableFunc(v.reads, func(r, s placedRead) int { return cmp.Compare(r.key, s.key) })
	for _, s := range v.saw {
		if int(v.txns.at(s.writer).n) >= len(v.reads) {
			for _, r := range v.reads {
				v.compare(t, s, r, v.wrote(s.writer, r.key))
			}
			continue
		}
		for w, k := range v.of(s.writer) {
			if w.kind != write || !k.version(w.at).final {
				continue
			}
			i, _ := slices.BinarySearchFunc(v.reads, w.key, func(r placedRead, key int32) int { return cmp.Compare(r.key, key) })
			for ; i < len(v.reads) && v.reads[i].key == w.key; i++ {
				v.compare(t, s, v.reads[i], w.at)
			}
		}
	}
}

// sight notes the writers that t sees first by a read.
func (v *viewer) sight(t int32, r placedRead) {
	if v.metBy == nil {
		v.metBy = make([]int32, v.txns.n)
	}
	versions := []int32{r.at}
	if k := v.keys.at(r.key); k.list {
		versions = k.elements(r.access)
	}
	for _, n := range versions {
		if w := v.writer(r.key, n); w != t && v.isCommitted(w) && v.metBy[w] != t+1 {
			v.metBy[w] = t + 1
			v.saw = append(v.saw, sighting{w, r.key, n, r.place})
		}
	}
}

// compare holds a read of t against the version of its key, if any, from a writer that t saw.
func (v *viewer) compare(t int32, s sighting, r placedRead, written int32) {
	switch k := v.keys.at(r.key); {
	case written == initial || r.place == s.place:
	case k.register && r.at != initial:
		rule := sawBefore
		if r.place < s.place {
			rule = sawAfter
		}
		v.precede(precedence{r.key, written, r.at, [2]int32{t, nobody}, rule})
	case r.place > s.place && !slices.Contains(k.elements(r.access), written):
		if f := v.report(verdict.FracturedRead, atomicView, t); f != nil {
			seen, _, _ := v.observed(t, r.access, k)
			f.cycle = []arc{
				{link{s.writer, t, wr}, precedence{s.key, s.version, initial, noWitnesses, ww}},
				{link{t, s.writer, rw}, precedence{r.key, seen, written, noWitnesses, ww}},
			}
		}
	}
}
