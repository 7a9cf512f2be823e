package monitor

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// pool hands out wildcards to the removals of a stack or a priority queue, which ask in the
// order of their ends.
//
// Here no assignment is best beforehand. A removal that takes effect late has more wildcards
// to choose from, and one that takes effect early has fewer orphans in its way. So there are
// two passes. In both, a removal with k orphans in its way waits until k free wildcards are
// called, and takes effect at a time t ≤ d.
//
//   - The strict pass uses up the k latest that are called by t. That is an assignment, so if
//     the pass gets through, the history is linearizable.
//   - The lenient pass uses up the k latest that are called by d. Every linearization spends k
//     that are called by d on these orphans, and has no earlier ones left for the others. So if
//     the pass fails, the history is not linearizable.
//
// To a removal that is called after d all wildcards called by d are alike. So the passes can
// only differ where two overlapping removals both have orphans in their way, and a wildcard is
// called during the one that ends later. If they do differ, the search decides.
type pool struct {
	free, later []stamp // called by the current deadline, and after it
	lenient     bool
}

// pass goes through the removals of one history.
type pass func(pool) Ruling

// bothPasses rules by the strict pass, or else by the lenient one.
func bothPasses(over func(*container) pass) func(*container) Ruling {
	return func(c *container) Ruling {
		pass := over(c)
		if r := pass(pool{later: c.wildcards}); r.Verdict == verdict.Held {
			return r
		}
		c.plan = nil
		if r := pass(pool{later: c.wildcards, lenient: true}); r.Verdict == verdict.Broken {
			return r
		}
		return undecided("concurrent removals compete for the operations of unknown outcome")
	}
}

// advance moves on to the next deadline.
func (p *pool) advance(d int64) {
	for ; len(p.later) > 0 && p.later[0].at <= d; p.later = p.later[1:] {
		p.free = append(p.free, p.later[0])
	}
}

// ready returns from when k ≥ 1 wildcards are free; Never if not by the deadline.
func (p *pool) ready(k int) int64 {
	if k > len(p.free) {
		return history.Never
	}
	return p.free[k-1].at
}

// take uses up a wildcard for a removal that takes effect at t.
func (p *pool) take(t int64) stamp {
	i := len(p.free) - 1
	if !p.lenient {
		i = stampsUpTo(p.free, t) - 1
	}
	w := p.free[i]
	p.free = slices.Delete(p.free, i, i+1)
	return w
}

// refund takes a wildcard back.
func (p *pool) refund(w stamp) { p.free = slices.Insert(p.free, stampsUpTo(p.free, w.at), w) }
