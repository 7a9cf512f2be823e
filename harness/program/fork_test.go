package program

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random/randomtest"
)

func TestForkKeepsEarlierHostCalls(t *testing.T) {
	// run returns the hashes of the host calls at the time of the fork and at the end.
	run := func(seeds ...uint64) (before, after uint64) {
		c := start(t, Config{Nodes: 2, Seed: 1})
		at, ready := c.Now()+int64(20*time.Millisecond), c.Hash()
		for _, seed := range seeds {
			c.Fork(at, seed)
		}
		c.loop.At(at, func() { before = c.Hash() })
		for i := range 10 {
			require.NoError(t, c.put(i%2, "a@node1", fmt.Sprint(i)))
		}
		require.NotContains(t, []uint64{0, ready, c.Hash()}, before, "there are calls on both sides of the fork")
		return before, c.Hash()
	}
	before, after := run()
	ends := []uint64{after}
	for _, seed := range []uint64{2, 3} {
		forkedBefore, forkedAfter := run(seed)
		require.Equal(t, before, forkedBefore)
		require.NotContains(t, ends, forkedAfter)
		ends = append(ends, forkedAfter)
	}
	_, again := run(2)
	require.Equal(t, ends[1], again)
}

func TestForkReachesEveryStream(t *testing.T) {
	streams := func(seed uint64) map[string]string {
		c := start(t, Config{Nodes: 2, Seed: seed})
		require.NoError(t, c.SetLink(t.Context(), harness.Link{From: 0, To: 1}, harness.Impairment{Effect: harness.LinkLoss, Share: 0.5}, time.Hour))
		c.Fork(int64(time.Minute), 7)
		c.pass(time.Minute - time.Duration(c.Now()) + 1)
		return randomtest.Streams(c.World)
	}
	a := streams(1)
	require.Greater(t, len(a), 30)
	require.Equal(t, a, streams(2))
}
