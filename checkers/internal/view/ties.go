package view

import (
	"cmp"
	"iter"
	"math/rand/v2"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/harness/history"
)

// Ties is the part of program order that timestamps do not show: a process completes one
// operation and calls the next in the same tick of the clock.
//
// Intervals are closed, so by their times the two operations are concurrent. Between them lies a
// cut, and the cuts of one process in one tick form a chain. One chain in a tick can be expressed
// with finer timestamps. Two cannot, because A < B and C < D without A < D or C < B is no interval
// order. Ties therefore offers two kinds of retimed histories for checkers that compare intervals:
//
//   - [Ties.Tightened] keeps all cuts and so adds precedences. If it holds, the history does.
//   - [Ties.Relaxed] keeps one chain per tick and adds none. If it is broken, the history is.
//
// The two are the same unless some tick is contested.
type Ties struct {
	h      *history.History
	chains []chain
	cuts   []int32 // the chain of each, in the order of the calls that follow them
	// By operation: the cut before its call and the cut after its return, or NoCut.
	before, after []int32

	// Contested reports that some tick has the chains of several processes.
	Contested bool
	// SameKey reports that some chain may have two operations on one key.
	SameKey bool
}

// NoCut marks a call or a return that is not tied to another operation.
const NoCut = -1

type chain struct {
	tick    int64
	process int32
	sameKey bool
}

// thread is the state of one process while ties are collected.
type thread struct {
	last     []int32 // its latest completed operation, or the parts of a batch
	batch    int32   // the first part of its latest request
	chain    int32   // 1 + its latest chain
	keys     []int32 // of that chain
	overlaps bool    // it has two operations in flight, so it has no program order
}

// TiesOf returns the ties of a history, or nil if it has none. Operations of one process with
// equal timestamps are in the order of History.Ops.
func TiesOf(h *history.History) *Ties {
	numbers := SessionNumbers(h)
	threads := make([]thread, numbers.N)
	tied := false
	for i := range h.Ops {
		o, p := &h.Ops[i], &threads[numbers.Of(h.Ops[i].Process)]
		if len(p.last) > 0 && !h.ContinuesBatch(i) {
			end := h.Ops[p.last[0]].Return
			tied, p.overlaps = tied || end == o.Call, p.overlaps || end > o.Call
		}
		if o.Outcome != history.Info {
			p.last = append(p.last[:0], int32(i))
		}
	}
	if !tied {
		return nil
	}
	t := &Ties{h: h, before: slices.Repeat([]int32{NoCut}, len(h.Ops)), after: slices.Repeat([]int32{NoCut}, len(h.Ops))}
	for p := range threads {
		threads[p].last = threads[p].last[:0]
	}
	for i := range h.Ops {
		if p := &threads[numbers.Of(h.Ops[i].Process)]; !p.overlaps {
			t.add(p, int32(i))
		}
	}
	if len(t.cuts) == 0 {
		return nil
	}
	ticks := t.ticks()
	t.Contested = len(ticks) < len(t.chains)
	return t
}

// add takes the next operation of a process. The parts of a batch are not ordered.
func (t *Ties) add(p *thread, i int32) {
	o := &t.h.Ops[i]
	if !t.h.ContinuesBatch(int(i)) {
		if p.batch = i; len(p.last) > 0 && t.h.Ops[p.last[0]].Return == o.Call {
			t.cut(p, i)
		}
	} else if t.before[i] = t.before[i-1]; t.before[i] != NoCut {
		t.noteKey(p, o)
	}
	if o.Outcome == history.Info {
		return
	}
	if len(p.last) > 0 && p.last[0] < p.batch {
		p.last = p.last[:0]
	}
	p.last = append(p.last, i)
}

// cut separates operation i from the previous one of its process.
func (t *Ties) cut(p *thread, i int32) {
	o := &t.h.Ops[i]
	if p.chain == 0 || t.chains[p.chain-1].tick != o.Call {
		t.chains = append(t.chains, chain{tick: o.Call, process: o.Process})
		p.chain, p.keys = int32(len(t.chains)), p.keys[:0]
		for _, j := range p.last {
			t.noteKey(p, &t.h.Ops[j])
		}
	}
	t.noteKey(p, o)
	t.before[i] = int32(len(t.cuts))
	t.cuts = append(t.cuts, p.chain-1)
	for _, j := range p.last {
		if t.after[j] == NoCut {
			t.after[j] = t.before[i]
		}
	}
}

func (t *Ties) noteKey(p *thread, o *history.Op) {
	const compared = 32 // keys of one chain
	c := &t.chains[p.chain-1]
	c.sameKey = c.sameKey || o.F == history.Transact || len(p.keys) == compared || slices.Contains(p.keys, o.Key)
	t.SameKey = t.SameKey || c.sameKey
	if !c.sameKey {
		p.keys = append(p.keys, o.Key)
	}
}

// ticks returns the times that have chains, ascending.
func (t *Ties) ticks() []int64 {
	ticks := make([]int64, len(t.chains))
	for i, c := range t.chains {
		ticks[i] = c.tick
	}
	slices.Sort(ticks)
	return slices.Compact(ticks)
}

// Cuts returns the cut before the call of an operation and the cut after its return. The cuts of
// one chain ascend.
func (t *Ties) Cuts(op int) (before, after int32) { return t.before[op], t.after[op] }

// Chain returns the number of the chain that has a cut, and its tick.
func (t *Ties) Chain(cut int32) (number int32, tick int64) {
	return t.cuts[cut], t.chains[t.cuts[cut]].tick
}

// Precedes reports whether a chain puts operation a before operation b. A nil Ties has no chains.
func (t *Ties) Precedes(a, b int) bool {
	return t != nil && t.after[a] != NoCut && t.after[a] <= t.before[b] && t.cuts[t.after[a]] == t.cuts[t.before[b]]
}

// Retimed is a history whose ticks are divided so that cuts show in the timestamps.
type Retimed struct {
	*history.History
	original []int32 // by operation: its index in the original history
}

// RetimedKey is the key under which an input shares the [Retimed] that its history belongs to.
type RetimedKey struct{ *history.History }

// RecordedAfter reports whether operation a follows b in the original history. The zero Retimed changes no order.
func (r Retimed) RecordedAfter(a, b int) bool {
	if r.original == nil {
		return a > b
	}
	return r.original[a] > r.original[b]
}

// Original returns the indices that some operations have in the original history.
func (r Retimed) Original(ops ...int) []int {
	ops = slices.Clone(ops)
	for i, op := range ops {
		ops[i] = int(r.original[op])
	}
	return ops
}

// Index returns the index that an operation of the original history has in r.
func (r Retimed) Index(op int) int { return slices.Index(r.original, int32(op)) }

// Tightened returns the history with all cuts, in the order of the recording. If calls were
// recorded in their true order, every precedence that this adds is true as well.
func (t *Ties) Tightened() Retimed { return t.retime(t.cuts, func(chain) bool { return true }) }

// Shuffled is [Ties.Tightened] with the chains of each tick interleaved at random. It omits the chains that
// order no two operations on one key.
func (t *Ties) Shuffled(r *rand.Rand) Retimed {
	turns := slices.Clone(t.cuts)
	r.Shuffle(len(turns), func(i, k int) { turns[i], turns[k] = turns[k], turns[i] })
	return t.retime(turns, func(c chain) bool { return c.sameKey })
}

// Orders yields what [Ties.Shuffled] can return, for every interleaving. Their number is exponential in the length of
// the history.
func (t *Ties) Orders() iter.Seq[Retimed] {
	left := make([]int, len(t.chains)) // cuts by chain
	for _, c := range t.cuts {
		left[c]++
	}
	return func(yield func(Retimed) bool) { t.interleave(nil, slices.Clone(left), yield) }
}

// interleave yields the continuations of some turns, which take the ticks in order.
func (t *Ties) interleave(turns []int32, left []int, yield func(Retimed) bool) bool {
	next := slices.IndexFunc(left, func(cuts int) bool { return cuts > 0 })
	if next < 0 {
		return yield(t.retime(turns, func(c chain) bool { return c.sameKey }))
	}
	for c := range t.chains {
		if left[c] == 0 || t.chains[c].tick != t.chains[next].tick {
			continue
		}
		left[c]--
		more := t.interleave(append(turns, int32(c)), left, yield)
		left[c]++
		if !more {
			return false
		}
	}
	return true
}

// Relaxed yields histories with at most one chain per tick. For every process one of them has all
// of its chains.
func (t *Ties) Relaxed() iter.Seq[Retimed] {
	return func(yield func(Retimed) bool) {
		var waiting []int32
		ticksOf := make(map[int32][]int64)
		for _, c := range t.chains {
			if ticksOf[c.process] == nil {
				waiting = append(waiting, c.process)
			}
			ticksOf[c.process] = append(ticksOf[c.process], c.tick)
		}
		for len(waiting) > 0 {
			owner := make(map[int64]int32)
			waiting = slices.DeleteFunc(waiting, func(p int32) bool {
				if slices.ContainsFunc(ticksOf[p], func(tick int64) bool { _, taken := owner[tick]; return taken }) {
					return false
				}
				for _, tick := range ticksOf[p] {
					owner[tick] = p
				}
				return true
			})
			owns := func(c chain) bool { p, taken := owner[c.tick]; return taken && p == c.process }
			if !yield(t.retime(t.cuts, owns)) {
				return
			}
		}
	}
}

// retime divides a tick with n kept cuts into the instants 0 to n. Cut s lies between the instants
// s-1 and s. Other calls are at instant 0 and other returns at instant n, where they overlap most.
// turns is a permutation of t.cuts, in which the chains place their next cut.
func (t *Ties) retime(turns []int32, keep func(chain) bool) Retimed {
	ticks := t.ticks()
	width, slot := make([]int64, len(ticks)), make([]int64, len(t.cuts))
	first, next := make([]int32, len(t.chains)), make([]int32, len(t.cuts))
	for cut, c := range slices.Backward(t.cuts) {
		first[c], next[cut] = int32(cut), first[c]
	}
	for _, c := range turns {
		cut := first[c]
		first[c] = next[cut]
		if keep(t.chains[c]) {
			i, _ := slices.BinarySearch(ticks, t.chains[c].tick)
			width[i]++
			slot[cut] = width[i]
		}
	}
	clock := newDividedClock(t.h, ticks, width)
	ops := slices.Clone(t.h.Ops)
	original := make([]int32, len(ops))
	for i := range ops {
		o := &ops[i]
		o.Call, _ = clock.span(o.Call)
		if cut := t.before[i]; cut != NoCut {
			o.Call += slot[cut]
		}
		first, last := clock.span(o.Return)
		if cut := t.after[i]; cut != NoCut && slot[cut] > 0 {
			last = first + slot[cut] - 1
		}
		o.Return, original[i] = last, int32(i)
	}
	for i := 0; i < len(ops); { // the parts of a batch keep one interval
		batch := ops[i : i+len(t.h.Batch(i))]
		end := history.Never
		for j := range batch {
			end = min(end, batch[j].Return)
		}
		for j := range batch {
			batch[j].Return = end
		}
		i += len(batch)
	}
	h := *t.h
	h.Recorded = func(at int64) int64 { return t.h.RecordedTime(clock.undivided(at)) }
	h.Ops, h.Phases, h.Faults = ops, slices.Clone(h.Phases), slices.Clone(h.Faults)
	byCall := func(a, b int32) int { return cmp.Compare(ops[a].Call, ops[b].Call) }
	if !slices.IsSortedFunc(original, byCall) {
		slices.SortStableFunc(original, byCall)
		h.Ops = make([]history.Op, len(ops))
		for i, op := range original {
			h.Ops[i] = ops[op]
		}
	}
	for i := range h.Phases {
		clock.move(&h.Phases[i].Start, &h.Phases[i].End)
	}
	for i := range h.Faults {
		clock.move(&h.Faults[i].Start, &h.Faults[i].End)
	}
	return Retimed{&h, original}
}

// dividedClock maps times to a clock on which some ticks take several nanoseconds.
type dividedClock struct {
	ticks, width []int64
	shift        []int64 // by tick, and after the last: how much later it begins
	hint         int     // the previous result of next, which the following call usually shares
}

// newDividedClock moves no other time if the gaps after the ticks are wide enough, so that reports
// show the times of the file.
func newDividedClock(h *history.History, ticks, width []int64) *dividedClock {
	c := &dividedClock{ticks: ticks, width: width, shift: make([]int64, len(ticks)+1)}
	collides := func(t int64) bool {
		i := c.next(t) - 1
		return i >= 0 && t <= ticks[i]+width[i]
	}
	if slices.ContainsFunc(h.Ops, func(o history.Op) bool { return collides(o.Call) || collides(o.Return) }) {
		for i, w := range width {
			c.shift[i+1] = c.shift[i] + w
		}
	}
	return c
}

// next returns the index of the first tick that is not before t.
func (c *dividedClock) next(t int64) int {
	if i := c.hint; i > 0 && c.ticks[i-1] >= t || i < len(c.ticks) && c.ticks[i] < t {
		c.hint, _ = slices.BinarySearch(c.ticks, t)
	}
	return c.hint
}

// span returns the first and the last instant that a time becomes.
func (c *dividedClock) span(t int64) (first, last int64) {
	i := c.next(t)
	if t > history.Never-c.shift[i] {
		return history.Never, history.Never
	}
	first = t + c.shift[i]
	if i < len(c.ticks) && c.ticks[i] == t {
		return first, first + min(c.width[i], history.Never-first)
	}
	return first, first
}

// undivided returns the time of which an instant is a part.
func (c *dividedClock) undivided(at int64) int64 {
	if at == history.Never || at == Beginning {
		return at
	}
	begun := sort.Search(len(c.ticks), func(i int) bool { return c.ticks[i] > at-c.shift[i] })
	if i := begun - 1; i >= 0 && at-c.shift[i]-c.ticks[i] <= c.width[i] {
		return c.ticks[i]
	}
	return at - c.shift[begun]
}

func (c *dividedClock) move(times ...*int64) {
	for _, t := range times {
		*t, _ = c.span(*t)
	}
}
