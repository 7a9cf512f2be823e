// Package latency draws the delays of both simulated worlds.
package latency

import (
	"math"
	"math/bits"
	"sync"
	"time"
)

// Distribution is Min plus a log-normal delay. A sim.Latency documents the fields, and converts to it.
type Distribution struct{ Min, Median, P99, Max time.Duration }

// DefaultSync is the default duration of a sync.
var DefaultSync = Distribution{Min: 100 * time.Microsecond, Median: 500 * time.Microsecond, P99: 5 * time.Millisecond}

// normal returns the z-score that is exceeded with probability p.
func normal(p float64) float64 { return math.Sqrt2 * math.Erfinv(1-2*p) }

// quantile returns the delay at the z-score z.
func (l Distribution) quantile(z float64) int64 {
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

const (
	octaves = 32 // the tail is exact to one delay in 2^32
	steps   = 64
)

// normals has the z-score of each entry of a sampler's table.
var normals = sync.OnceValue(func() *[octaves][steps + 1]float64 {
	var z [octaves][steps + 1]float64
	for o := range octaves {
		for i := range steps + 1 {
			z[o][i] = normal(math.Ldexp(float64(steps+i)/(2*steps), -o))
		}
	}
	return &z
})

// Sampler draws from a table of a distribution's quantiles. The table has one octave for each halving of
// the tail's probability, so rare delays are as exact as common ones. Drawing uses only integer
// arithmetic, which gives the same results on every processor.
type Sampler struct {
	at [octaves][steps + 1]int64
}

// samplers is a cache, because building the tables takes 5 % of a short run.
var samplers = struct {
	sync.Mutex
	of map[Distribution]*Sampler
}{of: map[Distribution]*Sampler{}}

// maxSamplers bounds the cache when every world has different latencies.
const maxSamplers = 256

// Sampler returns an immutable sampler, which may be shared.
func (l Distribution) Sampler() *Sampler {
	samplers.Lock()
	defer samplers.Unlock()
	if samplers.of[l] == nil {
		if len(samplers.of) == maxSamplers {
			clear(samplers.of)
		}
		samplers.of[l] = newSampler(l)
	}
	return samplers.of[l]
}

func newSampler(l Distribution) *Sampler {
	s := new(Sampler)
	for o, row := range normals() {
		for i, z := range row {
			s.at[o][i] = l.quantile(z)
		}
	}
	return s
}

// Draw maps 64 random bits to a delay in nanoseconds.
func (s *Sampler) Draw(u uint64) int64 {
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
