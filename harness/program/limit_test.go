package program

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/nemesis"
)

func (c cluster) shortOf(l harness.Limit) *nemesis.Shortage {
	f := &nemesis.Shortage{Targets: []int{0}, Limit: l}
	require.NoError(c.t, f.Apply(c.t.Context(), c.World, 10*time.Second))
	return f
}

func TestLimits(t *testing.T) {
	for _, x := range []struct {
		ample, tight harness.Limit
		met, healed  string
	}{
		{harness.Limit{Of: harness.Descriptors, Spare: 9}, harness.Limit{Of: harness.Descriptors}, "failed with EMFILE", "as before"},
		{harness.Limit{Of: harness.Memory, Bytes: 1 << 30}, harness.Limit{Of: harness.Memory, Share: 0.5}, harness.OOMKilled, "started again"},
	} {
		c := start(t, Config{Nodes: 1, Seed: 1})
		f := c.shortOf(x.ample)
		require.NoError(t, c.useDisk())
		c.refutes(f.ProveApplied, "no node noticed")

		f = c.shortOf(x.tight)
		c.proves(f.ProveApplied, x.met)
		c.refutes(f.ProveHealed, "still has")
		require.Error(t, c.useDisk())
		c.pass(12 * time.Second)
		c.refutes(f.ProveInForce, "no limit")
		c.proves(f.ProveHealed, x.healed)
		require.NoError(t, c.useDisk(), "the lease is over")
	}
}

// To give up without descriptors is no crash. A bug is one, and so is an end under a limit that
// was not met.
func TestLimitEndsAProcess(t *testing.T) {
	for _, x := range []struct {
		key     string
		spare   int
		excused bool
	}{{"exit", 1, true}, {"bug", 1, false}, {"exit", 9, false}} {
		c := start(t, Config{Nodes: 1, Seed: 1})
		c.shortOf(harness.Limit{Of: harness.Descriptors, Spare: x.spare})
		c.pass(time.Second)
		require.Error(t, c.put(0, x.key, "1"))
		c.pass(11 * time.Second)
		crashes, err := c.Crashes(t.Context())
		require.NoError(t, err)
		require.Len(t, crashes, 1)
		require.Equal(t, x.excused, crashes[0].Excused(), x)
		require.Equal(t, x.excused, c.status(0).Up, x)
	}
}

func TestWhatMachinesLack(t *testing.T) {
	require.ErrorContains(t, Supports(nil, harness.CanLimitCPU), "would have no effect")
	require.ErrorContains(t, honours(docker.Container{Devices: []string{"/dev/fuse"}}), "no mounts or devices")
}
