package redis

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// Ready implements [driver.Driver]. A data node is ready when it answers GET, and any other node when
// it answers PING.
func (d Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	if err := d.checkCluster(c); err != nil {
		return err
	}
	q := cmd("GET", "ready")
	switch {
	case d.isSentinel(c[node]):
		q = cmd("PING")
	case !c[node].Serves:
		return kvdriver.Listens(ctx, c[node])
	}
	_, err := d.ask(ctx, c, node, q)
	switch {
	case hasPrefix(err, "NOAUTH"):
		return kvdriver.Permanent(fmt.Errorf("%w: set the driver's password", err))
	case hasPrefix(err, "DENIED"):
		return kvdriver.Permanent(fmt.Errorf("n%d is in protected mode: start it with --protected-mode no, or with a password", node))
	case hasPrefix(err, "ERR unknown command"):
		return kvdriver.Permanent(fmt.Errorf("%w: if the node is a sentinel, use the topology sentinel", err))
	case hasPrefix(err, "MOVED", "CLUSTERDOWN"):
		return kvdriver.Permanent(fmt.Errorf("%w: the redis driver does not support Redis Cluster", err))
	}
	return err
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
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w (%w)", last, ctx.Err())
		case <-time.After(setupPoll):
		}
	}
}

// checkFormed returns what the cluster still lacks.
func (d Driver) checkFormed(ctx context.Context, c driver.Cluster) error {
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
