package program

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random/randomtest"
)

func TestForkKeepsEarlierHostCalls(t *testing.T) {
	var at int64
	run := func(seeds ...uint64) (*World, []string) {
		record := &Record{To: math.MaxInt}
		c := start(t, Config{Nodes: 2, Seed: 1, Record: record})
		at = c.Now() + int64(20*time.Millisecond)
		for _, seed := range seeds {
			c.Fork(at, seed)
		}
		for i := range 10 {
			require.NoError(t, c.put(i%2, "a@node1", fmt.Sprint(i)))
		}
		return c.World, record.Calls
	}
	plain, calls := run()
	forked, _ := run(2)
	call, parted := plain.Parted(forked)
	require.True(t, parted)
	for _, later := range calls[call+1:] { // Parted may name the call before
		when, err := time.ParseDuration(strings.Fields(later)[1])
		require.NoError(t, err)
		require.GreaterOrEqual(t, int64(when), at, later)
	}
	again, _ := run(2)
	require.Equal(t, forked.Hash(), again.Hash())
	other, _ := run(3)
	require.NotEqual(t, forked.Hash(), other.Hash())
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
