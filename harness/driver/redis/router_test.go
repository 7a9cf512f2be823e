package redis

import (
	"errors"
	"testing"

	redigo "github.com/gomodule/redigo/redis"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/runkey"
	"github.com/assay-chaos/assay/workloads"
)

var sharded = Driver{Topology: clustered}

func allSlotsAt(host string) string { return array(array(":0", ":16383", array(bulk(host), ":6379"))) }

// member returns a node according to which a host serves all slots.
func member(t *testing.T, host string) *fake {
	return newFake(t, script{
		"CLUSTER SLOTS": allSlotsAt(host), "SET": "+OK", "GET": "$-1", "ASKING": "+OK", "READONLY": "+OK",
		"MULTI": "+OK", "EXEC": array("+OK"), "PING": "+PONG", "CLUSTER INFO": bulk("cluster_state:ok"),
	})
}

// The slots are the replies of CLUSTER KEYSLOT.
func TestSlotOf(t *testing.T) {
	for key, want := range map[string]int{"123456789": 12739, "foo": 12182, "a{foo}{b}": 12182, "foo{}{bar}": 8363} {
		assert.Equal(t, want, slotOf(key), key)
	}
}

func TestEveryWorkloadUsesTheHomeSlot(t *testing.T) {
	info, err := sharded.Describe()
	require.NoError(t, err)
	for _, name := range info.Workloads {
		w, err := workloads.ByName(name)
		require.NoError(t, err)
		slots := map[int]bool{}
		for _, key := range w.Make(workloads.Options{}).Keys {
			slots[slotOf(sharded.place(key))] = true
			slots[slotOf(sharded.place(runkey.Prefix("1f")+key))] = true // as in adopted containers
		}
		assert.Contains(t, slots, slotOf(homeTag), name)
		assert.Equal(t, w.Kinds[0] == history.Transact, len(slots) == 1, "%s: only transactions need one slot", name)
	}
}

func TestClientStaysWithAnIsolatedPrimaryUntilItFails(t *testing.T) {
	for reply, want := range map[string]string{
		"-CLUSTERDOWN The cluster is down": "fail", "-TRYAGAIN": "fail", "-CROSSSLOT": "fail",
		"-MOVED 1 elsewhere:6379": "fail", "-ERR timed out": "unknown", hangUp: "unknown",
	} {
		old, promoted := member(t, "n0"), member(t, "n1")
		c := open(t, sharded, clusterOf(2, old, promoted), 0)
		assert.Equal(t, 0, servedBy(t, c, history.Write))
		old.set("SET", reply)
		assert.Equal(t, want, outcome(c.Put(t.Context(), "r1", "2")), reply)
		assert.Equal(t, []string{"CLUSTER SLOTS", "SET {assay}k 1", "SET r1 2"}, old.commands())
		assert.Empty(t, promoted.commands(), "the change is not sent again")
		assert.Equal(t, 1, servedBy(t, c, history.Write))
	}
}

func TestRedirections(t *testing.T) {
	from, to := member(t, "n0"), member(t, "")
	c := open(t, sharded, clusterOf(2, from, to), 0)
	from.set("SET", "-ASK 1 10.0.0.2:6379")
	from.set("EXEC", "-EXECABORT")
	require.NoError(t, c.Put(t.Context(), "a", "1"))
	require.NoError(t, c.Transact(t.Context(), []harness.Mop{{F: history.Write, Key: "k1", Value: 2}}))
	assert.Equal(t, []string{"ASKING", "SET a 1", "ASKING", "MULTI", "SET {assay}k1 2", "EXEC"}, to.commands())
	assert.Equal(t, 0, servedBy(t, c, history.Read), "ASK applies to one operation")

	from.set("SET", "-MOVED 1 n1:6379")
	require.NoError(t, c.Put(t.Context(), "a", "3"))
	assert.Equal(t, []string{"SET a 3"}, to.commands())
	assert.Equal(t, 1, servedBy(t, c, history.Read), "MOVED applies to later operations")

	to.set("SET", "-MOVED 1 n0:6379")
	assert.Equal(t, "fail", outcome(c.Put(t.Context(), "a", "4")), "a cycle ends")
}

func TestRedirectionAfterAChangeIsNotFollowed(t *testing.T) {
	for command, reply := range map[string]string{"WAIT": "-MOVED 1 n1:6379", "EXEC": array("-MOVED 1 n1:6379")} {
		from, to := member(t, "n0"), member(t, "n1")
		from.set(command, reply)
		c := open(t, Driver{Topology: clustered, Wait: Wait{Replicas: 1}}, clusterOf(2, from, to), 0)
		assert.Equal(t, "unknown", outcome(c.Transact(t.Context(), []harness.Mop{{F: history.Write, Key: "k"}})))
		assert.Empty(t, to.commands())
	}
}

func TestReadsOfAReplicaInACluster(t *testing.T) {
	replica := member(t, "n0")
	cluster := clusterOf(2, member(t, "n0"), replica)
	c := open(t, Driver{Topology: clustered, Reads: readOwn}, cluster, 1)
	assert.Equal(t, 1, servedBy(t, c, history.Read))
	assert.Equal(t, []string{"READONLY", "GET {assay}k"}, replica.commands())
	replica.set("GET {assay}k", "-MOVED 1 n0:6379")
	assert.Equal(t, 0, servedBy(t, c, history.Read))

	held, err := sharded.Inspect(t.Context(), cluster, 1, []string{"k", "r1"})
	require.NoError(t, err)
	assert.Equal(t, []harness.Replica{{Elsewhere: true}, {Value: history.Nil}}, held)
}

func TestSetupWaitsForEveryShard(t *testing.T) {
	primary, replica := member(t, "n1"), member(t, "n1")
	cluster, ctx := clusterOf(2, replica, primary), t.Context()
	primary.set("ROLE", asPrimary(0))
	replica.set("ROLE", asReplicaOf("n1", "sync"))
	primary.set("CLUSTER INFO", "-ERR This instance has cluster support disabled")
	require.ErrorIs(t, sharded.Setup(ctx, cluster), errors.ErrUnsupported)
	primary.set("CLUSTER INFO", bulk("cluster_state:fail"))
	require.ErrorContains(t, sharded.checkFormed(ctx, cluster), "assign the slots")
	primary.set("CLUSTER INFO", bulk("cluster_state:ok"))
	require.ErrorContains(t, sharded.checkFormed(ctx, cluster), `state "sync"`)
	replica.set("ROLE", asReplicaOf("n1", "connected"))
	require.ErrorContains(t, sharded.checkFormed(ctx, cluster), "0 of the 1 replicas")
	primary.set("ROLE", asPrimary(1))
	require.NoError(t, sharded.Setup(ctx, cluster))

	leader, err := sharded.Leader(ctx, cluster, 0)
	require.NoError(t, err)
	assert.Equal(t, 1, leader)
	replica.set("CLUSTER SLOTS", array(array(":0")))
	_, err = sharded.Leader(ctx, cluster, 0)
	assert.ErrorContains(t, err, "want a range and a primary")
}

func FuzzRedirection(f *testing.F) {
	f.Add("MOVED 1 ::1:6379")
	f.Add("ASK 1")
	f.Fuzz(func(t *testing.T, reply string) {
		if host, ok := redirection(harness.Definite(redigo.Error(reply))); ok {
			require.Contains(t, reply, host+":")
		}
		_, ok := redirection(redigo.Error(reply))
		require.False(t, ok, "the command may have run")
	})
}
