package eventual

import (
	"slices"
	"sort"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/models"
)

// subsetSums decides whether some of a growing list of additions, of either sign, have a given sum.
//
// Every such sum lies between least and most, the sums of the negative and of the positive
// additions. It is least plus a subset sum of the magnitudes, and equally most minus one, so only
// the distance to the nearer bound has to be looked up. Subset sums are kept as runs of consecutive
// multiples of the magnitudes' greatest common divisor. With the small additions of a test they
// soon merge into a few runs. Additions are merged in only until the sum in question is found.
type subsetSums struct {
	least, most int64
	unit        int64   // divides every addition
	pending     []int64 // magnitudes, in units, that are not yet merged into runs
	runs, spare []run
	exactBelow  int64 // runs has every subset sum below this, in units
	deadline    time.Time
}

// run is the numbers from lo to hi.
type run struct{ lo, hi int64 }

// maxRuns bounds the memory and the work per addition. The highest runs are dropped beyond it.
const maxRuns = 1 << 16

// maxTotal bounds the sum of all magnitudes, so that nothing overflows.
const maxTotal = 1 << 61

// Answer is what is known of a sum.
type Answer uint8

// The answers.
const (
	Undecided Answer = iota
	Possible
	Impossible
)

func newSubsetSums(unit int64, deadline time.Time) *subsetSums {
	return &subsetSums{unit: max(1, unit), runs: []run{{}}, exactBelow: maxTotal + 1, deadline: deadline}
}

// Reachable answers whether some of the additions change a counter from one value to another.
func Reachable(from, to int64, additions []int64) Answer {
	if from < -maxTotal || from > maxTotal {
		return Undecided
	}
	var total, unit int64
	for _, delta := range additions {
		if delta > maxTotal-total || delta < total-maxTotal {
			return Undecided
		}
		total += max(delta, -delta)
		unit = models.GCD(unit, delta)
	}
	sums := newSubsetSums(unit, time.Time{})
	for _, delta := range additions {
		sums.add(delta)
	}
	return sums.has(from, to)
}

func (s *subsetSums) add(delta int64) {
	s.least, s.most = s.least+min(0, delta), s.most+max(0, delta)
	s.pending = append(s.pending, max(delta, -delta)/s.unit)
}

// has answers whether base and some of the additions sum to n.
func (s *subsetSums) has(base, n int64) Answer {
	if n < base+s.least || n > base+s.most || (n-base)%s.unit != 0 {
		return Impossible
	}
	return s.reaches(min(n-base-s.least, base+s.most-n) / s.unit)
}

// reaches answers whether some of the magnitudes sum to a distance, in units.
func (s *subsetSums) reaches(distance int64) Answer {
	for !s.contains(distance) {
		switch {
		case len(s.pending) == 0 && distance < s.exactBelow:
			return Impossible
		case len(s.pending) == 0, s.late():
			return Undecided
		}
		s.merge(s.pending[0])
		s.pending = s.pending[1:]
	}
	return Possible
}

// late reports whether the deadline has passed. Merging a few runs is cheaper than reading the clock.
func (s *subsetSums) late() bool {
	const few = 16
	return len(s.runs) > few && !s.deadline.IsZero() && time.Now().After(s.deadline)
}

func (s *subsetSums) contains(n int64) bool {
	at := sort.Search(len(s.runs), func(i int) bool { return s.runs[i].hi >= n })
	return at < len(s.runs) && s.runs[at].lo <= n
}

// merge unites the runs with a copy of them that is shifted by a magnitude.
func (s *subsetSums) merge(by int64) {
	old, merged := s.runs, slices.Grow(s.spare[:0], len(s.runs))
	for i, k := 0, 0; k < len(old); {
		next := run{old[k].lo + by, old[k].hi + by}
		if i < len(old) && old[i].lo <= next.lo {
			next = old[i]
			i++
		} else {
			k++
		}
		if n := len(merged); n > 0 && next.lo <= merged[n-1].hi+1 {
			merged[n-1].hi = max(merged[n-1].hi, next.hi)
		} else if n < maxRuns {
			merged = append(merged, next)
		} else {
			s.exactBelow = min(s.exactBelow, next.lo)
			break
		}
	}
	s.runs, s.spare = merged, old
}
