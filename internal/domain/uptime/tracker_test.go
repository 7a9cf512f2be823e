package uptime

import (
	"slices"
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

func TestFailingCreatesAreComparedWithOtherCompareAndSets(t *testing.T) {
	tracker := NewTracker(10)
	for i := range 50 {
		swap := history.Op{F: history.CAS, Arg: 1, Outcome: history.OK, Call: int64(2 * i)}
		create := history.Op{F: history.CAS, Arg: history.Nil, Outcome: history.Info, Key: 1, Call: int64(2*i + 1)}
		tracker.Note(2*i, &swap, nil, false)
		tracker.Note(2*i+1, &create, nil, false)
	}

	creates := tracker.Open[0]
	require.Equal(t, Service{Node: AnyNode, Key: AbsentKeys, F: history.CAS}, creates.Service)
	require.Less(t, tracker.Chance(creates), 1e-12)
}

func TestOutageSinceHealingNeedsToSpanOnlyTheEndOfTheLimit(t *testing.T) {
	for _, c := range []struct {
		outcome     history.Outcome // of the first call after healing
		first, last int64
		reaches     bool
	}{
		{history.Info, 160, 210, true},
		{history.Info, 160, 190, false},
		{history.Info, 205, 210, false},
		{history.OK, 160, 210, false},
	} {
		tracker := NewTracker(100)
		tracker.Reset(100)
		tracker.Note(0, &history.Op{F: history.Write, Outcome: c.outcome, Call: c.first}, nil, false)
		tracker.Note(1, &history.Op{F: history.Write, Outcome: history.Info, Call: c.last}, nil, false)

		i := slices.IndexFunc(tracker.Open, func(o *Outage) bool { return o.Key == AnyKey })
		require.Equal(t, c.reaches, tracker.ReachesLimit(tracker.Open[i]), "%+v", c)
	}
}
