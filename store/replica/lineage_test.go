package replica

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// releasedLineage and releasedOwn are how releases 1 to 4 write and search a lineage.
func releasedLineage(base *Record) []Stamp {
	old := base.ballots().Before
	return append([]Stamp{base.Stamp}, old[:min(len(old), 7)]...)
}

func releasedOwn(v version, rec *Record) (found, known bool) {
	for _, s := range append([]Stamp{rec.Stamp}, rec.ballots().Before...) {
		switch {
		case s.Node == v.stamp.Node && s.Boot == v.stamp.Boot && s.Seq == v.stamp.Seq:
			return true, true
		case s.Less(v.stamp), s == v.base:
			return false, true
		}
	}
	return false, false
}

// Neither this code nor a release misjudges a node's latest attempt, whichever of them wrote the chain. Without nodes
// of a release, the outcome is always known.
func TestLineageInMixedClusters(t *testing.T) {
	const nodes = 12
	unknown := 0
	for released := range NodeID(nodes) {
		rng := rand.New(rand.NewPCG(uint64(released), 1))
		var rec Record
		var attempts [nodes]version
		var applied [nodes]bool
		for i := range 500 {
			writer := NodeID(rng.IntN(1 + rng.IntN(nodes))) // some nodes write seldom
			stamp := Stamp{Counter: int64(i + 1), Node: writer, Boot: 1, Seq: uint64(i)}
			attempts[writer], applied[writer] = version{stamp: stamp, base: rec.Stamp}, rng.IntN(3) > 0
			before := lineageAfter("k", &rec, writer)
			require.LessOrEqual(t, len(before), nodes)
			if writer < released {
				before = releasedLineage(&rec)
			}
			if applied[writer] {
				rec = Record{Stamp: stamp, Ballots: &Ballots{Before: before}}
			}
			for node, v := range attempts {
				if v.stamp == (Stamp{}) {
					continue
				}
				own, known := (&proposal{sent: []version{v}}).own(&rec)
				found, knownToRelease := releasedOwn(v, &rec)
				require.Equal(t, known, knownToRelease)
				require.Equal(t, own != nil, found)
				if known {
					require.Equal(t, applied[node], found)
					continue
				}
				require.NotZero(t, released)
				unknown++
			}
		}
	}
	require.NotZero(t, unknown)
}

// A rival completes a batch and replaces it many times before its proposer retries. The batch is not applied again.
func TestOutcomeAfterManyChanges(t *testing.T) {
	for _, truncated := range []bool{false, true} {
		c, err := newCluster(caspaxos(3))
		require.NoError(t, err)
		var replies []Reply
		c.onReply = func(node NodeID, _ Request, p Reply) {
			if node == 0 {
				replies = append(replies, p)
			}
		}
		c.request(c.nodes[0], Put, "k", "first")
		c.request(c.nodes[0], Put, "k", "second")
		for c.nodes[1].view["k"].Absent() {
			to := c.network[0].to
			c.deliver(0)
			c.sync(c.nodes[to])
		}
		c.cut.add(0)
		for range 3 * truncatedLineage {
			c.request(c.nodes[1], Put, "k", "rival")
			c.settle()
			c.advance(c.cfg.Retry / 10)
		}
		require.Empty(t, replies)
		if truncated { // as by a node of an earlier release
			for _, m := range c.nodes[1:] {
				m.view["k"].Ballots.Before = nil
			}
		}
		c.cut = 0
		for range 4 {
			c.advance(c.cfg.Retry)
			c.settle()
		}
		require.Len(t, replies, 2)
		for _, p := range replies {
			require.Equal(t, truncated, p.Err != nil)
		}
		require.False(t, slices.ContainsFunc(replies, func(p Reply) bool { return p.Err != nil && p.Err.Definite }))
		require.Equal(t, "rival", string(c.nodes[1].disk["k"].Value))
	}
}
