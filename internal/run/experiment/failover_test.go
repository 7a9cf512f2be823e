package experiment

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestSeriesStopsWaitingForAFailover(t *testing.T) {
	l := failoverLog{results: map[failoverAttempt]failoverResults{}}
	kill, pause := failoverAttempt{fault: "kill"}, failoverAttempt{fault: "pause"}
	for range 2 {
		require.Equal(t, time.Minute, l.bound(kill, time.Minute))
		l.record(kill, &harness.Leadership{Polled: true, GaveUp: true})
	}
	require.Zero(t, l.bound(kill, time.Minute))
	require.Equal(t, time.Minute, l.bound(pause, time.Minute))
	l.record(kill, &harness.Leadership{Polled: true, Changes: 1})
	require.Equal(t, time.Minute, l.bound(kill, time.Minute))
}
