package realworld

import (
	"context"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

type lostEngine struct{ backend.Runtime }

func (lostEngine) Inspect(context.Context, string) (backend.State, error) {
	return backend.State{}, syscall.ECONNREFUSED
}

type brokenInput struct{ backend.Input }

func (brokenInput) Write([]byte) (int, error) { return 0, syscall.EPIPE }

// A heartbeat may fail before anything else has detected that the engine is gone.
func TestFailedHeartbeatNamesTheLostEngine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _, _ := newLosses()
		cl := &cluster{runtime: lostEngine{}}
		rp := &reaper{
			cluster: cl, losses: l, agents: &agents{cluster: cl, losses: l},
			agent: &channel{stream: &stream{conn: brokenInput{}, pending: map[uint64]chan agent.Response{}}},
		}
		rp.beat()
		require.ErrorContains(t, l.err(), "the container engine does not respond")
	})
}
