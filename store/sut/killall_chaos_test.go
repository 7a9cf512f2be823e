//go:build chaos

package sut

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/nemesis"
)

// All nodes are killed at once under load. What was acknowledged is there when
// they are back.
func TestKillAllInContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	const writers = 12
	ctx := context.Background()
	s, w := startDocker(t, "abd")
	stop, halt := context.WithCancel(ctx)
	var tried, acknowledged [writers]history.Value
	var group sync.WaitGroup
	var total atomic.Int64 // acknowledged writes
	for i := range writers {
		c, err := s.Open(ctx, w, i%3)
		require.NoError(t, err)
		defer c.Close()
		group.Go(func() {
			for stop.Err() == nil {
				tried[i]++
				try, done := context.WithTimeout(stop, opTimeout)
				err := c.Invoke(try, fmt.Sprintf("writer-%d", i), &history.Op{F: history.Write, Arg: tried[i]})
				done()
				if err == nil {
					acknowledged[i] = tried[i]
					total.Add(1)
				}
			}
		})
	}
	require.Eventually(t, func() bool { return total.Load() >= 20*writers }, 2*time.Minute, 5*time.Millisecond, "too few writes to show anything")
	kill := &nemesis.Kill{Targets: []int{0, 1, 2}}
	require.NoError(t, kill.Apply(ctx, w, lease))
	_, err := kill.ProveApplied(ctx, w)
	require.NoError(t, err)
	halt()
	group.Wait()
	require.NoError(t, kill.Heal(ctx, w))
	_, err = kill.ProveHealed(ctx, w)
	require.NoError(t, err)
	for n := range 3 {
		await(t, func() error { return s.Ready(ctx, w.Addr(n)) })
	}
	c, err := s.Open(ctx, w, 0)
	require.NoError(t, err)
	defer c.Close()
	for i := range writers {
		read := history.Op{F: history.Read}
		await(t, func() error { return c.Invoke(ctx, fmt.Sprintf("writer-%d", i), &read) }) // the nodes reconnect first
		require.GreaterOrEqual(t, read.Out, acknowledged[i], "writer %d: an acknowledged write is lost", i)
		require.LessOrEqual(t, read.Out, tried[i])
	}
	t.Logf("%d writes were acknowledged", total.Load())
}
