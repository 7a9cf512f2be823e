package sim

import (
	"fmt"
	"math"
	"math/bits"
	"sync"
	"time"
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

// normal returns what a normally distributed number exceeds with probability p.
func normal(p float64) float64 { return math.Sqrt2 * math.Erfinv(1-2*p) }

// quantile returns the delay that is exceeded with the probability of which z is the [normal].
func (l Latency) quantile(z float64) int64 {
	if l.P99 <= l.Median {
		return int64(l.Median)
	}
	const z99 = 2.3263478740408408 // the normal distribution's 99th percentile
	body := float64(l.Median - l.Min)
	sigma := math.Log(float64(l.P99-l.Min)/body) / z99
	d := body * math.Exp(sigma*z)
	limit := float64(1 << 60) // no sum of times can overflow
	if l.Max != 0 {
		limit = float64(l.Max - l.Min)
	}
	return int64(l.Min) + int64(math.Round(min(d, limit)))
}

// DefaultLatency is the default delay between nodes.
var DefaultLatency = Latency{Min: 50 * time.Microsecond, Median: 500 * time.Microsecond, P99: 5 * time.Millisecond}

// DefaultClient is the default delay between clients and nodes.
var DefaultClient = Latency{Min: 50 * time.Microsecond, Median: 200 * time.Microsecond, P99: time.Millisecond}

// DefaultSync is the default duration of a sync: typically 0.5 ms, and occasionally much longer.
var DefaultSync = Latency{Min: 100 * time.Microsecond, Median: 500 * time.Microsecond, P99: 5 * time.Millisecond}

// Sampler returns a function that maps 64 random bits to a delay in nanoseconds.
func (l Latency) Sampler() func(random uint64) int64 { return newSampler(l).draw }

const (
	octaves = 32 // the tail is exact to one delay in 2^32
	steps   = 64
)

// normals are what the samplers' tables are made of.
var normals = sync.OnceValue(func() *[octaves][steps + 1]float64 {
	var z [octaves][steps + 1]float64
	for o := range octaves {
		for i := range steps + 1 {
			z[o][i] = normal(math.Ldexp(float64(steps+i)/(2*steps), -o))
		}
	}
	return &z
})

// sampler draws from a Latency: its quantiles in a table. The table has an
// octave for each halving of the tail's probability, so that rare delays are
// as exact as common ones. Drawing is integer arithmetic only: the same on
// every processor.
type sampler struct {
	at [octaves][steps + 1]int64
}

// samplers are kept from one world to the next, since to make them is a twentieth of a short run.
var samplers = struct {
	sync.Mutex
	of map[Latency]*sampler
}{of: map[Latency]*sampler{}}

// mostSamplers bounds them, for those who give each world other latencies.
const mostSamplers = 256

// samplerOf returns a sampler that may be shared: none changes once it is made.
func samplerOf(l Latency) *sampler {
	samplers.Lock()
	defer samplers.Unlock()
	if samplers.of[l] == nil {
		if len(samplers.of) == mostSamplers {
			clear(samplers.of)
		}
		samplers.of[l] = newSampler(l)
	}
	return samplers.of[l]
}

func newSampler(l Latency) *sampler {
	s := new(sampler)
	for o, row := range normals() {
		for i, z := range row {
			s.at[o][i] = l.quantile(z)
		}
	}
	return s
}

// draw maps 64 random bits to a delay in nanoseconds.
func (s *sampler) draw(u uint64) int64 {
	o := bits.LeadingZeros64(u)
	if o >= octaves {
		return s.at[octaves-1][0]
	}
	u <<= o + 1 // what follows the leading one
	i := u >> 58
	row := &s.at[o]
	hi, lo := row[i], row[i+1] // the greater the probability to exceed it, the smaller the delay
	d, _ := bits.Mul64(uint64(hi-lo), u<<6)
	return hi - int64(d)
}
