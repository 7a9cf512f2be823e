package harness

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

type clientCut struct{ Fault }

func (clientCut) Partition() *history.Partition {
	return &history.Partition{Links: []Link{{From: Clients, To: 0}}}
}

func TestUnreadClockIsIdleOnlyBesideAFaultOnClients(t *testing.T) {
	plan := []Episode{{Traits: SkewsClock}, {Fault: clientCut{}}}
	var f faults
	f.prepare(len(plan))
	require.False(t, f.wasIdle(plan, 0, 10, ErrIdle), "before the partition")
	f.episodes[1].due.Store(20)
	require.True(t, f.wasIdle(plan, 0, 10, ErrIdle))
	require.False(t, f.wasIdle(plan, 0, 10, errors.New("wrong offset")))
	require.False(t, f.wasIdle(plan, 0, 30, ErrIdle), "after the partition")
}
