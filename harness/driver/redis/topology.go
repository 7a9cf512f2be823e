package redis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/internal/clientnet"
)

// checkCluster returns a permanent error if the roles do not fit the topology.
func (d Driver) checkCluster(c driver.Cluster) error {
	if d.topology() != sentinel {
		return nil
	}
	switch nodes := c.InRole(d.sentinelRole()); {
	case nodes == nil:
		return kvdriver.Permanent(fmt.Errorf("redis driver: no role is named %q: set sentinel.role to the role of the sentinels", d.sentinelRole()))
	case c[nodes[0]].Serves:
		return kvdriver.Permanent(fmt.Errorf("redis driver: the role %q has clients, but sentinels hold no data: declare it without clients", d.sentinelRole()))
	}
	return nil
}

// Leader implements [driver.Leader]. Both data nodes and sentinels can be asked. The leader of a
// Redis Cluster is the primary of the hash tag {assay}.
func (d Driver) Leader(ctx context.Context, c driver.Cluster, node int) (int, error) {
	if d.Topology == clustered {
		slots, err := d.slots(ctx, c, node)
		return slots.primaryOf(homeTag), err
	}
	cn, err := d.dial(ctx, c, node)
	if err != nil {
		return -1, err
	}
	defer cn.close()
	if !d.isSentinel(c[node]) {
		r, err := cn.role(ctx, c)
		return r.primary, err
	}
	addr, err := redigo.Strings(cn.do(ctx, cmd("SENTINEL", "get-master-addr-by-name", d.master())))
	switch {
	case errors.Is(err, redigo.ErrNil), err == nil && len(addr) == 0:
		return -1, fmt.Errorf("the sentinel n%d monitors no master named %q", node, d.master())
	case err != nil:
		return -1, err
	}
	return find(c, node, addr[0])
}

func find(c driver.Cluster, asked int, host string) (int, error) {
	if node := c.Find(host); node >= 0 {
		return node, nil
	}
	return -1, fmt.Errorf("n%d reports the primary %q, which is not the name or address of a node", asked, host)
}

// role is a data node's reply to ROLE.
type role struct {
	primary  int    // the node itself, or the one that it replicates
	link     string // of a replica: "connected" once it is synchronized
	replicas int    // of a primary: how many are online
}

func (c *conn) role(ctx context.Context, cluster driver.Cluster) (role, error) {
	none := role{primary: -1}
	reply, err := redigo.Values(c.do(ctx, cmd("ROLE")))
	if err != nil {
		return none, err
	}
	switch {
	case len(reply) >= 3 && format(reply[0]) == "master":
		online, _ := reply[2].([]any)
		return role{primary: c.node, replicas: len(online)}, nil
	case len(reply) >= 4 && slices.Contains([]string{"slave", "replica"}, format(reply[0])):
		primary, err := find(cluster, c.node, format(reply[1]))
		return role{primary: primary, link: format(reply[3])}, err
	}
	return none, fmt.Errorf("n%d is neither a primary nor a replica: ROLE returned %q", c.node, format(reply))
}

// mostPerInformant limits the time that is spent on one sentinel while others remain to be asked.
const mostPerInformant = 2 * time.Second

// dialPrimary connects the client of a node to the primary. It asks the sentinels, or else the data
// nodes, in turn. Clients of different nodes begin with different ones, so during a partition they
// can disagree.
func (d Driver) dialPrimary(ctx context.Context, c driver.Cluster, node int) (*conn, error) {
	informants := c.Serving()
	first := max(slices.Index(informants, node), 0)
	if d.topology() == sentinel {
		informants = c.InRole(d.sentinelRole())
	}
	var firstErr error
	for i := range informants {
		attempt, cancel := share(ctx, c[node].Network, len(informants)-i)
		cn, err := d.dialReported(attempt, c, informants[(first+i)%len(informants)])
		if err == nil && attempt.Err() != nil { // which may have closed the socket
			cn.close()
			err = attempt.Err()
		}
		cancel()
		if err == nil {
			return cn, nil
		}
		if firstErr == nil {
			firstErr = err
		}
	}
	return nil, fmt.Errorf("found no primary: %w", firstErr)
}

// share returns the context for the first of n remaining attempts, so that a node that does not
// answer leaves time for the others.
func share(ctx context.Context, network clientnet.Network, n int) (context.Context, context.CancelFunc) {
	if n == 1 {
		return ctx, func() {}
	}
	limit := mostPerInformant
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, network.Until(deadline)/time.Duration(n))
	}
	return network.Timeout(ctx, limit)
}

// dialReported connects to the primary that a node reports, and verifies its role.
func (d Driver) dialReported(ctx context.Context, c driver.Cluster, informant int) (*conn, error) {
	primary, err := d.Leader(ctx, c, informant)
	if err != nil {
		return nil, err
	}
	cn, err := d.dial(ctx, c, primary)
	if err != nil {
		return nil, err
	}
	r, err := cn.role(ctx, c)
	if err == nil && r.primary != primary {
		err = fmt.Errorf("n%d reports the primary n%d, which is a replica", informant, primary)
	}
	if err != nil {
		cn.close()
		return nil, err
	}
	return cn, nil
}
