package redis

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestStandaloneNodeRefersToItsLeader(t *testing.T) {
	for reply, want := range map[string]struct {
		leader  int
		follows bool
	}{
		"-MOVED 0 n1:6379":        {1, true},
		"-TRY n1:6379":            {1, true},
		"-TRY later":              {-1, true},
		"-MOVED 0 elsewhere:6379": {},
		"-ERR n1 timed out":       {},
	} {
		cluster := clusterOf(2, newFake(t, script{"SET": reply}), newFake(t, nil))
		err := open(t, Driver{NotLeader: "^TRY"}, cluster, 0).Put(t.Context(), "k", "1")

		leader, follows := harness.IsNotLeader(err)
		require.Equal(t, want.follows, follows, reply)
		require.Equal(t, want.leader, leader, reply)
		require.False(t, harness.IsDefinite(err), reply)
	}
}

func TestRedisRaftIsNoRedisCluster(t *testing.T) {
	follower := newFake(t, script{
		"PING": "+PONG", "GET": "-MOVED 0 n1:6379", "INFO": "+cluster_enabled:1", "CLUSTER": "-ERR Unknown subcommand.",
	})
	cluster := clusterOf(2, follower, newFake(t, script{"PING": "+PONG", "GET": "$-1"}))

	require.NoError(t, Driver{}.Ready(t.Context(), cluster, 0))
	require.ErrorContains(t, Driver{Topology: clustered}.Setup(t.Context(), cluster), "use the topology standalone")

	_, err := Driver{}.Query(t.Context(), cluster, 0, "GET k")
	leader, _ := harness.IsNotLeader(err)
	require.Equal(t, 1, leader)

	// Without a leader, waiting helps.
	follower.set("GET", "-CLUSTERDOWN No raft leader")
	err = Driver{}.Ready(t.Context(), cluster, 0)
	require.ErrorContains(t, err, "CLUSTERDOWN")
	require.NotErrorIs(t, err, errors.ErrUnsupported)
}
