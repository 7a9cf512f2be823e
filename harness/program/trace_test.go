package program

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/harness/sim"
)

// An operation is followed from its client to the node and on to another one, also where a
// message is lost. What others do meanwhile is not told, and the run is the same with and
// without.
func TestTrace(t *testing.T) {
	op := -1
	run := func(trace *Trace) uint64 {
		c := start(t, Config{Nodes: 2, Seed: 1, Trace: trace})
		require.NoError(t, c.put(0, "other@node1", "1"))
		op = 3
		require.NoError(t, c.put(0, "synced@node1", "1"))
		op = 4
		require.NoError(t, c.Cut(t.Context(), "cut", []harness.Link{{From: 0, To: 1}}, time.Minute))
		require.Error(t, c.put(0, "late@node1", "1"))
		require.NoError(t, c.Kill(t.Context(), 1, time.Minute))
		op = -1
		require.NoError(t, c.World.Close(context.Background()))
		return c.Hash()
	}
	var told []string
	hash := run(&Trace{
		Op: func(int, int64) int { return op },
		Take: func(e sim.Event, ops []int) {
			if op >= 0 { // and not of the start
				told = append(told, fmt.Sprint(e.Kind, " ", e.Node, e.Peer, " ", e.Msg, e.Note, ops))
			}
		},
	})
	require.Equal(t, []string{
		"ask 0 -1 PUT /kv/synced@node1[3]", "request 0 -1 PUT /kv/synced@node1[3]",
		"send 0 1 PUT /kv/synced[3]", "deliver 1 0 PUT /kv/synced[3]",
		"synced 1 -1 <nil>[3]",
		"send 1 0 200[3]", "deliver 0 1 200[3]",
		"reply 0 -1 200[3]", "answer 0 -1 200[3]",
		"ask 0 -1 PUT /kv/late@node1[4]", "request 0 -1 PUT /kv/late@node1[4]",
		"send 0 1 PUT /kv/late[4]", "drop 1 0 PUT /kv/latethe link is cut[4]",
		"crash 1 -1 <nil>[]",
	}, told)
	require.Equal(t, run(nil), hash)
}

// An operation is not lost sight of between the syncs of a commit.
func TestTraceThroughSyncs(t *testing.T) {
	var synced [][]int
	tr := newTracer(&World{}, &Trace{Take: func(_ sim.Event, ops []int) { synced = append(synced, ops) }})
	tr.programs[0].comes([]int{7})
	for sync := range uint64(3) {
		tr.answered[7] = sync == 2 // then nobody waits any more
		tr.Syncing(0, sync, machine.Named{})
		tr.Woken(0)
		tr.Synced(0, 0, sync)
	}
	require.Equal(t, [][]int{{7}, {7}}, synced)
}
