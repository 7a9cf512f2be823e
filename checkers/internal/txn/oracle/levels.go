package oracle

import (
	"math/bits"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// The levels. Without predicates each implies those before it, and repeatable read is
// serializable.
const (
	none = iota
	ru
	rc
	mav
	ra
	cc
	psi
	si
	ser
)

// The forms of a level.
const (
	plain = iota
	session
	strict
)

// levels is the strongest level that a history has, in each form.
type levels [3]int

func always(level int) levels { return levels{level, level, level} }

// raise takes the stronger level in each form.
func (l *levels) raise(other levels) {
	for form := range l {
		l[form] = max(l[form], other[form])
	}
}

type claim struct {
	name        verdict.Claim
	level, form int
}

func (l levels) hold(c claim) bool { return l[c.form] >= c.level }

var claims = func() (all []claim) {
	for i, c := range []verdict.Claim{verdict.ReadUncommitted, verdict.ReadCommitted, verdict.MonotonicAtomicView,
		verdict.ReadAtomic, verdict.Causal, verdict.ParallelSnapshotIsolation, verdict.SnapshotIsolation, verdict.RepeatableRead, verdict.Serializable} {
		level := min(ru+i, ser)
		all = append(all, claim{c, level, plain}, claim{c.Session(), level, session}, claim{c.Strict(), level, strict})
	}
	return all
}()

// relation is one over eight transactions at most: bit 8a+b says that a is before b.
type relation uint64

const identity relation = 0x8040201008040201

func pair(a, b int) relation { return 1 << (8*a + b) }

// then composes two relations.
func (r relation) then(s relation) (both relation) {
	for ; r != 0; r &= r - 1 {
		at := bits.TrailingZeros64(uint64(r))
		both |= (s >> (at % 8 * 8) & 0xff) << (at / 8 * 8)
	}
	return both
}

func (r relation) closure() relation {
	for was := relation(0); r != was; {
		was, r = r, r|r.then(r)
	}
	return r
}

func (r relation) cyclic() bool { return r.closure()&identity != 0 }

// graph is Adya's serialization graph under one order of versions.
type graph struct {
	ww, wr, rw relation
	saw        relation // wr, and from the writers of all elements of a list to its reader
	dirty      bool     // a read is of no committed version, or not of the transaction's own
	fractured  bool     // a read misses a transaction that an earlier read has shown
}

// level is the definitions: Adya (1999) for read uncommitted, read committed and serializable,
// Bailis et al. (VLDB 2014) for monotonic atomic view, Biswas and Enea (OOPSLA 2019) for read atomic
// and causal consistency (no rw edge leads to a visible transaction), Cerone and Gotsman (Analysing Snapshot
// Isolation, JACM 2018) for the two kinds of snapshots.
func (g graph) level(order relation) int {
	switch depends := g.ww | g.wr | order; {
	case (g.ww | order).cyclic():
		return none
	case g.dirty || depends.cyclic():
		return ru
	case g.fractured:
		return rc
	case (g.saw|order).then(g.rw)&identity != 0:
		return mav
	case (g.saw|order).closure().then(g.rw)&identity != 0:
		return ra
	case depends.closure().then(g.rw)&identity != 0:
		return cc
	case (depends | depends.then(g.rw)).cyclic():
		return psi
	case (depends | g.rw).cyclic():
		return si
	}
	return ser
}
