package weak

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// orderValues returns a violation of sequential consistency in a register whose values are each written
// once, or nil.
//
// In a valid order, a write is directly followed by the reads of its value, and then by the compare-and-set
// that replaced it, if any. Values that are linked in this way form a block. The block of the initial value
// comes first, and a session that uses two blocks orders them. An order exists if no session goes back
// within a block, and the blocks form no cycle.
func orderValues(r *register) *linear.Ruling {
	b := blocks{register: r, links: slices.Repeat([]link{{next: none, block: none, witness: none}}, len(r.values))}
	if found := b.linkSwaps(); found != nil {
		return found
	}
	if found := b.form(); found != nil {
		return found
	}
	edges, found := b.precedence()
	if found != nil {
		return found
	}
	if cycle := shortCycle(edges); cycle != nil {
		return b.reportCycle(cycle)
	}
	return nil
}

// blocks groups the values of a register. Each value has one write, whose index is the value's number.
type blocks struct {
	*register
	links []link // by value
}

// link is the position of a value in its block.
type link struct {
	// witness is an operation that returned after the value was stored: its write if that succeeded, and
	// otherwise the first to observe it. It is none if the write need not have taken effect.
	witness     int32
	next        int32 // the value that replaced it by compare-and-set
	swapped     bool  // it replaced another value by compare-and-set
	block, rank int32 // a block has the number of its first value
}

// seqEdge orders two blocks, because a session used one and then the other.
type seqEdge struct {
	to          int32
	first, then int32 // the places of the operations
}

// writer returns the place of the write whose value an operation wrote or read.
func (b *blocks) writer(place int32) int32 { return b.writes[b.accesses[place].value].place }

// linkSwaps finds the values that were stored, and links those of compare-and-sets to what they replaced.
func (b *blocks) linkSwaps() *linear.Ruling {
	for i := range b.places() {
		if !b.accesses[i].read && !b.acknowledged(i) {
			continue
		}
		if found := b.store(b.accesses[i].value, i); found != nil {
			return found
		}
	}
	return nil
}

// store records that a value was stored before an operation returned, and so was the value that it replaced.
func (b *blocks) store(value, witness int32) *linear.Ruling {
	for value != initially {
		w, l := &b.writes[value], &b.links[value]
		if b.acknowledged(w.place) && w.place != witness {
			return nil // an acknowledged write is its own witness
		}
		if l.witness != none && b.op(l.witness).Return <= b.op(witness).Return {
			return nil
		}
		l.witness = witness
		if b.op(w.place).F != history.CAS {
			return nil
		}
		expected := b.number(b.op(w.place).Arg)
		if expected == none {
			why := b.describe(w.place) + " expected a value that was never written"
			return violation(code.UnwrittenValue, b.proof(w.place, witness), why)
		}
		if source := &b.writes[expected]; source.call > b.op(witness).Return {
			why := fmt.Sprintf("%s replaced a value before it was written by %s",
				b.describe(w.place), b.describe(source.place))
			return violation(code.FutureRead, b.proof(w.place, witness, source.place), why)
		}
		if rival := b.links[expected].next; rival != none && rival != value {
			other := b.writes[rival].place
			why := fmt.Sprintf("%s and %s replaced the same value", b.describe(other), b.describe(w.place))
			return violation(code.LostUpdate, b.proof(w.place, witness, other, b.links[rival].witness), why)
		}
		b.links[expected].next = value
		l.swapped = true
		value = expected
	}
	return nil
}

// form assigns each value to its block.
func (b *blocks) form() *linear.Ruling {
	for first := range int32(len(b.links)) {
		if b.links[first].swapped {
			continue
		}
		rank := int32(0)
		for value := first; value != none; value = b.links[value].next {
			b.links[value].block, b.links[value].rank = first, rank
			rank++
		}
	}
	for value, l := range b.links {
		if l.block == none {
			w := b.writes[value].place
			why := b.describe(w) + " is part of a cycle of compare-and-sets"
			return violation(code.NotSequential, b.proof(w, l.witness, b.writes[l.next].place), why)
		}
	}
	return nil
}

// precedence returns, by block, the blocks that must come later.
func (b *blocks) precedence() ([][]seqEdge, *linear.Ruling) {
	edges := make([][]seqEdge, len(b.links))
	last := slices.Repeat([]int32{none}, b.sessions)
	for i := range b.places() {
		a := &b.accesses[i]
		tookEffect := a.wrote && b.links[a.value].witness != none
		if !a.read && !tookEffect {
			continue
		}
		before := last[a.session]
		if a.read || a.acknowledged { // otherwise it may take effect after its session's later operations
			last[a.session] = i
		}
		if before == none {
			continue
		}
		from, to := &b.links[b.accesses[before].value], &b.links[a.value]
		switch {
		case from.block == to.block:
			readBeforeWrite := from == to && a.wrote
			if to.rank < from.rank || readBeforeWrite {
				why := fmt.Sprintf("%s precedes %s in its session, but must follow it", b.describe(before), b.describe(i))
				return nil, violation(code.NotSequential, b.proof(before, i, b.writer(before), b.writer(i)), why)
			}
		case to.block == initially:
			why := fmt.Sprintf("%s follows %s in its session, but the initial value precedes all others",
				b.describe(i), b.describe(before))
			return nil, violation(code.NotSequential, b.proof(before, i, b.writer(before)), why)
		case from.block != initially:
			edges[from.block] = append(edges[from.block], seqEdge{to: to.block, first: before, then: i})
		}
	}
	return edges, nil
}

func (b *blocks) reportCycle(cycle []seqEdge) *linear.Ruling {
	const shown = 3
	var places []int32
	var steps []string
	for _, e := range cycle {
		places = append(places, e.first, e.then, b.writer(e.first), b.writer(e.then))
		if len(steps) < shown {
			steps = append(steps, b.describe(e.first)+" came before "+b.describe(e.then))
		}
	}
	why := "no order of the values is consistent with all sessions: " + strings.Join(steps, "; but ")
	if len(cycle) > shown {
		why += fmt.Sprintf(" (and %s more steps that complete the cycle)", textfmt.Count(len(cycle)-shown))
	}
	return violation(code.NotSequential, b.proof(places...), why)
}
