package program

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/latency"
)

func TestLongSyncsAreSpikes(t *testing.T) {
	const writes = 40
	least := latency.DefaultSync.Median

	c := start(t, Config{Nodes: 1, Seed: 1})
	stop := c.WatchSpikes(least)

	var calls []harness.LatencySpike
	for i := range writes {
		began := c.Now()
		require.NoError(t, c.put(0, "synced", strconv.Itoa(i)))
		calls = append(calls, harness.LatencySpike{From: began, To: c.Now()})
	}

	spikes := stop()
	require.NotEmpty(t, spikes)
	require.Less(t, len(spikes), writes, "half of the syncs are shorter than the median")
	for _, spike := range spikes {
		require.GreaterOrEqual(t, time.Duration(spike.To-spike.From), least)

		waited := func(call harness.LatencySpike) bool { return call.From <= spike.From && spike.To <= call.To }
		require.True(t, slices.ContainsFunc(calls, waited), "no write waited for %v", spike)
	}
}
