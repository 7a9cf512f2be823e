package matrix

import (
	"maps"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// estimate is a measured value with half the width of its 95 % confidence interval.
type estimate struct{ value, margin float64 }

// A statistic summarizes operations. It reports false if none of them bears on it.
type statistic func(ops []*history.Op) (float64, bool)

const batches = 8

// studentT has the two-sided 95 % quantiles of Student's t distribution, by degrees of freedom.
var studentT = [batches]float64{1: 12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36}

// estimateOf uses the method of batch means. Operations are correlated in time, as by an election, and by
// key, as by the placement of replicas. It therefore batches them both ways, and takes the wider interval.
func estimateOf(ops []*history.Op, of statistic) estimate {
	var byTime, byKey [batches][]*history.Op
	for i, o := range ops {
		period, keys := i*batches/len(ops), o.Key%batches
		byTime[period] = append(byTime[period], o)
		byKey[keys] = append(byKey[keys], o)
	}
	value, _ := of(ops)
	periods := valuesOf(byTime[:], of)
	if len(periods) < 2 {
		return estimate{value, value}
	}
	return estimate{value, max(marginOf(periods), marginOf(valuesOf(byKey[:], of)))}
}

func valuesOf(groups [][]*history.Op, of statistic) (values []float64) {
	for _, ops := range groups {
		if v, ok := of(ops); ok {
			values = append(values, v)
		}
	}
	return values
}

func marginOf(values []float64) float64 {
	n := len(values)
	if n < 2 {
		return 0
	}
	centre, _ := mean(values)
	squares := 0.0
	for _, v := range values {
		squares += (v - centre) * (v - centre)
	}
	return studentT[n-1] * math.Sqrt(squares/float64(n*(n-1)))
}

func mean(values []float64) (float64, bool) {
	if len(values) == 0 {
		return 0, false
	}
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values)), true
}

// byNode groups either the reads or the writes by the node that received them.
func byNode(ops []*history.Op, reads bool) [][]*history.Op {
	at := map[int16][]*history.Op{}
	for _, o := range ops {
		if o.F.ReadOnly() == reads {
			at[o.Node] = append(at[o.Node], o)
		}
	}
	return xslices.Map(slices.Sorted(maps.Keys(at)), func(node int16) []*history.Op { return at[node] })
}

// readLatency averages the medians of the nodes. One median of all reads would hide a distant minority.
func readLatency(ops []*history.Op) (float64, bool) {
	return mean(valuesOf(byNode(ops, true), medianLatency))
}

func writeLatency(ops []*history.Op) (float64, bool) {
	return mean(valuesOf(byNode(ops, false), medianLatency))
}

// availability weighs all nodes equally, and reads equally with writes.
func availability(ops []*history.Op) (float64, bool) {
	return mean(valuesOf(slices.Concat(byNode(ops, true), byNode(ops, false)), servedShare))
}

func medianLatency(ops []*history.Op) (float64, bool) {
	var latencies []int64
	for _, o := range ops {
		if o.Served() {
			latencies = append(latencies, o.Return-o.Call)
		}
	}
	if latencies == nil {
		return 0, false
	}
	slices.Sort(latencies)
	return float64(latencies[(len(latencies)-1)/2]), true
}

func servedShare(ops []*history.Op) (float64, bool) {
	served := xslices.Count(ops, (*history.Op).Served)
	return float64(served) / float64(len(ops)), len(ops) > 0
}
