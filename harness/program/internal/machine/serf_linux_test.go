//go:build chaos

package machine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/build"
)

// Serf needs several of the known fixes, and finds its address and its peers by itself.
func TestSerfGossips(t *testing.T) {
	x := load(t, build.Program{Package: "github.com/hashicorp/serf/cmd/serf@v0.10.2"})
	run := func() *Trail {
		c, clock := newCluster(t, 3, 1)
		for i := range 3 {
			require.NoError(t, c.Machine(i).Start(x, Program{Args: []string{"serf", "agent", "-join=node0"}}))
			clock.run(time.Duration(i+1) * time.Second)
		}
		clock.run(20 * time.Second)
		require.Contains(t, string(c.Machine(1).Log()), "EventMemberJoin: node2 10.0.0.3")
		require.NotRegexp(t, "WARN|ERR|Failed", string(c.Machine(1).Log()))
		c.Machine(2).LosePower()
		clock.run(40 * time.Second)
		require.Contains(t, string(c.Machine(1).Log()), "EventMemberFailed: node2")
		return c.Trail()
	}
	_, parted := run().Parted(run())
	require.False(t, parted, "the same seed")
}
