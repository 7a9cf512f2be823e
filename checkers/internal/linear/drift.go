package linear

import (
	"cmp"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/harness/history"
)

// What reads of one sum say about each other, and what the sizes of its steps say of
// each read. Both hold whatever took effect of what is unknown.
//
//   - From a read to one that was called after it had ended, a sum loses no more than
//     what may have been taken from it in between, and gains no more than what may
//     have been added. So one that only grows never goes back.
//   - A read differs from the beginning by what had certainly been added and by some
//     of what may have been: so, but for the former, by a multiple of the greatest
//     common divisor of the latter.

// drift finds the first read that contradicts an earlier one; false: none does.
func (s *Sums) drift(reads []seenSum) (earlier, later int32, found bool) {
	byEnd := slices.Clone(reads)
	slices.SortStableFunc(byEnd, func(a, b seenSum) int { return cmp.Compare(a.o.Return, b.o.Return) })
	byCall := slices.Clone(reads)
	slices.SortStableFunc(byCall, func(a, b seenSum) int { return cmp.Compare(a.o.Call, b.o.Call) })
	var least, most history.Value // of what reads that had ended leave
	leastOf, mostOf := NoOp, NoOp
	ended := 0
	for _, r := range byCall {
		for ; ended < len(byEnd) && byEnd[ended].o.Return < r.o.Call; ended++ {
			e := byEnd[ended]
			if left := e.value - before(s.downDone, e.o.Call); leastOf == NoOp || left > least {
				least, leastOf = left, e.at
			}
			if left := e.value - before(s.upDone, e.o.Call); mostOf == NoOp || left < most {
				most, mostOf = left, e.at
			}
		}
		switch {
		case leastOf == NoOp:
		case r.value-until(s.downCalled, r.o.Return) < least:
			return leastOf, r.at, true
		case r.value-until(s.upCalled, r.o.Return) > most:
			return mostOf, r.at, true
		}
	}
	return NoOp, NoOp, false
}

// seenSum is a read of a sum.
type seenSum struct {
	o     *history.Op
	at    int32 // its place
	value history.Value
}

// strides knows of which sizes the steps are that a read may have seen or not.
type strides struct {
	unknown []prefixSum // by call: the greatest common divisor of those of unknown outcome so far
	known   []stride    // by return
}

type stride struct {
	call, end int64
	size      history.Value
	first     int64 // the earliest call from here on
}

func (s *strides) add(o *history.Op, v history.Value) {
	if o.Outcome == history.OK {
		s.known = append(s.known, stride{call: o.Call, end: o.Return, size: v})
		return
	}
	s.unknown = append(s.unknown, prefixSum{o.Call, v})
}

func (s *strides) run() {
	slices.SortStableFunc(s.unknown, func(a, b prefixSum) int { return cmp.Compare(a.at, b.at) })
	for i := 1; i < len(s.unknown); i++ {
		s.unknown[i].sum = models.GCD(s.unknown[i].sum, s.unknown[i-1].sum)
	}
	slices.SortStableFunc(s.known, func(a, b stride) int { return cmp.Compare(a.end, b.end) })
	first := history.Never
	for i := len(s.known) - 1; i >= 0; i-- {
		first = min(first, s.known[i].call)
		s.known[i].first = first
	}
}

// of returns the greatest common divisor of all that a read may have seen or not; 0:
// there is nothing of that kind.
func (s *strides) of(read *history.Op) history.Value {
	g := models.GCD(until(s.unknown, read.Return), 0)
	from := sort.Search(len(s.known), func(i int) bool { return s.known[i].end >= read.Call })
	for _, k := range s.known[from:] {
		if g == 1 || k.first > read.Return {
			break
		}
		if k.call <= read.Return {
			g = models.GCD(g, k.size)
		}
	}
	return g
}

// remainder is what reads say of where a sum began: at a value that differs from
// rest by a multiple of modulus; 0: at rest.
type remainder struct {
	rest, modulus history.Value
	read          int32 // that says so; noOp: it is known
}

// see takes in another one, and is false where the two cannot both be true.
func (r *remainder) see(other remainder) bool {
	switch g := models.GCD(r.modulus, other.modulus); {
	case g == 0 && r.rest != other.rest, g != 0 && (r.rest-other.rest)%g != 0:
		return false
	case r.modulus != 0 && (other.modulus == 0 || other.modulus > r.modulus):
		*r = other
	}
	return true
}

// parity finds the first read that the sizes of the steps exclude, and the other
// read that it contradicts, noOp if it does so alone; false: there is none.
func (s *Sums) parity(reads []seenSum, begins remainder) (other, read int32, found bool) {
	for _, r := range reads {
		certain := before(s.upDone, r.o.Call) + before(s.downDone, r.o.Call)
		if !begins.see(remainder{r.value - certain, s.strides.of(r.o), r.at}) {
			return begins.read, r.at, true
		}
	}
	return NoOp, NoOp, false
}
