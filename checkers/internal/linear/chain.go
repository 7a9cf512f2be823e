package linear

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The chain decision: the zone decision for registers with compare-and-set,
// where every value is new when it is written. It needs no search either, as
// long as no failed compare-and-set tells only what the value was not.
//
// A compare-and-set from a to b took effect right after the reads of a: the
// clusters of a and b are one chain, in which the order is known. A value took
// effect if its writer is ok, if it was read, or if a compare-and-set that took
// effect starts from it; other operations of unknown outcome are left out. The
// history is not linearizable if two compare-and-sets that took effect start
// from one value, if one starts from a value that nobody wrote, if they form a
// circle, or if in a chain an operation ended before one of an earlier link
// was called. Otherwise the zone conditions decide, on whole chains.

// The rules of the chain decision.
const (
	SetFromNowhere Rule = "compare-and-set from a value that nobody wrote"
	SetTwice       Rule = "two compare-and-sets replaced one value"
	SetInCircle    Rule = "compare-and-sets in a circle"
	ChainOrder     Rule = "ended before an operation that it depends on was called"
)

// link is what a chain needs to know of a cluster beside it.
type link struct {
	from      int32 // the cluster that the compare-and-set replaced; see the constants
	next      int32 // the cluster that replaced this one, noLink: none
	effective bool
	// The reads of the value: least end, greatest call, and whose they are.
	minEnd, maxCall  int64
	earliest, latest int32
}

const (
	NoLink      int32 = -1 // a plain write, or the initial value
	FromNothing int32 = -2 // from a value that nobody wrote
)

type chains struct {
	Zones
	cl    clusters
	links []link // parallel to cl.all
}

// decideChains judges one register. Its answer is Unknown where the decision
// does not apply.
func decideChains(h *history.History, v view.View, opts verdict.Options) Ruling {
	c := chains{Zones: Zones{History: h, View: v}}
	if r := c.writers(opts); r.Why != "" {
		return r
	}
	c.reads(opts)
	if c.join() {
		c.walk()
	}
	return c.ruling()
}

// writers makes the clusters, the initial value's first.
func (c *chains) writers(opts verdict.Options) Ruling {
	var written values
	for i := range c.View.Len() {
		o := c.View.At(i)
		switch {
		case opts.Differs(o):
			return NotApplicable("a failed compare-and-set shows only what the value was not")
		case o.Outcome == history.Fail || o.F == history.Read:
		case o.F == history.Write:
			written.add(o.Arg)
		case o.F == history.CAS:
			written.add(o.Arg2)
		default:
			return NotApplicable("%s is not a read, a write or a compare-and-set", o.F)
		}
	}
	c.cl = newClusters(written)
	c.cl.initial, c.cl.hasInitial = opts.Begins(), true
	c.links = make([]link, 0, written.writes+1)
	add := func(cluster Cluster, effective bool) bool {
		slot := c.cl.slot(cluster.Value)
		if *slot != 0 {
			return false
		}
		c.cl.all = append(c.cl.all, cluster)
		c.links = append(c.links, link{from: NoLink, next: NoLink, effective: effective,
			minEnd: history.Never, maxCall: view.Beginning, earliest: NoOp, latest: NoOp})
		*slot = int32(len(c.cl.all))
		return true
	}
	add(Cluster{Value: opts.Begins(), Finish: view.Beginning, Start: view.Beginning, Write: NoOp, First: NoOp, Last: NoOp}, true)
	for i := range c.View.Len() {
		o := c.View.At(i)
		value, wrote := view.Writes(o)
		if !wrote {
			continue
		}
		at := int32(i)
		if !add(Cluster{Value: value, Finish: o.End(), Start: o.Call, Write: at, First: at, Last: at}, o.Outcome == history.OK) {
			return NotApplicable("%s was written twice, or is the initial value", value)
		}
	}
	for i := range c.cl.all {
		w := c.cl.all[i].Write
		if w == NoOp || c.View.At(int(w)).F != history.CAS {
			continue
		}
		c.links[i].from = FromNothing
		if s := *c.cl.slot(c.View.At(int(w)).Arg); s != 0 {
			c.links[i].from = s - 1
		}
	}
	return Ruling{}
}

func (c *chains) reads(opts verdict.Options) {
	for i := range c.View.Len() {
		o := c.View.At(i)
		value, saw := opts.Observes(o)
		if !saw {
			continue
		}
		s := *c.cl.slot(value)
		if s == 0 {
			c.FromNowhere(i, value)
			continue
		}
		l := &c.links[s-1]
		l.effective = true
		if l.earliest == NoOp || o.Return < l.minEnd {
			l.minEnd, l.earliest = o.Return, int32(i)
		}
		if l.latest == NoOp || o.Call > l.maxCall {
			l.maxCall, l.latest = o.Call, int32(i)
		}
	}
}

// join links the clusters that took effect into chains. It is false where they
// are no chains.
func (c *chains) join() bool {
	whole := true
	joined := make([]bool, len(c.links))
	for i := range c.links {
		if !c.links[i].effective {
			continue
		}
		for x := int32(i); !joined[x]; {
			joined[x] = true
			l := &c.links[x]
			l.effective = true
			if l.from == NoLink {
				break
			}
			set := c.cl.all[x].Write
			if l.from == FromNothing {
				whole = false
				c.First(SetFromNowhere, []int32{set}, func() (code.Code, string) {
					return view.Unwritten(c.View, c.View.At(int(set)).Arg), fmt.Sprintf("%s succeeded, but its expected value was never written", c.Tell(set))
				})
				break
			}
			if other := c.links[l.from].next; other != NoLink {
				whole = false
				rival := c.cl.all[other].Write
				c.First(SetTwice, []int32{rival, set}, func() (code.Code, string) {
					return code.LostUpdate, fmt.Sprintf("both %s and %s succeeded, but their expected value was written only once", c.Tell(rival), c.Tell(set))
				})
				break
			}
			c.links[l.from].next = x
			x = l.from
		}
	}
	return whole
}

// walk follows every chain and hands them to the zone conditions.
func (c *chains) walk() {
	seen := 0
	var blocks []Cluster
	for i := range c.links {
		if l := &c.links[i]; l.effective && l.from == NoLink {
			blocks = append(blocks, c.block(int32(i), &seen))
		}
	}
	for i := range c.links {
		if c.links[i].effective {
			seen--
		}
	}
	if seen < 0 { // some chain has no beginning
		for i := range c.links {
			if l := &c.links[i]; l.effective && l.from != NoLink && c.inCircle(int32(i)) {
				set := c.cl.all[i].Write
				c.First(SetInCircle, []int32{set}, func() (code.Code, string) {
					return code.NotLinearizable, fmt.Sprintf("%s succeeded, but is part of a cycle of compare-and-sets", c.Tell(set))
				})
				break
			}
		}
	}
	c.decide(blocks)
}

func (c *chains) inCircle(i int32) bool {
	x := c.links[i].from
	for n := 0; n < len(c.links) && x != NoLink && x != i; n++ {
		x = c.links[x].from
	}
	return x == i
}

// block makes one cluster of a chain: the write, its reads, the
// compare-and-set that replaced it, its reads and so on.
func (c *chains) block(root int32, seen *int) Cluster {
	b := c.cl.all[root]
	b.Start, b.Last = view.Beginning, NoOp // the greatest call so far, and whose it is
	add := func(first int32, end int64, last int32, call int64) {
		if first != NoOp && end < b.Start {
			late := b.Last
			c.First(ChainOrder, []int32{first, late}, func() (code.Code, string) {
				return c.Inverted(late), fmt.Sprintf("%s ended before %s was called, but depends on it", c.Tell(first), c.Tell(late))
			})
		}
		if end < b.Finish {
			b.Finish, b.First = end, first
		}
		if call > b.Start {
			b.Start, b.Last = call, last
		}
	}
	for x := root; x != NoLink; x = c.links[x].next {
		*seen++
		l := &c.links[x]
		w := c.cl.all[x].Write
		if w != NoOp {
			o := c.View.At(int(w))
			add(w, o.End(), w, o.Call)
		}
		if l.earliest != NoOp {
			add(l.earliest, l.minEnd, l.latest, l.maxCall)
		}
	}
	return b
}
