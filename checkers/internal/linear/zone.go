package linear

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The zone decision: is the history of one read/write register linearizable,
// if every value is written once at most? It needs no search: O(n log n) time,
// about 50 bytes a write.
//
// Source: Gibbons and Korach, "Testing shared memories", SIAM Journal on
// Computing 26(4), 1997. A write and the reads of its value are a cluster. Let
// f be the least end and s the greatest call in it. If f < s the value must be
// in force from f to s, without a break: a forward zone. Otherwise it is
// enough that it is in force at some instant of [s, f]: a backward zone. The
// history is linearizable iff no read ends before its write is called, no two
// forward zones overlap, and no backward zone lies inside a forward one.
//
// Beyond the paper:
//   - An operation of unknown outcome may take effect at any time later: its
//     end is Never. If nobody read its value it can be placed after everything
//     else, where it forbids nothing, so it is left out.
//   - The initial value is a cluster whose write ended before everything, so
//     its zone is forward.
//   - Intervals are closed and times may be equal, so every comparison is
//     strict.

// Rule names the condition that a history violates.
type Rule string

// The rules of the zone decision.
const (
	ReadFromNowhere Rule = "read of a value that nobody wrote"
	ReadBeforeWrite Rule = "read ended before its write was called"
	ForwardOverlap  Rule = "two values had to be in force at one time"
	BackwardInside  Rule = "a value was written while another had to be in force"
)

// Ruling is what a decision procedure found on one key.
type Ruling struct {
	// Verdict is Unknown where the procedure does not apply, see why.
	Verdict    verdict.Verdict
	Code       code.Code
	rule       Rule
	Why        string
	Violations int
	// Proof are the operations that show the violation, as places in
	// History.Ops, ascending. Where no compare-and-set took effect a
	// history of them alone is already not linearizable.
	Proof []int
}

// NotApplicable is the ruling of a procedure that cannot decide, with the reason.
func NotApplicable(format string, args ...any) Ruling {
	return Ruling{Verdict: verdict.Unknown, Why: fmt.Sprintf(format, args...)}
}

// Cluster is a write and the reads of its value.
type Cluster struct {
	Value         history.Value
	Finish, Start int64 // least end, greatest call
	// Write, first and last are places in the view: of the write, and of
	// the operations that f and s are of.
	Write, First, Last int32
	unread             bool // an info write whose value nobody read
}

// NoOp marks the write of the initial value, which is in no history.
const NoOp int32 = -1

// Forward reports whether the value had to be in force from Finish to Start.
func (c *Cluster) Forward() bool { return c.Finish < c.Start }

// add takes in an operation that saw the value, at place i of the view.
func (c *Cluster) add(o *history.Op, i int) {
	if o.Return < c.Finish {
		c.Finish, c.First = o.Return, int32(i)
	}
	if o.Call > c.Start {
		c.Start, c.Last = o.Call, int32(i)
	}
}

// clusters finds a cluster by its value. Values that are counted up stand in
// their own order, so that what is near in time is near in memory; others are
// hashed, with open addressing. Either way a million values cost one array.
type clusters struct {
	all   []Cluster
	slots []int32 // place in all + 1, 0: free
	// counted says that slots are of the values from least on.
	counted bool
	least   history.Value
	beyond  int32 // 0: no cluster has a value that is beyond the slots
	// initial, if it has a cluster, stands apart: it is far from the others.
	initial    history.Value
	hasInitial bool
	initially  int32
}

// values is how many writes there are, and the range of what they write.
type values struct {
	writes      int
	least, most history.Value
}

func (n *values) add(v history.Value) {
	if n.writes == 0 {
		n.least, n.most = v, v
	}
	n.writes++
	n.least, n.most = min(n.least, v), max(n.most, v)
}

func newClusters(n values) clusters {
	size := 16
	for size < 2*n.writes {
		size *= 2
	}
	c := clusters{all: make([]Cluster, 0, n.writes+1), least: n.least}
	if span := uint64(n.most) - uint64(n.least); span < uint64(size) {
		c.counted, size = true, int(span)+1
	}
	c.slots = make([]int32, size)
	return c
}

// slot returns where a value stands in the table or would have to.
func (c *clusters) slot(v history.Value) *int32 {
	if c.hasInitial && v == c.initial {
		return &c.initially
	}
	if c.counted {
		if k := uint64(v) - uint64(c.least); k < uint64(len(c.slots)) {
			return &c.slots[k]
		}
		return &c.beyond
	}
	mask := uint64(len(c.slots) - 1)
	x := uint64(v) * 0x9e3779b97f4a7c15
	for k := (x ^ x>>32) & mask; ; k = (k + 1) & mask {
		if s := c.slots[k]; s == 0 || c.all[s-1].Value == v {
			return &c.slots[k]
		}
	}
}

// find returns the cluster of a value, nil for a value that nobody wrote.
func (c *clusters) find(v history.Value) *Cluster {
	if s := *c.slot(v); s != 0 {
		return &c.all[s-1]
	}
	return nil
}

// DecideZones judges one register. Its answer is Unknown where the decision
// does not apply: another function than read and write took effect, or a
// value was written twice.
func DecideZones(h *history.History, v view.View, opts verdict.Options) Ruling {
	initial := opts.Begins()
	var written values
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		switch o.F {
		case history.Read:
		case history.Write:
			if o.Outcome != history.Fail {
				written.add(o.Arg)
			}
		case history.CAS:
			if o.Outcome != history.Fail {
				return NotApplicable("a compare-and-set may have taken effect")
			}
			if opts.Differs(o) {
				return NotApplicable("a failed compare-and-set shows only what the value was not")
			}
		default:
			if o.Outcome != history.Fail {
				return NotApplicable("%s is not a read or a write", o.F)
			}
		}
	}
	cl := newClusters(written)
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		if o.F != history.Write || o.Outcome == history.Fail {
			continue
		}
		if o.Arg == initial {
			return NotApplicable("the initial value %s was written", initial)
		}
		slot := cl.slot(o.Arg)
		if *slot != 0 {
			return NotApplicable("%s was written twice", o.Arg)
		}
		at := int32(i)
		cl.all = append(cl.all, Cluster{
			Value: o.Arg, Finish: o.End(), Start: o.Call,
			Write: at, First: at, Last: at, unread: o.Outcome == history.Info,
		})
		*slot = int32(len(cl.all))
	}
	z := Zones{History: h, View: v}
	initially := Cluster{Value: initial, Finish: view.Beginning, Start: view.Beginning, Write: NoOp, First: NoOp, Last: NoOp}
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		value, saw := opts.Observes(o)
		if !saw {
			continue
		}
		c := &initially
		if value != initial {
			if c = cl.find(value); c == nil {
				z.FromNowhere(i, value)
				continue
			}
			if w := v.At(int(c.Write)); o.Return < w.Call {
				z.BeforeWrite(i, c)
			}
			c.unread = false
		}
		c.add(o, i)
	}
	if initially.Last != NoOp {
		cl.all = append(cl.all, initially)
	}
	z.decide(cl.all)
	return z.ruling()
}

// Zones collects violations: the first one in full, the others by number.
type Zones struct {
	History *history.History
	View    view.View
	Found   Ruling
}

func (z *Zones) decide(all []Cluster) {
	forward := make([]int32, 0, 64)
	for i := range all {
		if all[i].Forward() {
			forward = append(forward, int32(i))
		}
	}
	byStart := func(a, b int32) int { return cmp.Compare(all[a].Finish, all[b].Finish) }
	if !slices.IsSortedFunc(forward, byStart) { // the history's order is nearly theirs
		slices.SortFunc(forward, func(a, b int32) int {
			if c := byStart(a, b); c != 0 {
				return c
			}
			return int(a - b)
		})
	}
	// widest is the zone reaching furthest of those before: an overlap that
	// was found must not hide another one.
	for i, widest := 1, 0; i < len(forward); i++ {
		a, b := &all[forward[widest]], &all[forward[i]]
		if b.Finish < a.Start {
			z.Overlap(a, b)
		}
		if b.Start > a.Start {
			widest = i
		}
	}
	if len(forward) == 0 {
		return
	}
	at := 0
	for i := range all {
		c := &all[i]
		if c.Forward() || c.unread {
			continue
		}
		// The last forward zone that starts before c's does. Clusters
		// come roughly in the order of time, so it is near the last one.
		at = lastBefore(forward, all, at, c.Start)
		if at < 0 {
			at = 0
			continue
		}
		if f := &all[forward[at]]; c.Finish < f.Start {
			z.Inside(c, f)
		}
	}
}

// lastBefore returns the last of the zones that starts before t, -1 for none,
// galloping from a place near it.
func lastBefore(forward []int32, all []Cluster, near int, t int64) int {
	starts := func(i int) bool { return all[forward[i]].Finish < t }
	lo, hi := 0, len(forward) // zones before lo start before t, those from hi on do not
	if starts(near) {
		lo = near + 1
		for step := 1; lo < hi; step *= 2 {
			probe := lo + step - 1
			if probe >= len(forward) {
				break
			}
			if !starts(probe) {
				hi = probe
				break
			}
			lo = probe + 1
		}
	} else {
		hi = near
		for step := 1; lo < hi; step *= 2 {
			probe := hi - step
			if probe < 0 {
				break
			}
			if starts(probe) {
				lo = probe + 1
				break
			}
			hi = probe
		}
	}
	return lo - 1 + sort.Search(hi-lo, func(i int) bool { return !starts(lo + i) })
}

// First records a violation; only the first one is told in words.
func (z *Zones) First(rule Rule, places []int32, why func() (code.Code, string)) {
	z.Found.Violations++
	if z.Found.Violations > 1 {
		return
	}
	z.Found.rule = rule
	z.Found.Code, z.Found.Why = why()
	for _, p := range places {
		if p != NoOp {
			z.Found.Proof = append(z.Found.Proof, z.View.Index(int(p)))
		}
	}
	slices.Sort(z.Found.Proof)
	z.Found.Proof = slices.Compact(z.Found.Proof)
}

func (z *Zones) ruling() Ruling {
	z.Found.Verdict = verdict.Held
	if z.Found.Violations > 0 {
		z.Found.Verdict = verdict.Broken
	}
	return z.Found
}

// Tell describes the operation at a place.
func (z *Zones) Tell(place int32) string { return view.Describe(z.History, z.View.Index(int(place))) }

// FromNowhere notes a read of a value that nobody wrote.
func (z *Zones) FromNowhere(read int, value history.Value) {
	z.First(ReadFromNowhere, []int32{int32(read)}, func() (code.Code, string) {
		return view.Unwritten(z.View, value), z.Tell(int32(read)) + " saw a value that was never written" + view.FailedWriter(z.History, z.View, value)
	})
}

// BeforeWrite notes a read that ended before the write of its value was called.
func (z *Zones) BeforeWrite(read int, c *Cluster) {
	z.First(ReadBeforeWrite, []int32{int32(read), c.Write}, func() (code.Code, string) {
		return code.FutureRead, fmt.Sprintf("%s saw a value before it was written by %s", z.Tell(int32(read)), z.Tell(c.Write))
	})
}

// replaced explains that the last use of a value began after an operation on a newer value had ended.
func (z *Zones) replaced(older, newer *Cluster) (code.Code, string) {
	if newer.First == NoOp {
		return z.outdated(older), z.Tell(older.Last) + " saw a replaced value"
	}
	return z.outdated(older), fmt.Sprintf("%s saw a replaced value: %s had already completed", z.Tell(older.Last), z.Tell(newer.First))
}

// outdated classifies the last use of a value that had been replaced before: a read is stale, and a
// compare-and-set overwrites the newer value.
func (z *Zones) outdated(c *Cluster) code.Code {
	if _, wrote := view.Writes(z.View.At(int(c.Last))); wrote {
		return code.LostUpdate
	}
	return code.StaleRead
}

// Inverted classifies an operation that was called after a later link of its chain had ended.
func (z *Zones) Inverted(late int32) code.Code {
	if _, wrote := view.Writes(z.View.At(int(late))); wrote {
		return code.FutureRead
	}
	return code.StaleRead
}

// Overlap notes two values that had to be in force at one time.
func (z *Zones) Overlap(a, b *Cluster) {
	z.First(ForwardOverlap, []int32{a.Write, a.First, a.Last, b.Write, b.First, b.Last}, func() (code.Code, string) {
		if b.Finish < a.Finish {
			return z.replaced(b, a)
		}
		return z.replaced(a, b)
	})
}

// Inside notes a value that had to be written while another, f, was in force.
func (z *Zones) Inside(b, f *Cluster) {
	z.First(BackwardInside, []int32{b.Write, b.First, b.Last, f.Write, f.First, f.Last}, func() (code.Code, string) {
		return z.replaced(f, b)
	})
}
