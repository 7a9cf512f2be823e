package txn

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// ambiguity is a repeated value that was read from a register, or at one position of a list.
type ambiguity struct {
	reader, key int32
	sources     []source
	rank        int   // in a list: how often the value occurs earlier
	overwriter  int32 // the reader must see this transaction's write, or a later one

	version       int32 // the present choice
	fixed, active bool  // the search has decided on it; it is part of the present trial
}

// findAmbiguities fills in s.all and s.reads. Reads of one list share their choices, unless they may be dirty.
func (s *attribution) findAmbiguities() {
	x := s.from.index
	shared, ranks := make(map[[3]int32]*ambiguity), make(map[*repeat]int)
	overwriter := x.overwriters(s.level)
	for t := range x.txns.n {
		for c, k := range x.of(t) {
			if c.kind == write {
				continue
			}
			clear(ranks)
			for i, v := range k.shown(c) {
				r := s.from.repeats[x.valueAt(c.key, v)]
				if r == nil {
					continue
				}
				place := [3]int32{c.key, int32(c.order), int32(i)}
				m := shared[place]
				if m == nil {
					m = &ambiguity{key: c.key, rank: ranks[r], overwriter: overwriter(t, c.key)}
					s.all = append(s.all, m)
				}
				if m.sources == nil || x.txns.at(t).ret < x.txns.at(m.reader).ret {
					m.reader, m.sources = t, r.sources
				}
				if k.list && !s.from.dirty {
					shared[place] = m
				}
				ranks[r]++
				s.reads = append(s.reads, m)
			}
		}
	}
}

// overwriters returns a function that finds, among the writers of a register that ended before transaction t
// began, the one that began last. It finds nobody if the level allows stale reads.
func (x *index) overwriters(l level) func(t, key int32) int32 {
	ended, newest := make([][]int32, x.keys.n), make([][]int32, x.keys.n)
	for id := int32(0); id < x.keys.n && l.implies(level{readAtomic, strict}); id++ {
		for _, v := range x.keys.at(id).versions {
			if x.keys.at(id).register && v.writer != nobody && x.txns.at(v.writer).outcome == history.OK {
				ended[id] = append(ended[id], v.writer)
			}
		}
		slices.SortFunc(ended[id], x.byEnd)
		for i, t := range ended[id] {
			if i > 0 && x.txns.at(t).call < x.txns.at(newest[id][i-1]).call {
				t = newest[id][i-1]
			}
			newest[id] = append(newest[id], t)
		}
	}
	return func(t, key int32) int32 {
		n := sort.Search(len(ended[key]), func(i int) bool { return x.txns.at(ended[key][i]).ret >= x.txns.at(t).call })
		if n == 0 {
			return nobody
		}
		return newest[key][n-1]
	}
}

func (x *index) byEnd(t, u int32) int {
	return cmp.Or(cmp.Compare(x.txns.at(t).ret, x.txns.at(u).ret), cmp.Compare(t, u))
}

// candidates returns up to limit sources that the level does not rule out, the likeliest first. If all are
// impossible it returns one, which then shows the anomaly.
func (s *attribution) candidates(m *ambiguity, limit int) (found []source) {
	k, reader := s.from.keys.at(m.key), s.txns.at(m.reader)
	if k.list {
		found = slices.Clone(m.sources)
		if s.level.implies(level{readCommitted, strict}) {
			found = found[:max(1, begunBy(found, reader.ret))]
		}
		if m.rank >= len(found) || (len(k.orders) > 1 && !s.from.dirty) { // a duplicate or a fork in any case
			return found[min(m.rank, len(found)-1):][:1]
		}
		slices.SortStableFunc(found, func(v, w source) int { return cmp.Compare(v.ret, w.ret) })
		return slices.Concat(found[m.rank:], found[:m.rank])
	}
	horizon := int64(view.Beginning)
	if m.overwriter != nobody {
		horizon = s.txns.at(m.overwriter).call
	}
	consider := func(v source) {
		clean := v.version <= initial || (v.txn != m.reader && k.version(v.version).final)
		if v.ret >= horizon && (clean || s.from.dirty) {
			found = append(found, v)
		}
	}
	begun := begunBy(m.sources, reader.ret)
	for i := begun - 1; i >= 0 && len(found) < limit && m.sources[i].latest >= horizon; i-- {
		consider(m.sources[i])
	}
	at := reader.ret
	if s.snapshots {
		at = reader.call
	}
	recency := func(v source) int64 {
		if v.ret > at {
			return math.MinInt64
		}
		return v.ret + 1
	}
	slices.SortStableFunc(found, func(v, w source) int { return cmp.Compare(recency(w), recency(v)) })
	for i := begun; i < len(m.sources) && len(found) < limit && !s.level.implies(level{readCommitted, strict}); i++ {
		consider(m.sources[i])
	}
	if found == nil {
		return m.sources[max(0, begun-1):][:1]
	}
	return found
}
