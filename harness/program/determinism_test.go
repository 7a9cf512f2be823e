package program

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

var seeds = flag.Uint64("seeds", 3, "how many seeds TestSameSeedSameCalls runs twice")

// chaos is a run of two nodes under faults and load that the seed draws.
func chaos(t *testing.T, cfg Config) *World {
	cfg.Nodes = 2
	c := start(t, cfg)
	draw := rand.New(rand.NewPCG(cfg.Seed, 0))
	_ = c.Await(t.Context(), func(ctx context.Context) error {
		for i := range 10 {
			node, lease := draw.IntN(2), time.Duration(1+draw.IntN(500))*time.Millisecond
			switch draw.IntN(6) {
			case 0:
				_ = c.Kill(ctx, node, lease)
			case 1:
				_ = c.Cut(ctx, "cut", []harness.Link{{From: node, To: 1 - node}}, lease)
			case 2:
				_ = c.Pause(ctx, node, lease) // it may be down
			case 3:
				_ = c.SetClock(ctx, node, harness.Clock{Offset: lease, Drift: 0.1}, lease)
			case 4:
				_ = c.LosePower(ctx, []int{node}, harness.LoseAny, lease)
			case 5:
				_ = c.SetDisk(ctx, node, harness.Disk{Delay: lease, Rot: lease}, lease)
			}
			_ = c.All(ctx, 4, func(_ context.Context, j int) error {
				return c.put(j%2, []string{"a", "b@node0", "synced", "synced@node1"}[draw.IntN(4)], fmt.Sprint(i, j))
			})
		}
		return nil
	})
	require.NoError(t, c.Close(t.Context()))
	return c.World
}

// The same seed gives the same calls of the host, with the same arguments, answers and
// times, and another seed gives others.
func TestSameSeedSameCalls(t *testing.T) {
	seen := map[uint64]uint64{}
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			once, again := chaos(t, Config{Seed: seed}), chaos(t, Config{Seed: seed})
			if call, parted := once.Parted(again); parted {
				record := &Record{From: call, To: call + 1}
				chaos(t, Config{Seed: seed, Record: record})
				t.Fatalf("two runs differ in host call %d, which is in a third one %s", call, record.Calls)
			}
			require.NotContains(t, seen, once.Hash(), "another seed gives the same run")
			seen[once.Hash()] = seed
		})
	}
}
