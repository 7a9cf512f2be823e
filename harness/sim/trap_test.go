package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
)

// heralds is a system whose node 0 syncs and tells all others every 10 ms.
type heralds struct{ harness.System }

type herald struct{ sim.Host }

func (heralds) Boot(h sim.Host) (sim.Node, error) {
	if h.ID() == 0 {
		h.WakeAt(h.Now() + time.Millisecond)
	}
	return herald{h}, nil
}

func (h herald) Wake() {
	h.Disk().Sync(0)
	for to := 1; to < h.Nodes(); to++ {
		h.Send(to, "news")
	}
	h.WakeAt(h.Now() + 10*time.Millisecond)
}

func (h herald) Receive(int, any)  { h.Mark("heard") }
func (herald) Request(uint64, any) {}
func (herald) Synced(uint64)       {}

func killHerald(t *testing.T, seed uint64, node int, at harness.Moment) (w *sim.World, caught int) {
	w, err := sim.New(sim.Config{System: heralds{}, Nodes: 5, Seed: seed, Reach: true})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, w.Close(t.Context())) })
	caught, err = w.KillAt(t.Context(), []int{node}, at, time.Second, time.Minute)
	require.NoError(t, err)
	require.Nil(t, w.Node(node))
	return w, caught
}

func TestKillAtCutsABroadcastAnywhere(t *testing.T) {
	out := map[uint64]bool{}
	for seed := range uint64(40) {
		w, caught := killHerald(t, seed, 0, harness.WhileSending)
		require.Zero(t, caught)
		out[w.Stats().Sent%4] = true
	}
	require.Equal(t, map[uint64]bool{1: true, 2: true, 3: true}, out)
}

func TestKillAtSaysWhetherItMetItsMoment(t *testing.T) {
	w, caught := killHerald(t, 1, 0, harness.WhileSyncing)
	require.Zero(t, caught)
	require.Contains(t, w.Reached(), "mark:ended-while-syncing")

	w, caught = killHerald(t, 1, 1, harness.WhileSyncing)
	require.Equal(t, -1, caught)
	require.Equal(t, []string{"mark:heard", "order:boot>boot>string", "order:boot>string>string", "order:string>string>string"}, w.Reached())
}
