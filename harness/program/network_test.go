package program

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

func TestClientLinks(t *testing.T) {
	c, ctx := start(t, Config{Nodes: 2, Seed: 1}), t.Context()

	cut := nemesis.NewClientPartition("p", []int{1}, []int{0, 1})
	c.pass(time.Second)
	require.NoError(t, cut.Apply(ctx, c.World, time.Minute))
	require.NoError(t, c.put(0, "a~node1", "1"), "nodes reach each other")
	c.refutes(cut.ProveInForce, "did not notice")
	require.Error(t, c.put(1, "a", "1"))
	c.proves(cut.ProveInForce, "were stopped there")
	require.NoError(t, cut.Heal(ctx, c.World))
	require.NoError(t, c.put(1, "a", "1"))
	c.proves(cut.ProveHealed, "arrived")

	for evidence, i := range map[string]harness.Impairment{
		"were held up":        {Effect: harness.LinkRate, Share: 1, Rate: 400_000}, // 10 kB in 200 ms
		"receiver's checksum": {Effect: harness.LinkCorrupt, Share: 0.001},         // the first is sent again
	} {
		require.NoError(t, c.put(0, "a", "1"))
		f, began := &nemesis.Link{Links: []harness.Link{{From: harness.Clients, To: 0}}, Impairment: i}, c.Now()
		require.NoError(t, f.Apply(ctx, c.World, time.Minute))
		_ = c.put(0, "a", strings.Repeat("1", 10_000)) // it may run out of time
		require.GreaterOrEqual(t, time.Duration(c.Now()-began), 200*time.Millisecond)
		c.proves(f.ProveInForce, evidence)
		require.NoError(t, f.Heal(ctx, c.World))
	}
}
