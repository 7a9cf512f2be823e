package linear

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/minheap"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The search for an order of operations, where no decision without one applies.
//
// It goes through the calls and returns in the order of time and keeps every
// configuration that the operations so far can have led to: the state, and what
// is open. When an operation returns it must have taken effect, so each
// configuration is continued by others that are open, as far as that needs them.
// The history is linearizable iff a configuration is left at the end.
//
// Source: G. Lowe, "Testing for linearizability", Concurrency and Computation:
// Practice and Experience 29(4), 2017 (just-in-time linearization), after Wing
// and Gong 1993. What keeps the configurations few is ours:
//
//   - Operations of unknown outcome and of equal effect are one class with a
//     count. Of those of known outcome the one that returns first is tried.
//   - A configuration is left out where another one of the same state owes no
//     more and has spent no less (see config). So an operation of unknown outcome
//     that has no effect is never kept.
//   - What only observes is taken as soon as it fits.
//   - An operation that the next one hides entirely, such as a write right before
//     another write, need not be placed: it no longer owes, and may still be
//     placed where it shows.
//
// To decide is NP-complete even for registers (Gibbons and Korach 1997), so there
// are histories that have too many configurations still. Then the sweep bounds
// them, twice: leaving some out, which can show that an order exists, and merging
// some into one that may do all that they may, which can show that none does. The
// bound grows until one of the two is enough, or until the budget is used up.
type sweep struct {
	m      *models.Model
	steps  []models.Step
	kind   []int32       // class of each step
	kinds  []models.Step // one step of each class, as if its outcome were known
	looks  []bool        // by class: it observes and changes nothing
	space  *space
	events []event
	words  int // of a set of slots
	budget *allowance
	// patience is as in effort.
	patience int
	// optional are the steps that need not take effect although they end; nil: none. It is
	// for models in which every step Keeps, and none commutes.
	optional []bool

	open  []slot // by end
	free  []int32
	avail []int32 // by class: how many of unknown outcome were called
	known []int32 // the classes of which there are some, in the order in which they came
	ways  []ways  // by state
	tried []uint8 // by class, for one configuration
	seen  *front  // by settle, for one return
}

// ways are those classes among the first so many known ones that lead somewhere from a
// state: a few of the thousands that compare-and-sets of some dozen values can have.
type ways struct {
	of    int
	kinds []int32
}

// slot is a place for an operation that is open and must take effect.
type slot struct {
	at   int32 // its bit
	step int32
}

// event is the call of a step or its return.
type event struct {
	at   int64
	ret  bool
	step int32
}

// hidden bits of a step that was tried.
const (
	triedOwed uint8 = 1 << iota
	triedSpare
)

func newSweep(m *models.Model, steps []models.Step, initial any, a *allowance) *sweep {
	s := &sweep{m: m, steps: steps, kind: make([]int32, len(steps)), events: make([]event, 0, 2*len(steps)), budget: a}
	classes := make(map[models.Effect]int32)
	for i := range steps {
		e := steps[i].Effect()
		k, known := classes[e]
		if !known {
			k = int32(len(s.kinds))
			classes[e] = k
			sure := steps[i]
			sure.Known = true
			s.kinds, s.looks = append(s.kinds, sure), append(s.looks, sure.Observes())
		}
		s.kind[i] = k
		s.events = append(s.events, event{at: steps[i].Call, step: int32(i)})
		if steps[i].End != history.Never {
			s.events = append(s.events, event{at: steps[i].End, ret: true, step: int32(i)})
		}
	}
	slices.SortStableFunc(s.events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(models.Truth(a.ret), models.Truth(b.ret)))
	})
	s.words = s.widest()/64 + 1
	s.space = newSpace(m, s.kinds, steps, initial)
	return s
}

// widest is how many operations that must take effect are open at once, at most.
func (s *sweep) widest() int {
	most, now := 0, 0
	for _, e := range s.events {
		switch {
		case e.ret:
			now--
		case s.steps[e.step].End != history.Never:
			now++
			most = max(most, now)
		}
	}
	return most + 1 // one bit is for late
}

// ending is how a sweep ended.
type ending struct {
	alive bool // a configuration is left
	lossy bool // some were left out, or merged
	// step is the one at whose return no configuration was left, or the sweep
	// was stopped.
	step  int32
	why   string // why it was stopped
	trail *trail // of one that is left
}

// run goes through all events with at most so many configurations of a state.
func (s *sweep) run(width int, merge bool) ending {
	s.open, s.free, s.known, s.ways = s.open[:0], s.free[:0], s.known[:0], nil
	for i := s.words*64 - 1; i > late; i-- {
		s.free = append(s.free, int32(i))
	}
	s.avail, s.tried = make([]int32, len(s.kinds)), make([]uint8, len(s.kinds))
	s.seen = newFront(width, merge, s.budget)
	now, next := newFront(width, merge, s.budget), newFront(width, merge, s.budget)
	now.add(&config{bits: make([]uint64, 2*s.words)})
	lossy := false
	for i := 0; i < len(s.events); {
		e := s.events[i]
		if !e.ret {
			s.call(e.step, now)
			i++
			continue
		}
		// Intervals are closed: what returns at one time is over together.
		first := i
		for ; i < len(s.events) && s.events[i].ret && s.events[i].at == e.at; i++ {
			x := s.events[i].step
			why := s.settle(s.slotOf(x), now, next)
			lossy = lossy || next.lossy
			if merge && next.cut { // no one may be left out
				return ending{alive: true, lossy: true}
			}
			if why != "" || next.n == 0 {
				return ending{lossy: lossy, step: x, why: why}
			}
			now, next = next, now
		}
		for _, e := range s.events[first:i] {
			s.release(s.slotOf(e.step), now, next)
			now, next = next, now
		}
	}
	end := ending{alive: true, lossy: lossy}
	now.each(func(c *config) { end.trail = c.trail })
	return end
}

func (s *sweep) slotOf(step int32) int {
	return slices.IndexFunc(s.open, func(o slot) bool { return o.step == step })
}

// call opens a step.
func (s *sweep) call(step int32, now *front) {
	k := s.kind[step]
	end := s.steps[step].End
	if end == history.Never {
		if s.avail[k] == 0 {
			s.known = append(s.known, k)
		}
		s.avail[k]++
		return
	}
	last := len(s.free) - 1
	o := slot{at: s.free[last], step: step}
	s.free = s.free[:last]
	at, _ := slices.BinarySearchFunc(s.open, o, func(a, b slot) int {
		return cmp.Or(cmp.Compare(s.steps[a.step].End, s.steps[b.step].End), cmp.Compare(a.step, b.step))
	})
	s.open = slices.Insert(s.open, at, o)
	if s.optional != nil && s.optional[step] {
		return
	}
	now.each(func(c *config) {
		if !s.looks[k] || s.space.next(c.state, k) != c.state {
			c.set(int(o.at))
		} else {
			s.note(c, step)
		}
	})
}

// release forgets a step that has returned. What becomes of now replaces what is in after.
func (s *sweep) release(i int, now, after *front) {
	o := s.open[i]
	s.open = slices.Delete(s.open, i, i+1)
	s.free = append(s.free, o.at)
	after.reset()
	now.each(func(c *config) {
		c.clear(int(o.at))
		c.clear(s.words*64 + int(o.at))
		c.clear(s.words*64 + late)
		after.add(c)
	})
}

// settle continues every configuration until a step has taken effect. What comes of them
// replaces what is in done. If it was stopped it says why.
func (s *sweep) settle(x int, now, done *front) string {
	seen := s.seen
	seen.reset()
	done.reset()
	next := &agenda{all: minheap.Heap[todo]{Less: (*todo).before}}
	push := func(c *config) {
		if c = seen.add(c); c != nil {
			next.add(c, s.away(c))
		}
	}
	now.each(push)
	for tried := 0; len(next.all.Items) > 0; tried++ {
		if tried > s.patience*now.width {
			done.lossy, done.cut = true, true
			break
		}
		c := next.take()
		if c.gone {
			continue
		}
		if why := s.budget.spend(s.words, len(c.used), seen.n+done.n+now.n, s.space.size); why != "" {
			return why
		}
		if !s.owes(c, x) {
			done.add(c.clone())
			if s.looks[s.kind[s.open[x].step]] || c.has(s.words*64+int(s.open[x].at)) {
				continue
			}
		}
		s.expand(c, x, func(n *config, settled bool) {
			if settled {
				done.add(n)
				return
			}
			push(n)
		})
	}
	done.lossy = done.lossy || seen.lossy
	return ""
}

// away says how far a configuration is from what somebody still has to see.
func (s *sweep) away(c *config) int {
	if s.m.Away == nil {
		return 0
	}
	least := math.MaxInt
	for _, o := range s.open {
		if s.looks[s.kind[o.step]] && c.has(int(o.at)) {
			least = min(least, s.m.Away(s.space.states[c.state], &s.steps[o.step]))
		}
	}
	return least
}

func (s *sweep) owes(c *config, i int) bool { return c.has(int(s.open[i].at)) }

// needed reports whether a step of unknown outcome, of class k, may help an observation that is still owed.
func (s *sweep) needed(c *config, k int32) bool {
	if s.m.Shows == nil {
		return true
	}
	return slices.ContainsFunc(s.open, func(o slot) bool {
		return s.looks[s.kind[o.step]] && c.has(int(o.at)) && s.m.Shows(&s.steps[o.step], &s.kinds[k])
	})
}

// expand tries everything that may come next on the way to the step x.
func (s *sweep) expand(c *config, x int, to func(c *config, settled bool)) {
	last := s.kind[s.open[x].step]
	possible := s.space.next(c.state, last) >= 0
	wanting := !possible || s.looks[last] || s.wants(c, x) // a look that is possible tells a state that nobody knew
	if possible && !c.has(s.words*64+late) {
		to(s.take(c, x), true)
	}
	if !wanting {
		return
	}
	clear(s.tried)
	for i, o := range s.open {
		k := s.kind[o.step]
		owed := c.has(int(o.at))
		switch {
		case c.has(s.words*64 + int(o.at)), s.looks[k] && !owed: // over
			continue
		case s.tried[k]&triedOwed != 0, !owed && s.tried[k] != 0: // one that returns earlier does the same
			continue
		case owed:
			s.tried[k] |= triedOwed
		default:
			s.tried[k] |= triedSpare
		}
		if i != x && s.space.next(c.state, k) >= 0 {
			to(s.postpone(c, s.take(c, i), possible && !s.looks[last]), false)
		}
	}
	for _, k := range s.leading(c.state) {
		if s.tried[k] == 0 && c.count(k) < s.avail[k] && s.needed(c, k) {
			n := c.clone()
			n.use(k)
			s.noteHiding(n, ^k, k)
			to(s.postpone(c, s.enter(n, s.space.next(c.state, k), k), possible && !s.looks[last]), false)
		}
	}
}

// leading returns the classes of unknown outcome that lead somewhere from a state.
func (s *sweep) leading(state int32) []int32 {
	for int(state) >= len(s.ways) {
		s.ways = append(s.ways, ways{})
	}
	w := &s.ways[state]
	for _, k := range s.known[w.of:] {
		if next := s.space.next(state, k); next != impossible && next != lost {
			w.kinds = append(w.kinds, k)
		}
	}
	w.of = len(s.known)
	return w.kinds
}

// late is the slot of a mark, not of a step: x was possible before operations
// that changed the state and that nobody has looked at since. Where operations
// commute x has then been tried there, and need not be tried here.
const late = 0

func (s *sweep) postpone(before, after *config, possible bool) *config {
	if !s.m.Commutes {
		return after
	}
	owed := func(c *config) (n int) {
		for _, o := range s.open {
			if s.looks[s.kind[o.step]] && c.has(int(o.at)) {
				n++
			}
		}
		return n
	}
	switch {
	case owed(after) < owed(before):
		after.clear(s.words*64 + late)
	case possible:
		after.set(s.words*64 + late)
	}
	return after
}

// wants reports whether anything need be tried before a step that is possible now.
func (s *sweep) wants(c *config, x int) bool {
	last := &s.steps[s.open[x].step]
	if s.m.Keeps != nil && s.m.Keeps(last) {
		return true
	}
	for i, o := range s.open {
		if i == x || !c.has(int(o.at)) {
			continue
		}
		if s.looks[s.kind[o.step]] || !s.m.Commutes && !s.hides(last, &s.steps[o.step]) {
			return true
		}
	}
	return false
}

func (s *sweep) hides(x, u *models.Step) bool { return s.m.Hides != nil && s.m.Hides(x, u) }

// take lets an open step take effect.
func (s *sweep) take(c *config, i int) *config {
	o := s.open[i]
	n := c.clone()
	n.clear(int(o.at))
	k := s.kind[o.step]
	if !s.looks[k] {
		n.set(s.words*64 + int(o.at))
	}
	s.noteHiding(n, o.step, k)
	return s.enter(n, s.space.next(c.state, k), k)
}

// enter puts a configuration into the state that a step of class k led to. What
// the step hides owes nothing any more, and whoever sees what he must has looked.
func (s *sweep) enter(c *config, state, k int32) *config {
	c.state = state
	for _, o := range s.open {
		if !c.has(int(o.at)) {
			continue
		}
		u := s.kind[o.step]
		if s.looks[u] && s.space.next(state, u) == state || !s.looks[u] && s.hides(&s.kinds[k], &s.steps[o.step]) {
			c.clear(int(o.at))
			if s.looks[u] {
				s.note(c, o.step)
			}
		}
	}
	return c
}

// allowance is what a sweep may use: time, and bytes of heap, counted and not
// measured, so that they run out at the same place in every run.
type allowance struct {
	deadline time.Time
	memory   uint64
	steps    int
	most     int  // steps; 0: no bound
	full     bool // it was memory that ran out
	witness  bool // the order is asked for

	compared int64 // pairs of configurations
}

// mostComparisons bounds a search that has a step limit. A step compares each new configuration with all others of its
// state, so the steps of a wide sweep alone do not bound its time.
const mostComparisons = 1 << 32

// spend counts a configuration that is continued, and says why no more can be.
func (a *allowance) spend(width, used, configs int, states uint64) string {
	a.steps++
	if a.most > 0 && (a.steps > a.most || a.compared > mostComparisons) {
		return "the search reached its step limit"
	}
	if a.steps%256 == 0 && !a.deadline.IsZero() && time.Now().After(a.deadline) {
		return "the time budget ran out"
	}
	if need := uint64(configs)*uint64(96+16*width+8*used+4*len(block{})) + states; a.memory > 0 && need > a.memory {
		a.full = true
		return fmt.Sprintf("the search exceeded the memory budget of %s", textfmt.Bytes(a.memory))
	}
	return ""
}

// outcome of a search.
type outcome struct {
	Verdict verdict.Verdict
	Why     string // why Unknown
	// noMemory says that it is Unknown for want of memory.
	noMemory bool
	// step is the one whose return no order explains, or up to which one was
	// found before the budget ran out. With exact set, the history up to it has
	// an order without it.
	step  int
	exact bool
	// order is the steps that took effect, if it holds and that was asked for.
	order []int32
}

// effort bounds a sweep. A small one is enough for any history in the end, because
// the next sweep is wider.
type effort struct {
	// width is how many configurations of one state are kept.
	width int
	// patience is how many configurations are continued for one return, times the
	// width.
	patience int
}

var firstEffort = effort{width: 2, patience: 1000}

// wider is by how much the next sweep keeps more.
const wider = 8

// order decides whether steps can be ordered, within what is allowed.
func (a *allowance) order(m *models.Model, steps []models.Step, initial any, e effort) outcome {
	if need := uint64(len(steps)) * heapPerStep; a.memory > 0 && need > a.memory {
		return outcome{noMemory: true, Why: fmt.Sprintf("%d operations exceed the memory budget of %s", len(steps), textfmt.Bytes(a.memory))}
	}
	return newSweep(m, steps, initial, a).decide(e)
}

// decide sweeps wider and wider. Where steps have ranks, a dive with a tenth of the patience
// comes before each sweep.
func (s *sweep) decide(e effort) outcome {
	s.patience = e.patience
	best := int32(0)
	dives := s.m.Rank != nil && s.optional == nil
	for width := e.width; ; width *= wider {
		if dives {
			d := newDive(s)
			if order, found := d.find(len(s.steps) * width * e.patience / 10); found {
				return outcome{Verdict: verdict.Held, order: order}
			}
			dives = !d.exhausted
		}
		for _, merge := range []bool{false, true} {
			e := s.run(width, merge)
			switch {
			case e.why != "":
				return outcome{Why: e.why, noMemory: s.budget.full, step: int(max(best, e.step))}
			case e.alive && !(merge && e.lossy):
				return outcome{Verdict: verdict.Held, order: s.orderOf(e.trail)}
			case !e.alive && !(!merge && e.lossy):
				return outcome{Verdict: verdict.Broken, step: int(e.step), exact: !e.lossy}
			}
			if !merge {
				best = max(best, e.step)
			}
		}
	}
}
