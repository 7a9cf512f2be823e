package program

import (
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/latency"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

var _ harness.SpikeWatcher = (*World)(nil)

// WatchSpikes implements [harness.SpikeWatcher].
func (w *World) WatchSpikes(least time.Duration) (stop func() []harness.LatencySpike) {
	return w.spikes.Watch(least)
}

// syncDelays returns the durations of syncs. Unlike the delays of the network, they have no upper bound.
func (w *World) syncDelays() machine.Delay {
	sampler := latency.DefaultSync.Sampler()
	return func(random uint64) int64 { return w.spikes.Note(w.loop.Now(), sampler.Draw(random)) }
}
