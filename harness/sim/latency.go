package sim

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/internal/latency"
)

// Latency is a delay distribution: Min plus a log-normal delay, with the given median and 99th
// percentile. It is heavy-tailed: with P99 at ten times the median, one delay in a million is a
// hundred times the median.
//
// If P99 is zero, the delay is always Median. The zero Latency selects the field's default.
type Latency struct {
	Min    time.Duration // the lower bound
	Median time.Duration
	P99    time.Duration
	Max    time.Duration // longer delays are clamped to it; 0 means no limit
}

func (l Latency) orDefault(d Latency) Latency {
	if l == (Latency{}) {
		return d
	}
	return l
}

// Faster returns the distribution with every delay divided by a factor.
func (l Latency) Faster(factor int) Latency {
	by := time.Duration(factor)
	return Latency{l.Min / by, l.Median / by, l.P99 / by, l.Max / by}
}

func (l Latency) validate(field string) error {
	switch {
	case l.Min < 0 || l.Median < 0 || l.P99 < 0 || l.Max < 0:
		return fmt.Errorf("sim: %s: durations must not be negative", field)
	case l.Median < l.Min:
		return fmt.Errorf("sim: %s: Median %v is below Min %v", field, l.Median, l.Min)
	case l.P99 != 0 && l.P99 < l.Median:
		return fmt.Errorf("sim: %s: P99 %v is below Median %v; leave it 0 for a constant delay", field, l.P99, l.Median)
	case l.P99 > l.Median && l.Median == l.Min:
		return fmt.Errorf("sim: %s: Median must be above Min %v for variable delays", field, l.Min)
	case l.Max != 0 && l.Max < max(l.Median, l.P99):
		return fmt.Errorf("sim: %s: Max %v is below Median or P99", field, l.Max)
	}
	return nil
}

// DefaultLatency is the default delay between nodes.
var DefaultLatency = Latency{Min: 50 * time.Microsecond, Median: 500 * time.Microsecond, P99: 5 * time.Millisecond}

// DefaultClient is the default delay between clients and nodes.
var DefaultClient = Latency{Min: 50 * time.Microsecond, Median: 200 * time.Microsecond, P99: time.Millisecond}

// DefaultSync is the default duration of a sync: typically 0.5 ms, and occasionally much longer.
var DefaultSync = Latency(latency.DefaultSync)

// Sampler returns a function that maps 64 random bits to a delay in nanoseconds.
func (l Latency) Sampler() func(random uint64) int64 { return samplerOf(l).Draw }

func samplerOf(l Latency) *latency.Sampler { return latency.Distribution(l).Sampler() }
