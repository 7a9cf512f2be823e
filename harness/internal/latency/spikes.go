package latency

import (
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Spikes collects the long delays that a world has drawn. The zero value collects none.
type Spikes struct {
	least int64
	found []harness.LatencySpike
}

// Watch implements [harness.SpikeWatcher.WatchSpikes].
func (s *Spikes) Watch(least time.Duration) (stop func() []harness.LatencySpike) {
	*s = Spikes{least: int64(least)}
	return func() []harness.LatencySpike {
		found := s.found
		*s = Spikes{}
		return found
	}
}

// Note records a delay that begins now if it is long, and returns it.
func (s *Spikes) Note(now, delay int64) int64 {
	if s.least > 0 && delay >= s.least {
		s.found = append(s.found, harness.LatencySpike{From: now, To: now + delay})
	}
	return delay
}
