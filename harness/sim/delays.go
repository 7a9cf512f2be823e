package sim

import (
	"math"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/latency"
)

// Delays returns n evenly spaced quantiles, in nanoseconds, of each configured delay: between nodes
// (taking each link in turn), between a client and a node, and of syncs. It draws no random
// numbers, so it does not change the run. A single node has no links.
func (w *World) Delays(n int) (link, client, sync []int64) {
	var pairs []*latency.Sampler
	for from := range w.cfg.Nodes {
		for to := range w.cfg.Nodes {
			if from != to {
				pairs = append(pairs, w.links[w.linkIndex(from, to)].delay)
			}
		}
	}
	for i := range n {
		u := uint64((float64(i) + 0.5) / float64(n) * math.MaxUint64)
		if len(pairs) > 0 {
			link = append(link, pairs[i%len(pairs)].Draw(u))
		}
		client = append(client, w.clientDelay.Draw(u))
		sync = append(sync, w.syncDelay.Draw(u))
	}
	return link, client, sync
}

// WatchSpikes implements [harness.SpikeWatcher].
func (w *World) WatchSpikes(least time.Duration) (stop func() []harness.LatencySpike) {
	return w.spikes.Watch(least)
}

// drawDelay returns the duration of a sync or a message that begins now.
func (w *World) drawDelay(of *latency.Sampler, random uint64) int64 {
	return w.spikes.Note(w.Now(), of.Draw(random))
}
