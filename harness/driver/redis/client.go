package redis

import (
	"context"
	"errors"
	"fmt"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/keepalive"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Open implements [driver.Driver].
func (d Driver) Open(ctx context.Context, c driver.Cluster, node int) (harness.Client, error) {
	if err := d.checkCluster(c); err != nil {
		return nil, err
	}
	cl := &client{driver: d, cluster: c, node: node, shortLived: keepalive.Disabled(ctx), trusting: keepalive.Trusted(ctx)}
	cl.table = d.table()
	cl.requests = request.NewClient(cl.table, cl)
	if d.Topology == clustered { // it connects on demand, because one shard may be down while others serve
		cl.router = &router{driver: d, cluster: c, own: node, informant: node, conns: map[route]*conn{}}
		cl.router.trusting = cl.trusting
		return cl, nil
	}
	if err := cl.use(ctx, "", d.Reads != readOwn, func(*conn) error { return nil }); err != nil {
		return nil, err
	}
	return cl, nil
}

// client is a kv.Store. It connects on demand, and keeps a connection until a command on it fails.
// It therefore stays with a deposed primary that still accepts changes, as applications do.
type client struct {
	driver       Driver
	table        *request.Table
	requests     *request.Client // sends its requests through this client
	cluster      driver.Cluster
	node         int
	primary, own *conn
	router       *router // replaces primary and own in a Redis Cluster
	last         *conn   // used by the current operation
	shortLived   bool    // primary and own are closed after each use
	trusting     bool    // see [keepalive.Trust]
}

func (c *client) Close() error {
	c.primary.close()
	c.own.close()
	if c.router != nil {
		c.router.close()
	}
	return nil
}

// use calls f with a connection to the primary of a placed key, or to the client's own node.
func (c *client) use(ctx context.Context, key string, primary bool, f func(*conn) error) (err error) {
	if c.router != nil {
		return c.router.use(ctx, key, primary, func(cn *conn) error {
			c.last = cn
			return f(cn)
		})
	}
	cn, connect := &c.own, c.driver.dial
	if primary && c.driver.topology() != standalone {
		cn, connect = &c.primary, c.driver.dialPrimary
	}
	if !c.trusting && (*cn).closeIfStale() {
		*cn = nil
	}
	if *cn == nil {
		if *cn, err = connect(ctx, c.cluster, c.node); err != nil {
			return harness.Definite(err)
		}
	}
	c.last = *cn
	if entry := replylog.From(ctx); entry != nil {
		entry.Driver = "redis"
	}

	// A context that ended just after the reply has closed the socket too.
	err = f(*cn)
	unusable := (err != nil && !errors.Is(err, errConflict)) || ctx.Err() != nil
	if unusable || c.shortLived {
		(*cn).close()
		*cn = nil
	}
	return c.driver.markNotLeader(err, c.cluster, c.node)
}

// read calls f with the connection for reads. Its errors are definite.
func (c *client) read(ctx context.Context, key string, f func(*conn) error) error {
	primary := c.driver.Reads != readOwn
	return harness.Definite(c.use(ctx, key, primary, func(cn *conn) error {
		if err := f(cn); err != nil || !primary {
			return err
		}
		return c.checkStillPrimary(ctx, cn)
	}))
}

// checkStillPrimary returns a definite error if a node that has just served a read is a replica.
// REPLICAOF and FAILOVER keep connections open, and a replica rejects only changes. A standalone
// server may lack ROLE, so it is asked only if the options explicitly require the primary. In a
// Redis Cluster, a replica redirects the read.
func (c *client) checkStillPrimary(ctx context.Context, cn *conn) error {
	d := &c.driver
	if cn.clustered || d.topology() == standalone && (d.Reads != readPrimary || d.commands() == basic) {
		return nil
	}
	r, err := cn.role(ctx, c.cluster)
	switch {
	case hasPrefix(err, "ERR unknown command"):
		return nil
	case err == nil && r.primary != cn.node:
		err = fmt.Errorf("the read was meant for the primary, but n%d is a replica of n%d", cn.node, r.primary)
	}
	return harness.Definite(err)
}

// placeKey replaces the key of a command, which is its first argument, and returns it; see [Driver.place].
func (c *client) placeKey(q command) string {
	key := c.driver.place(q.args[0].(string))
	q.args[0] = key
	return key
}

// query sends a command that changes nothing.
func (c *client) query(ctx context.Context, q command) (reply any, err error) {
	key := c.placeKey(q)
	err = c.read(ctx, key, func(cn *conn) (err error) {
		reply, err = cn.do(ctx, q)
		return err
	})
	return reply, err
}

// change sends a command to the primary, and waits for the replicas.
func (c *client) change(ctx context.Context, q command) (reply any, err error) {
	key := c.placeKey(q)
	err = c.use(ctx, key, true, func(cn *conn) (err error) {
		if reply, err = cn.do(ctx, q); err != nil {
			return err
		}
		return c.wait(ctx, cn)
	})
	return reply, err
}

// wait sends WAIT if it is enabled. The primary has applied the change, so no error is definite.
func (c *client) wait(ctx context.Context, cn *conn) error {
	w := c.driver.Wait
	if w.Replicas == 0 {
		return nil
	}
	got, err := redigo.Int(cn.do(ctx, cmd("WAIT", w.Replicas, (w.Timeout+time.Millisecond-1).Milliseconds())))
	switch {
	case err != nil:
		return unsure("the primary applied the change, but waiting for replicas failed", err)
	case got < w.Replicas:
		return fmt.Errorf("n%d applied the change, but only %d of %d replicas acknowledged it", cn.node, got, w.Replicas)
	}
	return nil
}

func (c *client) Get(ctx context.Context, key string) (string, error) {
	text, err := c.requests.Get(ctx, key)
	return text, harness.Definite(err)
}

func (c *client) Put(ctx context.Context, key, value string) error {
	return c.requests.Put(ctx, key, value)
}

func (c *client) Delete(ctx context.Context, key string) error { return c.requests.Delete(ctx, key) }

// CAS implements workloads.KV.
func (c *client) CAS(ctx context.Context, key, old, value string) (bool, error) {
	done, _, err := c.Swap(ctx, key, old, value)
	if errors.Is(err, errConflict) {
		return false, nil // the workload reads the key again
	}
	return done && err == nil, err
}

func (c *client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	swap := swapByScript
	switch c.driver.commands() {
	case noScripts:
		swap = swapByWatch
	case basic:
		return false, "", harness.Definite(errors.New("a server with basic commands has no compare-and-set"))
	}
	key = c.driver.place(key)
	err = c.use(ctx, key, true, func(cn *conn) (err error) {
		if seen, err = swap(ctx, cn, key, old, value); err != nil {
			return err
		}
		if seen != old { // only a read has taken place
			return c.checkStillPrimary(ctx, cn)
		}
		return c.wait(ctx, cn)
	})
	return err == nil && seen == old, seen, err
}

// swapScript returns the value that the key had.
const swapScript = `local v = redis.call('GET', KEYS[1]) ` +
	`if v == (ARGV[1] ~= '' and ARGV[1]) then redis.call('SET', KEYS[1], ARGV[2]) end return v`

// swapByScript sends the whole script each time, so that a restart causes no NOSCRIPT error.
func swapByScript(ctx context.Context, cn *conn, key, old, value string) (seen string, err error) {
	return asText(cn.do(ctx, cmd("EVAL", swapScript, 1, key, old, value)))
}

func swapByWatch(ctx context.Context, cn *conn, key, old, value string) (seen string, err error) {
	if _, err = cn.do(ctx, cmd("WATCH", key)); err == nil {
		seen, err = asText(cn.do(ctx, cmd("GET", key)))
	}
	if err == nil && seen != old {
		_, err = cn.do(ctx, cmd("UNWATCH"))
	}
	if err != nil || seen != old {
		return seen, harness.Definite(err)
	}
	_, err = cn.multi(ctx, cmd("SET", key, value))
	return seen, err
}

// asText converts a string reply, and returns "" for nil. No client writes an empty string, so one
// that is stored is returned in quotes, which no checker accepts.
func asText(reply any, err error) (string, error) {
	if err != nil || reply == nil {
		return "", err
	}
	text, err := redigo.String(reply, nil)
	if err == nil && text == "" {
		text = kv.EmptyValue
	}
	return text, err
}
