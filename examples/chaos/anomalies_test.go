//go:build chaos

package chaos

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
)

// These scripts show the textbook anomalies, in the simulator and then in containers. Each passes only if the checkers
// find its anomaly in the recorded history.

// With N/R/W = 3/1/1, a read quorum need not contain the replica that acknowledged a write.
func TestStaleRead(t *testing.T) {
	t.Parallel()
	assay.Script(t, store, func(c *assay.Cluster) {
		c.Isolate(2)
		require.NoError(t, c.Node(0).Put("k", "new"))
		value, err := c.Node(2).Get("k")
		require.NoError(t, err)
		require.Empty(t, value)
	}, assay.In("one-one"), assay.Breaks("no-stale-read"))
}

// Last-writer-wins acknowledges a write from a node whose clock is behind, and discards it.
func TestClockSkewLosesAWrite(t *testing.T) {
	t.Parallel()
	assay.Script(t, store, func(c *assay.Cluster) {
		require.NoError(t, c.Node(0).Put("k", "old"))
		c.SkewClock(1, -time.Hour)
		require.NoError(t, c.Node(1).Put("k", "new"))
		require.Equal(t, "old", get(t, c.Node(1), "k"))
	}, assay.In("majority-lww"), assay.Breaks("no-lost-write"))
}

// With N/R/W = 3/1/3 the quorums overlap, but a write that has reached only one replica is visible only there.
func TestNewThenOld(t *testing.T) {
	t.Parallel()
	assay.Script(t, store, func(c *assay.Cluster) {
		require.NoError(t, c.Node(0).Put("k", "old"))
		c.Isolate(0)
		require.Error(t, c.Node(0).Put("k", "new"))
		require.Equal(t, "new", get(t, c.Node(0), "k"))
		require.Equal(t, "old", get(t, c.Node(1), "k"))
	}, assay.In("read-one-write-all"), assay.Breaks("linearizable"))
}

// With sloppy quorums of 3/2/2 on five nodes, each side of a partition finds two nodes, so the quorums are disjoint.
func TestSloppyQuorumMissesAWrite(t *testing.T) {
	t.Parallel()
	assay.Script(t, store, func(c *assay.Cluster) {
		c.Isolate(0, 1)
		require.NoError(t, c.Node(0).Put("k", "new"))
		require.Empty(t, get(t, c.Node(4), "k"))
	}, assay.In("sloppy-majority"), assay.Breaks("no-stale-read"))
}

// ABD has none of these anomalies.
func TestMajorityKeepsAWrite(t *testing.T) {
	t.Parallel()
	assay.Script(t, store, func(c *assay.Cluster) {
		require.NoError(t, c.Node(0).Put("k", "old"))
		heal := c.Isolate(2)
		c.SkewClock(1, -time.Hour)
		require.NoError(t, c.Node(1).Put("k", "new"))
		c.Crash(0)
		heal()
		require.Eventually(t, func() bool {
			value, _ := c.Node(2).Get("k")
			return value == "new"
		}, time.Minute, 100*time.Millisecond)
	}, assay.In("abd"))
}

func get(t *testing.T, node assay.Node, key string) string {
	t.Helper()
	value, err := node.Get(key)
	require.NoError(t, err)
	return value
}
