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
	var l episodeList
	skew, cut := l.add(Episode{Traits: SkewsClock}, 0), l.add(Episode{Fault: clientCut{}}, 0)
	skew.started = 10
	require.False(t, l.wasIdle(skew, ErrIdle), "before the partition")
	cut.due.Store(20)
	require.True(t, l.wasIdle(skew, ErrIdle))
	require.False(t, l.wasIdle(skew, errors.New("wrong offset")))
	skew.started = 30
	require.False(t, l.wasIdle(skew, ErrIdle), "after the partition")
}
