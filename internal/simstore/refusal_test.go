package simstore

import (
	"bytes"
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
)

// A node that cannot read who belongs to the cluster refuses to start: it could serve
// keys that are others' by now. That is a state of the system, and no end of the run.
func TestNodeThatRefusesToStart(t *testing.T) {
	p := profile(t, "abd", 3)
	p.Gossip = 50 * time.Millisecond
	session(t, p, sim.Config{Seed: 1, Spares: 1}, func(ctx context.Context, w *sim.World, clients []harness.Client) {
		s := w.System().(*System)
		require.NoError(t, clients[0].Invoke(ctx, "k", write(1)))
		require.NoError(t, s.Reconfigure(ctx, w, 0, harness.Change{Add: []int{3}}))
		require.NoError(t, w.Sleep(ctx, 6*time.Second)) // by now everything is durable
		require.NoError(t, w.Kill(ctx, 1, time.Minute))
		spoilView(t, s, w.Disk(1))
		for range 2 {
			require.ErrorContains(t, w.Start(ctx, 1), "node 1 refused to start: setting abd: replica: the cluster membership cannot be read")
		}
		require.NoError(t, clients[0].Invoke(ctx, "k", write(2)))

		crashes, err := w.Crashes(ctx)
		require.NoError(t, err)
		require.Len(t, crashes, 2)
		require.Equal(t, 1, crashes[0].Node)
	})
}

// spoilView changes a bit of the record of who belongs to the cluster.
func spoilView(t *testing.T, s *System, d *sim.Disk) {
	data := slices.Clone(d.Read(logFile))
	for _, x := range s.AtRest(d) {
		if bytes.Contains(data[x.From:x.To], []byte("view")) {
			data[x.To-1] ^= 1
			d.Truncate(logFile, 0)
			d.Append(logFile, data)
			return
		}
	}
	t.Fatal("there is no such record")
}
