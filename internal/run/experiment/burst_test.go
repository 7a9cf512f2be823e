package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestBurstsSurroundFaults(t *testing.T) {
	s := spec("abd", "link:hold:50ms:n0-n1@2s-4s", 1)
	s.SetDuration(16 * time.Second)
	s.Rate, s.Burst, s.Clients = 20, 50, 30
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict, "%+v", out.Results)

	h := out.Run.History
	require.Len(t, h.Faults, 1)
	calls := func(at int64, from, to time.Duration) (n int) {
		for _, op := range h.Ops {
			if op.Call >= at+int64(from) && op.Call < at+int64(to) {
				n++
			}
		}
		return n
	}
	const ms = time.Millisecond
	f := h.Faults[0]
	require.InDelta(t, 50, calls(f.Start, -50*ms, 0), 25, "before the fault")
	require.InDelta(t, 150, calls(f.Start, 0, 150*ms), 50, "after its start")
	require.InDelta(t, 30, calls(f.Start, 200*ms, 1700*ms), 20, "between the bursts")
	require.InDelta(t, 200, calls(f.End, 0, 400*ms), 60, "after its end")

	s.Rate = 0
	require.ErrorContains(t, s.Validate(), "set --rate")
}

func TestRunsWithALowRateAndBurstsAreDecided(t *testing.T) {
	decided := 0
	for seed := range uint64(20) {
		s := spec("abd", "kill:one@3s", seed)
		s.SetDuration(16 * time.Second)
		s.Rate, s.Burst, s.Clients, s.Nodes, s.Keys, s.Reads = 2, 200, 12, 5, 2, 0.9
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		require.NotContains(t, out.Result(checkers.Tested).Reason, "no operation was in flight")
		if out.Result(checkers.Tested).Verdict == checkers.Held {
			require.Equal(t, checkers.Held, out.Result(checkers.Recovers).Verdict, "seed %d", seed)
			decided++
		}
	}
	require.Greater(t, decided, 10)
}
