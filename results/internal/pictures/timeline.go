package pictures

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// Timeline is a history cut into equal bins of time, however long it is: what a
// picture of the whole run is drawn from.
type Timeline struct {
	end    int64 // nanoseconds; the bins cover [0, end]
	bins   []bin
	others []*Timeline // drawn to the same scales
}

// SameScales has timelines drawn to the same scales, so that their pictures can be compared.
func SameScales(all ...*Timeline) {
	for _, t := range all {
		t.others = all
	}
}

// alike are the timelines that are drawn to the same scales, this one too.
func (t *Timeline) alike() []*Timeline { return append([]*Timeline{t}, t.others...) }

// until is where the axis of time ends.
func (t *Timeline) until() int64 {
	return xslices.Max(t.alike(), func(o *Timeline) int64 { return o.end })
}

// most is the highest rate, in operations a second.
func (t *Timeline) most() (rate float64) {
	for _, o := range t.alike() {
		for _, b := range o.bins {
			rate = max(rate, o.perSecond(b.Total()))
		}
	}
	return rate
}

// bin counts what completed in it. An operation that never did counts where it
// was called.
type bin struct {
	optext.Tally
	p50, p99 int64 // nanoseconds, latencies of the ok ones; -1 without any
}

const mostBins = 230 // about one every five points of the picture

// TimelineOf takes O(n log n) time and 8 bytes an operation.
func TimelineOf(h *history.History) Timeline {
	t := Timeline{end: max(1, h.End())}
	n := max(20, min(mostBins, len(h.Ops)/8))
	t.bins = make([]bin, n)
	at := func(o *history.Op) int {
		return max(0, min(n-1, int(float64(violation.LastEvent(o))/float64(t.end)*float64(n))))
	}
	for i := range h.Ops {
		t.bins[at(&h.Ops[i])].Count(&h.Ops[i])
	}
	// The latencies of each bin stand together in one array.
	next := make([]int, n)
	total := 0
	for i := range t.bins {
		next[i] = total
		total += t.bins[i].OK
	}
	latencies := make([]int64, total)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Outcome == history.OK {
			k := at(o)
			latencies[next[k]] = o.Return - o.Call
			next[k]++
		}
	}
	for i := range t.bins {
		b := &t.bins[i]
		own := latencies[next[i]-b.OK : next[i]]
		slices.Sort(own)
		b.p50, b.p99 = quantile(own, 0.50), quantile(own, 0.99)
	}
	return t
}

// quantile is the nearest-rank quantile of sorted values, -1 of none.
func quantile(sorted []int64, q float64) int64 {
	if len(sorted) == 0 {
		return -1
	}
	return sorted[max(0, int(math.Ceil(q*float64(len(sorted))))-1)]
}

// perSecond turns a count in a bin into a rate.
func (t *Timeline) perSecond(n int) float64 {
	return float64(n) * float64(len(t.bins)) / (float64(t.end) / 1e9)
}

// decades are the powers of ten of nanoseconds that enclose the latencies of a
// timeline; ok is false without latencies.
func (t *Timeline) decades() (low, high int, ok bool) {
	least, most := int64(math.MaxInt64), int64(0)
	for _, o := range t.alike() {
		for _, b := range o.bins {
			if b.p50 >= 0 {
				least, most, ok = min(least, b.p50), max(most, b.p99), true
			}
		}
	}
	if !ok {
		return 0, 0, false
	}
	low = int(math.Floor(math.Log10(float64(max(1, least)))))
	high = int(math.Ceil(math.Log10(float64(max(2, most)))))
	return low, max(high, low+1), true
}

// edges returns where on the paper a bin begins, and the one before it ends.
func (t *Timeline) edges(s plot.Scale) (x func(bin int) float64) {
	return func(i int) float64 { return s.X(int64(float64(t.end) * float64(i) / float64(len(t.bins)))) }
}
