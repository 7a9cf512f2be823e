package redis

import (
	"context"
	"errors"
	"strings"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// markNotLeader returns err, with [harness.NotLeader] if a standalone node refers to its leader.
func (d Driver) markNotLeader(err error, c driver.Cluster, node int) error {
	reply, ok := errors.AsType[redigo.Error](err)
	if !ok || d.topology() != standalone {
		return err
	}

	leader := kvdriver.LeaderIn(string(reply), c, node)
	moved := hasPrefix(err, "MOVED") && leader >= 0
	if moved || d.refersToLeader(err) {
		return harness.NotLeader(err, leader)
	}
	return err
}

// refersToLeader reports whether err is a reply that matches the option not-leader.
func (d Driver) refersToLeader(err error) bool {
	reply, ok := errors.AsType[redigo.Error](err)
	declared, _ := kvdriver.NotLeader(d.NotLeader) // Describe has checked it.
	return ok && declared != nil && declared.MatchString(string(reply))
}

// isRedisCluster distinguishes a node of a Redis Cluster from a server that only borrows its errors.
func (d Driver) isRedisCluster(ctx context.Context, c driver.Cluster, node int) bool {
	info, _ := redigo.String(d.ask(ctx, c, node, cmd("INFO", "cluster")))
	if !strings.Contains(info, "cluster_enabled:1") {
		return false
	}

	// RedisRaft reports that too, so that the clients of a cluster follow its redirects.
	state, _ := redigo.String(d.ask(ctx, c, node, cmd("CLUSTER", "INFO")))
	return strings.Contains(state, "cluster_state:")
}
