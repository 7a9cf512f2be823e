package simstore_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestRunsRecordTheirLongDelays(t *testing.T) {
	s := specOf(t, "--nemesis none --op-timeout 200ms --tail-delay 50ms")
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)

	require.NotEmpty(t, out.Run.Account.Spikes)
	for _, spike := range out.Run.Account.Spikes {
		require.GreaterOrEqual(t, spike.To-spike.From, int64(s.OpTimeout/5))
		require.GreaterOrEqual(t, spike.From, int64(0), "the times are on the history's clock")
	}

	s.PlainDelays = true
	s.TailDelay = 0
	out, err = experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Empty(t, out.Run.Account.Spikes)
}
