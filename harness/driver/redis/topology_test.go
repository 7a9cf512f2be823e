package redis

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// servedBy performs an operation and returns the node that served it.
func servedBy(t *testing.T, c *client, f history.F) int {
	t.Helper()
	op := history.Op{F: f, Arg: 1}
	require.NoError(t, c.Invoke(t.Context(), "k", &op))
	node, _ := op.Server()
	return node
}

func dataNode(t *testing.T, role string) *fake {
	return newFake(t, script{"ROLE": role, "SET": "+OK", "GET": "$-1"})
}

const askPrimary = "SENTINEL get-master-addr-by-name mymaster"

func TestClientsFollowTheirOwnSentinel(t *testing.T) {
	old, promoted := dataNode(t, asPrimary(0)), dataNode(t, asPrimary(0))
	behind, current := newFake(t, script{askPrimary: bulks("n0", "6379")}), newFake(t, script{askPrimary: bulks("10.0.0.2", "6379")})
	d, cluster := Driver{Topology: sentinel}, clusterOf(2, old, promoted, behind, current)
	first, second := open(t, d, cluster, 0), open(t, d, cluster, 1)
	assert.Equal(t, 0, servedBy(t, first, history.Write))
	assert.Equal(t, 1, servedBy(t, second, history.Write))

	behind.set(askPrimary, bulks("n1", "6379"))
	assert.Equal(t, 0, servedBy(t, first, history.Write), "a client stays with a primary that does not fail")

	old.set("SET", "-READONLY")
	promoted.commands()
	assert.Equal(t, "fail", outcome(first.Put(t.Context(), "k", "2")))
	assert.Empty(t, promoted.commands(), "a rejected change is not sent elsewhere")
	assert.Equal(t, 1, servedBy(t, first, history.Write))
}

func TestNoReadFromADemotedPrimary(t *testing.T) {
	ctx := harness.WithDataType(t.Context(), harness.TypeList)
	for name, read := range map[string]func(*client) error{
		"get": func(c *client) error { return c.Invoke(ctx, "k", &history.Op{F: history.Read}) },
		"cas": func(c *client) error { return c.Invoke(ctx, "k", &history.Op{F: history.CAS, Arg: 1}) },
		"txn": func(c *client) error { return c.Transact(ctx, []harness.Mop{{F: history.Read}}) },
		"list": func(c *client) error {
			_, err := c.InvokeAll(ctx, "k", &history.Op{F: history.ReadAll})
			return err
		},
	} {
		old := newFake(t, script{
			"ROLE": asPrimary(1), "GET": "$-1", "EVAL": "$-1", "LRANGE": "*0", "MULTI": "+OK", "EXEC": array("$-1"),
		})
		cluster := clusterOf(2, old, dataNode(t, asPrimary(1)))
		following := open(t, Driver{Topology: replicas}, cluster, 0)
		fixed := open(t, Driver{Reads: readPrimary}, cluster, 0)
		old.set("ROLE", asReplicaOf("n1", "connected"))
		for _, err := range []error{read(following), read(fixed)} {
			assert.ErrorContains(t, err, "n0 is a replica of n1", name)
			assert.Equal(t, "fail", outcome(err), name)
		}
		assert.Equal(t, 1, servedBy(t, following, history.Read), name)
	}
}

func TestUnhelpfulSentinelIsSkipped(t *testing.T) {
	for _, reply := range []string{hangUp, "*-1", bulks("elsewhere", "6379"), bulks("n0", "6379")} {
		cluster := clusterOf(2, dataNode(t, asReplicaOf("n1", "connected")), dataNode(t, asPrimary(1)),
			newFake(t, script{askPrimary: reply}), newFake(t, script{askPrimary: bulks("n1", "6379")}))
		assert.Equal(t, 1, servedBy(t, open(t, Driver{Topology: sentinel}, cluster, 0), history.Write), reply)
	}
}

func TestReadsFromTheOwnNode(t *testing.T) {
	primary := dataNode(t, asPrimary(1))
	cluster := clusterOf(2, primary, dataNode(t, asReplicaOf("10.0.0.1", "connected")))
	assert.Equal(t, 0, servedBy(t, open(t, Driver{Topology: replicas}, cluster, 1), history.Read))

	d := Driver{Topology: replicas, Reads: readOwn}
	assert.Equal(t, 0, servedBy(t, open(t, d, cluster, 1), history.Write))
	primary.set("ROLE", hangUp)
	c := open(t, d, cluster, 1)
	assert.Equal(t, 1, servedBy(t, c, history.Read), "reads do not need the primary")
	assert.Equal(t, "fail", outcome(c.Put(t.Context(), "k", "1")))
}

func TestSetupWaitsUntilAFailoverIsPossible(t *testing.T) {
	primary, replica := dataNode(t, asPrimary(0)), dataNode(t, asPrimary(0))
	sentinelNode := func() *fake {
		return newFake(t, script{"PING": "+PONG", "SENTINEL master": "-ERR No such master with that name",
			"SENTINEL master mymaster": bulks("num-other-sentinels", "1"), "SENTINEL slaves": array(bulks("flags", "slave", "runid", "a"))})
	}
	slow := sentinelNode()
	slow.set("SENTINEL master mymaster", bulks("num-other-sentinels", "0"))
	slow.set("SENTINEL slaves", array(bulks("flags", "slave,disconnected", "runid", "")))
	d, cluster := Driver{Topology: sentinel}, clusterOf(2, primary, replica, sentinelNode(), slow)
	require.NoError(t, d.Ready(t.Context(), cluster, 3))
	for _, step := range []struct {
		lacks          string
		node           *fake
		command, reply string
	}{
		{"both n0 and n1", replica, "ROLE", asReplicaOf("n0", "sync")},
		{`state "sync"`, replica, "ROLE", asReplicaOf("n0", "connected")},
		{"0 of the 1 replicas of n0", primary, "ROLE", asPrimary(1)},
		{"n3 knows 0 of the 1 other", slow, "SENTINEL master mymaster", bulks("num-other-sentinels", "1")},
		{"n3 is connected to 0 of the 1", slow, "SENTINEL slaves", array(bulks("flags", "slave", "runid", "a"))},
	} {
		require.ErrorContains(t, d.checkFormed(t.Context(), cluster), step.lacks)
		step.node.set(step.command, step.reply)
	}
	require.NoError(t, d.Setup(t.Context(), cluster))

	for text, d := range map[string]Driver{
		`no master named "other"`: {Sentinel: Sentinel{Master: "other"}},
		`no role is named "s"`:    {Sentinel: Sentinel{Role: "s"}},
		`"redis" has clients`:     {Sentinel: Sentinel{Role: "redis"}},
		"has only 1":              {Topology: sentinel, Wait: Wait{Replicas: 2}},
	} {
		err := d.Setup(t.Context(), cluster)
		assert.ErrorContains(t, err, text)
		assert.ErrorIs(t, err, errors.ErrUnsupported)
	}
}
