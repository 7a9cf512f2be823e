package program

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// A fault lasts as long as its latest lease, and no longer.
func TestLeases(t *testing.T) {
	c, ctx := start(t, Config{Nodes: 2, Seed: 1}), t.Context()
	links := []harness.Link{{From: 0, To: 1}}
	down := func() bool { return !c.status(0).Up }
	for _, x := range []struct {
		name    string
		apply   func(lease time.Duration) error
		inForce func() bool
	}{
		{"kill", func(d time.Duration) error { return c.Kill(ctx, 0, d) }, down},
		{"power", func(d time.Duration) error { return c.LosePower(ctx, []int{0}, harness.LoseAny, d) }, down},
		{"stop", func(d time.Duration) error {
			require.NoError(t, c.Start(ctx, 0))
			_, err := c.Terminate(ctx, 0, time.Second, d)
			return err
		}, down},
		{"pause", func(d time.Duration) error { return c.Pause(ctx, 0, d) }, func() bool { return c.status(0).Paused }},
		{"clock", func(d time.Duration) error { return c.SetClock(ctx, 0, harness.Clock{Offset: time.Hour}, d) },
			func() bool { return c.nodes[0].ClockOffset() != 0 }},
		{"disk", func(d time.Duration) error { return failing(harness.DiskSync).Apply(ctx, c.World, d) }, c.nodes[0].DiskFails},
		{"cut", func(d time.Duration) error { return c.Cut(ctx, "cut", links, d) }, func() bool { return c.put(0, "a~node1", "1") != nil }},
		{"link", func(d time.Duration) error {
			return c.SetLink(ctx, links[0], harness.Impairment{Effect: harness.LinkLoss, Share: 0.5}, d)
		}, func() bool { return c.cluster.Carried(0, 1).Effect != "" }},
	} {
		require.NoError(t, x.apply(5*time.Second), x.name)
		require.NoError(t, x.apply(20*time.Second), x.name)
		c.pass(19 * time.Second)
		require.True(t, x.inForce(), x.name)
		c.pass(2 * time.Second)
		require.False(t, x.inForce(), x.name)
	}
}

// A signal that an earlier process has got proves nothing of a later one.
func TestStopIsProvedByItsOwnSignal(t *testing.T) {
	c, f := start(t, Config{Nodes: 1, Seed: 1}), &nemesis.Kill{Targets: []int{0}, Grace: time.Second}
	require.NoError(t, f.Apply(t.Context(), c.World, time.Minute))
	c.proves(f.ProveInForce, "n0 got SIGTERM")
	require.NoError(t, f.Heal(t.Context(), c.World))
	require.NoError(t, c.Pause(t.Context(), 0, time.Minute))
	require.NoError(t, f.Apply(t.Context(), c.World, time.Minute))
	c.refutes(f.ProveInForce, "SIGTERM never reached its process")
}

func TestKillWhileStopping(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	require.NoError(t, c.put(0, "linger", "1h"))
	var ended harness.Ending
	require.NoError(t, c.Await(t.Context(), func(ctx context.Context) (err error) {
		c.Go(ctx, func(ctx context.Context) { require.NoError(t, c.Kill(ctx, 0, time.Minute)) })
		ended, err = c.Terminate(ctx, 0, time.Second, time.Minute)
		return err
	}))
	require.Equal(t, "was killed meanwhile", ended.How)
}

// An operation that the clients' program has not answered may still take effect: its process
// has to be retired.
func TestUnansweredIsIndefinite(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	err := c.do(0, func(ctx context.Context, s store) error {
		c.clients.Pause()
		defer c.clients.Resume()
		return s.Put(ctx, "a", "1")
	})
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.False(t, harness.IsDefinite(err))
}
