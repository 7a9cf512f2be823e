package replica

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func valuesOf(rec Record) (values []string) {
	for _, v := range rec.siblings().Values {
		values = append(values, string(v.Value))
	}
	return values
}

// A later dot's range covers a dot whose write was lost, so the context cannot show that a repeated
// put is already in the record.
func TestRepeatedPutAfterItsWriteFailed(t *testing.T) {
	for name, survived := range map[string]int{"the write was lost": 0, "the write reached the disk": 1} {
		t.Run(name, func(t *testing.T) {
			c, err := newCluster(causal(3))
			require.NoError(t, err)
			m := c.nodes[0]
			put := func(id uint64, value string) {
				rec := Record{Value: []byte(value), Siblings: new(Siblings)}
				m.core.Receive(c.now(m), 1, &Message{Type: MsgMint, ID: id, Boot: 1, Round: roundMint, Key: "k", Record: rec})
				c.carry(m)
			}
			put(1, "a")
			c.sync(m)
			put(2, "b")
			c.fail(m, survived)
			c.reopen(m)
			put(3, "c")
			c.network = nil
			put(2, "b")
			c.sync(m)
			answer, values := MsgRefuse, []string{"a", "c"}
			if survived > 0 {
				answer, values = MsgMinted, []string{"a", "b", "c"}
			}
			answered := func(p packet) bool { return p.m.ID == 2 && p.m.Type == answer }
			require.True(t, slices.ContainsFunc(c.network, answered))
			require.ElementsMatch(t, values, valuesOf(m.disk["k"]))
		})
	}
}

// A replica can make a dot after its coordinator has stopped waiting for it.
func TestLateDotReachesAllReplicas(t *testing.T) {
	cfg := causal(3)
	cfg.AntiEntropy = 0
	c, err := newCluster(cfg)
	require.NoError(t, err)
	c.settle()
	m, rec := c.nodes[0], Record{Value: []byte("late"), Siblings: new(Siblings)}
	ask := Message{Type: MsgMint, ID: 9, Boot: c.nodes[1].core.boot, Round: roundMint, Key: "k", Record: rec}
	m.core.Receive(c.now(m), 1, &ask)
	c.carry(m)
	c.settle()
	for _, n := range c.nodes {
		require.Equal(t, []string{"late"}, valuesOf(n.disk["k"]), "node %d", n.id)
	}
}

// replacing returns a cluster that holds the key "k", and the joint view in which a spare node replaces
// node 2. No node knows that view yet.
func replacing(t *testing.T, cfg Config) (*cluster, *View) {
	c, err := newCluster(gossiping(cfg))
	require.NoError(t, err)
	spare, err := c.spare()
	require.NoError(t, err)
	c.request(c.nodes[0], Put, "k", "a")
	c.advance(time.Millisecond)
	c.settle()
	core := c.nodes[0].core
	joint, err := core.membership.view.after(&Change{Add: []Member{{ID: spare.id}}, Remove: []NodeID{2}}, &core.cfg)
	require.NoError(t, err)
	return c, &joint
}

// enter puts a view in force at one node.
func (c *cluster) enter(m *machine, v *View) {
	m.core.learn(v)
	c.carry(m)
	c.sync(m)
}

// A request that a new view restarts may write at once, so the Merkle trees must be those of that view.
func TestRestartedRequestWritesInTheNewView(t *testing.T) {
	cfg := abd(3)
	cfg.Stamps, cfg.AntiEntropy, cfg.Nodes = WallClock, time.Second, 4
	for _, key := range []string{"a", "b", "c", "d", "e", "f"} { // the spare gets only some keys
		c, joint := replacing(t, cfg)
		m := c.nodes[0]
		m.broken = errTest
		c.request(m, Put, key, "b")
		m.broken = nil
		c.enter(m, joint)
		require.Equal(t, m.core.placement.Holds(m.id, key), string(m.view[key].Value) == "b", key)
	}
}

// If a dot left its node before it was durable there, the node's next dot could cover it, and delete its
// value everywhere.
func TestOnlyDurableDotsAreMoved(t *testing.T) {
	for name, fails := range map[string]bool{"the sync is slow": false, "the sync fails": true} {
		t.Run(name, func(t *testing.T) {
			c, joint := replacing(t, causal(3))
			for _, m := range c.nodes {
				c.enter(m, joint)
			}
			m := c.nodes[0]
			c.request(m, Put, "k", "b")
			for range 3 {
				c.advance(c.cfg.Retry)
				for len(c.network) > 0 {
					p := c.network[0]
					require.False(t, p.m.Type == MsgStore && slices.Contains(valuesOf(p.m.Record), "b"), c.packetText(p))
					if p.m.Type == MsgMint { // no other replica gets the value
						c.network = c.network[1:]
						continue
					}
					c.deliver(0)
				}
				if fails {
					c.fail(m, 0)
				}
			}
			for range 50 {
				c.settle()
				c.advance(c.cfg.Gossip)
			}
			require.Equal(t, joint.Epoch, m.core.row(m.id).Moved, "the move did not end")
		})
	}
}

// The collector starts again when the storage is reopened. The end of a burial from before must not count
// for a newer tombstone, which would then be collected although some replicas lack it.
func TestBurialDoesNotOutliveItsCollector(t *testing.T) {
	cfg := gossiping(abd(3))
	cfg.Stamps, cfg.Collect, cfg.Timeout = WallClock, time.Millisecond, time.Second
	c, err := newCluster(cfg)
	require.NoError(t, err)
	m := c.nodes[c.nodes[0].core.collectorOf("k")]
	startBurial := func() (sent []packet) {
		c.request(m, Delete, "k", "")
		c.sync(m)
		c.advance(5 * time.Millisecond)
		require.Len(t, m.core.collect.flights, 1)
		sent, c.network = c.network, nil
		return sent
	}
	first := startBurial()
	c.reopen(m)
	startBurial()
	c.network = first
	c.settle()
	require.False(t, m.core.collect.batch[0].done)
}
