package uptime

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestKeyMayRefuseFurtherSiblings(t *testing.T) {
	for reader, outage := range map[int32]bool{0: true, 1: false} {
		tracker := NewTracker(100)
		for i, op := range []history.Op{
			{F: history.Write, Outcome: history.OK},
			{F: history.ReadAll, Outcome: history.OK, Process: reader},
			{F: history.Write, Outcome: history.Fail},
		} {
			op.Call = int64(i)
			tracker.Note(i, &op, nil, false)
		}

		require.Equal(t, outage, tracker.Failing(Service{F: history.Write, Key: AnyKey}), "read by process %d", reader)
		require.False(t, tracker.Failing(Service{F: history.Write}))
	}
}

func TestRejectedCompareAndSetIsNoOutageOfItsKey(t *testing.T) {
	for outcome, outage := range map[history.Outcome]bool{history.Info: true, history.Fail: false} {
		tracker := NewTracker(100)
		tracker.Note(0, &history.Op{F: history.CAS, Outcome: history.OK}, nil, false)
		tracker.Note(1, &history.Op{F: history.CAS, Outcome: outcome, Out: history.Nil, Call: 1}, nil, false)

		require.Equal(t, outage, tracker.Failing(Service{F: history.CAS}), outcome)
	}
}
