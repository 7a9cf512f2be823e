package eventual

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// A Window follows the additions that a fresh read of a counter may or may not include: those that
// overlap the read, and earlier ones of unknown outcome.
type Window struct {
	key     view.KeyView
	uniform bool // all additions but those of 0 have the same magnitude

	next          int           // the first operation that was not called before the latest read
	inFlight      []*history.Op // acknowledged additions before next that may overlap a read
	indeterminate *subsetSums   // of the other additions before next

	// Buffers of Has.
	overlapping []int64
	sums        subsetSums
}

// NewWindow returns the window of a counter, or false if its sums could overflow.
func NewWindow(k view.KeyView, initial history.Value, deadline time.Time) (*Window, bool) {
	if initial < -maxTotal || initial > maxTotal {
		return nil, false
	}
	var total, unit, largest int64
	for i := range k.Len() {
		o := k.At(i)
		if !mayAdd(o) {
			continue
		}
		delta := int64(o.Arg)
		if delta > maxTotal-total || delta < total-maxTotal {
			return nil, false
		}
		total += max(delta, -delta)
		largest = max(largest, delta, -delta)
		if unit != 1 {
			unit = gcd(unit, delta)
		}
	}
	return &Window{key: k, uniform: unit == largest, indeterminate: newSubsetSums(unit, deadline)}, true
}

func mayAdd(o *history.Op) bool { return o.F == history.Add && o.Outcome != history.Fail }

// Has answers whether a read can return n, given the least and the greatest value that it can return.
// Reads must be passed in the order of their calls.
func (w *Window) Has(read *history.Op, n, low, high history.Value) Answer {
	if n < low || n > high {
		return Impossible
	}
	distance, unit := int64(min(n-low, high-n)), w.indeterminate.unit
	switch {
	case distance%unit != 0:
		return Impossible
	case distance == 0 || w.uniform:
		return Possible
	}
	w.advance(read.Call)
	answer := w.indeterminate.reaches(distance / unit)
	if answer == Possible || w.indeterminate.late() {
		return answer
	}
	w.overlapping = w.overlapping[:0]
	for _, o := range w.inFlight {
		w.overlapping = append(w.overlapping, int64(max(o.Arg, -o.Arg))/unit)
	}
	for i := w.next; i < w.key.Len() && w.key.At(i).Call <= read.Return; i++ {
		if o := w.key.At(i); mayAdd(o) {
			w.overlapping = append(w.overlapping, int64(max(o.Arg, -o.Arg))/unit)
		}
	}
	w.sums.runs = append(w.sums.runs[:0], w.indeterminate.runs...)
	w.sums.exactBelow, w.sums.deadline = w.indeterminate.exactBelow, w.indeterminate.deadline
	w.sums.pending = w.overlapping
	return w.sums.reaches(distance / unit)
}

// advance moves the window to the call of a read.
func (w *Window) advance(call int64) {
	w.inFlight = slices.DeleteFunc(w.inFlight, func(o *history.Op) bool { return o.Return < call })
	for ; w.next < w.key.Len() && w.key.At(w.next).Call < call; w.next++ {
		switch o := w.key.At(w.next); {
		case !mayAdd(o):
		case o.Outcome == history.Info:
			w.indeterminate.add(int64(o.Arg))
		case o.Return >= call:
			w.inFlight = append(w.inFlight, o)
		}
	}
}
