package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Ready implements [driver.Driver]. A data node is ready when it answers a read, and any other node when
// it answers PING. So is a node of a Redis Cluster, which has no slots before the setup.
func (d Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	if err := d.checkCluster(c); err != nil {
		return err
	}
	raw := cmp.Or(replylog.From(ctx), new(replylog.Entry))
	var err error
	switch {
	case d.isSentinel(c[node]), d.Topology == clustered && c[node].Serves:
		_, err = d.ask(ctx, c, node, cmd("PING"))
	case !c[node].Serves:
		return kvdriver.Listens(ctx, c[node])
	default:
		err = d.readOnce(replylog.With(ctx, raw), c, node)
	}

	switch {
	case hasPrefix(err, "NOAUTH"):
		return kvdriver.Permanent(fmt.Errorf("%w: set the driver's password", err))
	case hasPrefix(err, "DENIED"):
		return kvdriver.Permanent(fmt.Errorf("n%d is in protected mode: start it with --protected-mode no, or with a password", node))
	case raw.Unsupported && d.hasOwnCommands():
		return kvdriver.Permanent(request.Mistake(raw.Option, "%w%s", err, replylog.Row("request", raw.Request)))
	case hasPrefix(err, "ERR unknown command"), raw.Unsupported:
		return kvdriver.Permanent(fmt.Errorf("%w%s  If the node is a sentinel, use the topology sentinel", err,
			cmp.Or(raw.Explain(), "\n")))
	case raw.Malformed:
		return nil // The node serves, and the client check reports the wrong form.
	case hasPrefix(err, "MOVED", "CLUSTERDOWN") && d.isRedisCluster(ctx, c, node):
		return kvdriver.Permanent(fmt.Errorf("%w: for Redis Cluster, set the topology to cluster", err))
	}

	if _, follows := harness.IsNotLeader(d.markNotLeader(err, c, node)); follows {
		return nil
	}
	return err
}

func (d Driver) readOnce(ctx context.Context, c driver.Cluster, node int) error {
	client, err := d.connect(ctx, c, node, d.dial)
	if err != nil {
		return err
	}
	defer client.Close()
	return client.Ready(ctx)
}

const setupPoll = 100 * time.Millisecond

// Setup implements [driver.Driver]. It waits until every replica is synchronized and every sentinel
// knows the replicas and the other sentinels. Before that, no failover is possible.
func (d Driver) Setup(ctx context.Context, c driver.Cluster) error {
	if err := kvdriver.CheckUsable(ctx, d, c); err != nil || d.topology() == standalone {
		return err
	}
	if most := len(c.Serving()) - 1; d.Wait.Replicas > most {
		return kvdriver.Permanent(fmt.Errorf("redis driver: wait.replicas is %d, but the cluster has only %d", d.Wait.Replicas, most))
	}
	var last error
	for {
		err := d.checkFormed(ctx, c)
		if err == nil || errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if err := c[0].Network.Sleep(ctx, setupPoll); err != nil {
			return fmt.Errorf("%w (%w)", last, err)
		}
	}
}

// checkFormed returns what the cluster still lacks.
func (d Driver) checkFormed(ctx context.Context, c driver.Cluster) error {
	if d.Topology == clustered {
		return d.checkShards(ctx, c)
	}
	primary, online := -1, 0
	for _, node := range c.Serving() {
		cn, err := d.dial(ctx, c, node)
		if err != nil {
			return err
		}
		r, err := cn.role(ctx, c)
		cn.close()
		switch {
		case hasPrefix(err, "ERR unknown command"):
			return kvdriver.Permanent(fmt.Errorf("%w: use the topology standalone", err))
		case err != nil:
			return err
		case primary >= 0 && r.primary != primary:
			return fmt.Errorf("both n%d and n%d are used as primaries: start all data nodes but one with --replicaof", primary, r.primary)
		case r.primary != node && r.link != "connected":
			return fmt.Errorf("the replication link of n%d is in the state %q", node, r.link)
		}
		primary, online = r.primary, online+r.replicas
	}
	if want := len(c.Serving()) - 1; online < want {
		return fmt.Errorf("%d of the %d replicas of n%d are online", online, want, primary)
	}
	for node := range c {
		if d.isSentinel(c[node]) {
			if err := d.checkSentinel(ctx, c, node); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkShards returns what a Redis Cluster still lacks for a failover.
func (d Driver) checkShards(ctx context.Context, c driver.Cluster) error {
	roles, replicasOf := map[int]role{}, map[int]int{}
	for _, node := range c.Serving() {
		r, err := d.memberRole(ctx, c, node)
		if err != nil {
			return err
		}
		if roles[node] = r; r.primary != node {
			replicasOf[r.primary]++
		}
	}
	for _, node := range c.Serving() {
		switch r := roles[node]; {
		case r.primary != node && r.link != "connected":
			return fmt.Errorf("the replication link of n%d is in the state %q", node, r.link)
		case r.replicas < replicasOf[node]:
			return fmt.Errorf("%d of the %d replicas of n%d are online", r.replicas, replicasOf[node], node)
		}
	}
	slots, err := d.slots(ctx, c, c.Serving()[0])
	for _, r := range slots {
		if n := replicasOf[r.primary]; n < d.Wait.Replicas {
			return fmt.Errorf("wait.replicas is %d, but n%d has only %d", d.Wait.Replicas, r.primary, n)
		}
	}
	return err
}

// memberRole returns the role of a node, or an error unless it belongs to a working Redis Cluster.
func (d Driver) memberRole(ctx context.Context, c driver.Cluster, node int) (role, error) {
	cn, err := d.dial(ctx, c, node)
	if err != nil {
		return role{}, err
	}
	defer cn.close()
	switch info, err := redigo.String(cn.do(ctx, cmd("CLUSTER", "INFO"))); {
	case hasPrefix(err, "ERR") && !hasPrefix(err, "ERR max number of clients"): // A Redis Cluster always answers.
		return role{}, kvdriver.Permanent(fmt.Errorf("%w: set cluster-enabled yes, or use the topology standalone, "+
			"which also follows MOVED", err))
	case err != nil:
		return role{}, err
	case !strings.Contains(info, "cluster_state:ok"):
		return role{}, fmt.Errorf("n%d reports that the cluster is down: "+
			"assign the slots in a setup step, as with redis-cli --cluster create", node)
	}
	return cn.role(ctx, c)
}

// checkSentinel returns what a sentinel still lacks for a failover.
func (d Driver) checkSentinel(ctx context.Context, c driver.Cluster, node int) error {
	master, err := redigo.StringMap(d.ask(ctx, c, node, cmd("SENTINEL", "master", d.master())))
	if hasPrefix(err, "ERR No such master") {
		return kvdriver.Permanent(fmt.Errorf("the sentinel n%d monitors no master named %q: set sentinel.master", node, d.master()))
	} else if err != nil {
		return err
	}
	others, _ := strconv.Atoi(master["num-other-sentinels"])
	if want := len(c.InRole(d.sentinelRole())) - 1; others < want {
		return fmt.Errorf("the sentinel n%d knows %d of the %d other sentinels", node, others, want)
	}
	known, err := redigo.Values(d.ask(ctx, c, node, cmd("SENTINEL", "slaves", d.master())))
	if err != nil {
		return err
	}
	usable := 0
	for _, reply := range known {
		// Other flags mean down or disconnected. The run ID is known once the replica has answered.
		if replica, _ := redigo.StringMap(reply, nil); replica["flags"] == "slave" && replica["runid"] != "" {
			usable++
		}
	}
	if want := len(c.Serving()) - 1; usable < want {
		return fmt.Errorf("the sentinel n%d is connected to %d of the %d replicas", node, usable, want)
	}
	return nil
}
