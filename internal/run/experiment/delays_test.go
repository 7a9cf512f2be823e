package experiment

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/sut"
)

func TestFasterDividesEveryDelayButTheTail(t *testing.T) {
	const us = time.Microsecond
	s := Default(sut.Subject(), Sim)
	s.Setting, s.Faster = "abd", 5
	delays := func() []sim.Latency {
		c := s.simConfig()
		return []sim.Latency{c.Net.Latency, c.Net.Client, c.Disk.Sync}
	}
	want := []sim.Latency{{Min: 10 * us, Median: 100 * us, P99: 1000 * us}, {Min: 10 * us, Median: 40 * us, P99: 200 * us}, {Min: 20 * us, Median: 100 * us, P99: 1000 * us}}
	require.Equal(t, want, delays())
	s.TailDelay, want[0].P99 = 50*time.Millisecond, 50*time.Millisecond
	require.Equal(t, want, delays())
	s.TailDelay, s.PlainDelays = 0, true
	require.Equal(t, []sim.Latency{{Median: 100 * us}, {Median: 40 * us}, {Median: 100 * us}}, delays())

	s.World, s.PlainDelays = Program, false
	require.ErrorContains(t, s.Validate(), "--faster")
	s.World, s.Faster, s.TailDelay, s.Preempt = Sim, 0, 0, true
	require.ErrorContains(t, s.Validate(), "--preempt works only with --world program")
}
