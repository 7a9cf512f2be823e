package eventual

import (
	"time"

	"github.com/assay-chaos/assay/checkers/internal/models"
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
			unit = models.GCD(unit, delta)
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
	case unit > 1 && distance%unit != 0:
		return Impossible
	case distance == 0 || w.uniform:
		return Possible
	}
	w.advance(read)
	// Most reads are near a bound, so try the sums below 64 as a bit set first.
	small := uint64(1)
	for _, magnitude := range w.overlapping {
		small |= small << magnitude
	}
	if (small>>distance)&1 == 1 {
		return Possible
	}
	answer := w.indeterminate.reaches(distance / unit)
	timedOut := answer == Undecided && len(w.indeterminate.pending) > 0
	if answer == Possible || timedOut {
		return answer
	}
	for i := range w.overlapping {
		w.overlapping[i] /= unit
	}
	w.sums.runs = append(w.sums.runs[:0], w.indeterminate.runs...)
	w.sums.exactBelow, w.sums.deadline = w.indeterminate.exactBelow, w.indeterminate.deadline
	w.sums.pending = w.overlapping
	return w.sums.reaches(distance / unit)
}

// advance moves the window to a read, and collects the magnitudes of the additions that overlap it.
func (w *Window) advance(read *history.Op) {
	w.overlapping = w.overlapping[:0]
	inFlight := w.inFlight[:0]
	for _, o := range w.inFlight {
		if o.Return >= read.Call {
			inFlight = append(inFlight, o)
			w.overlapping = append(w.overlapping, int64(max(o.Arg, -o.Arg)))
		}
	}
	for i := w.next; i < w.key.Len(); i++ {
		o := w.key.At(i)
		if o.Call > read.Return {
			break
		}
		earlier := o.Call < read.Call
		if earlier {
			w.next = i + 1
		}
		switch {
		case !mayAdd(o) || o.End() < read.Call:
		case earlier && o.Outcome == history.Info:
			w.indeterminate.add(int64(o.Arg))
		default:
			w.overlapping = append(w.overlapping, int64(max(o.Arg, -o.Arg)))
			if earlier {
				inFlight = append(inFlight, o)
			}
		}
	}
	w.inFlight = inFlight
}
