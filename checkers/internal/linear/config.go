package linear

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/minheap"
)

// config is what the operations so far can have led to: a state, the open
// operations that still have to take effect (owe), those that have and so cannot
// again (spent), and how many of unknown outcome took effect. A configuration that
// owes less and has spent less can do all that another one of the same state can.
type config struct {
	state int32
	bits  []uint64 // the slots that owe, then those that are spent
	used  []*block // how often each class was used, by class
	cost  int      // of how many uses that is: it orders configurations
	gone  bool     // another one can do all that it can
	trail *trail   // how it came about, if an order is asked for
}

// block is how often some neighbouring classes were used; nil: never. Of the
// thousands that there may be a step changes one, so configurations share the rest.
type block [32]int32

func (c *config) has(bit int) bool { return c.bits[bit/64]&(1<<(bit%64)) != 0 }

func (c *config) set(bit int) { c.bits[bit/64] |= 1 << (bit % 64) }

func (c *config) clear(bit int) { c.bits[bit/64] &^= 1 << (bit % 64) }

func (c *config) clone() *config {
	return &config{state: c.state, bits: slices.Clone(c.bits), used: c.used, cost: c.cost, trail: c.trail}
}

func (c *config) count(class int32) int32 {
	i, at := int(class)/len(block{}), int(class)%len(block{})
	if i >= len(c.used) || c.used[i] == nil {
		return 0
	}
	return c.used[i][at]
}

// use counts one more of a class.
func (c *config) use(class int32) {
	i, at := int(class)/len(block{}), int(class)%len(block{})
	used := make([]*block, max(len(c.used), i+1))
	copy(used, c.used)
	b := new(block)
	if used[i] != nil {
		*b = *used[i]
	}
	b[at]++
	used[i] = b
	c.used = used
	c.cost++
}

// covers reports whether a configuration of the same state can do all that another
// one can.
func (c *config) covers(o *config) bool {
	for i, w := range c.bits {
		if w&^o.bits[i] != 0 {
			return false
		}
	}
	for i, b := range c.used {
		if b == nil || i < len(o.used) && b == o.used[i] {
			continue
		}
		if i >= len(o.used) || o.used[i] == nil {
			return false
		}
		for at, n := range b {
			if n > o.used[i][at] {
				return false
			}
		}
	}
	return true
}

// joined is a configuration that can do all that either of two can.
func joined(a, b *config) *config {
	c := a.clone()
	for i := range c.bits {
		c.bits[i] &= b.bits[i]
	}
	c.used, c.cost = make([]*block, min(len(a.used), len(b.used))), 0
	for i := range c.used {
		if a.used[i] == nil || b.used[i] == nil {
			continue
		}
		both, before := new(block), c.cost
		for at := range both {
			both[at] = min(a.used[i][at], b.used[i][at])
			c.cost += int(both[at])
		}
		if c.cost > before {
			c.used[i] = both
		}
	}
	return c
}

// front is a set of configurations, none of which can do all that another one can.
type front struct {
	lists [][]*config   // one for each state, in the order in which they came; none is empty
	place map[int32]int // of a state's list
	n     int
	width int  // how many of one state there may be
	merge bool // what is beyond the width is merged, not left out
	lossy bool // there was something beyond it
	cut   bool // not everything was tried

	budget *allowance // counts the comparisons
}

func newFront(width int, merge bool, budget *allowance) *front {
	return &front{place: make(map[int32]int), width: width, merge: merge, budget: budget}
}

// reset empties the set and keeps its memory: a sweep needs three empty ones for each return.
func (f *front) reset() {
	for i, list := range f.lists {
		delete(f.place, list[0].state)
		f.lists[i] = slices.Delete(list, 0, len(list))
	}
	*f = front{lists: f.lists[:0], place: f.place, width: f.width, merge: f.merge, budget: f.budget}
}

func (f *front) each(do func(*config)) {
	for _, list := range f.lists {
		for _, c := range list {
			do(c)
		}
	}
}

// add returns the configuration that is new in the set, nil if there is none.
func (f *front) add(c *config) *config {
	at, known := f.place[c.state]
	if !known {
		at = len(f.lists)
		f.place[c.state] = at
		f.lists = slices.Grow(f.lists, 1)[:at+1] // with the empty list that reset may have left there
	}
	list := f.lists[at]
	f.budget.compared += int64(len(list))
	for _, o := range list {
		if o.covers(c) {
			return nil
		}
	}
	list = f.without(list, c)
	if len(list) >= f.width {
		f.lossy = true
		worst := 0
		for i := range list {
			if list[i].cost >= list[worst].cost {
				worst = i
			}
		}
		if f.merge {
			c = joined(list[worst], c)
			list = f.without(list, c)
		} else {
			if list[worst].cost <= c.cost {
				f.lists[at] = list
				return nil
			}
			list[worst].gone = true
			list = slices.Delete(list, worst, worst+1)
			f.n--
		}
	}
	f.lists[at] = append(list, c)
	f.n++
	return c
}

// without takes out those that a configuration covers.
func (f *front) without(list []*config, c *config) []*config {
	kept := list[:0]
	for _, o := range list {
		if c.covers(o) {
			o.gone = true
			f.n--
			continue
		}
		kept = append(kept, o)
	}
	return kept
}

// agenda holds the configurations that are to be continued: those first that are
// nearest to what has to be seen, and of these the oldest.
type agenda struct {
	all minheap.Heap[todo]
	n   int
}

type todo struct {
	c       *config
	away, n int
}

func (t *todo) before(other *todo) bool {
	return cmp.Or(cmp.Compare(t.away, other.away), cmp.Compare(t.n, other.n)) < 0
}

func (a *agenda) add(c *config, away int) {
	a.n++
	a.all.Push(todo{c, away, a.n})
}

func (a *agenda) take() *config { return a.all.Pop().c }
