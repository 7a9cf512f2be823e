package redis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/internal/clientnet"
)

// A command is a name with its arguments.
type command struct {
	name string
	args []any
}

func cmd(name string, args ...any) command { return command{name, args} }

// conn is one connection to a node. It never reconnects, and sends no command of its own but AUTH
// and ASKING.
type conn struct {
	node   int
	socket clientnet.Conn
	resp   redigo.Conn

	clustered bool // the node belongs to a Redis Cluster
	asking    bool // the current operation follows an ASK redirection
}

// dial connects to a node and authenticates.
func (d Driver) dial(ctx context.Context, c driver.Cluster, node int) (*conn, error) {
	socket, err := c[node].Network.Dial(ctx, c[node].Addr)
	if err != nil {
		return nil, fmt.Errorf("connecting to n%d: %w", node, err)
	}
	cn := &conn{node: node, socket: socket, resp: redigo.NewConn(socket, 0, 0), clustered: d.Topology == clustered}
	user, password := d.User, d.Password
	if d.isSentinel(c[node]) {
		user, password = "", d.Sentinel.Password
	}
	if password == "" {
		return cn, nil
	}
	auth := cmd("AUTH", password)
	if user != "" {
		auth = cmd("AUTH", user, password)
	}
	replies, err := cn.exchange(ctx, auth) // not recorded
	if err == nil {
		err = replyError(replies[0])
	}
	if err == nil {
		return cn, nil
	}
	cn.close()
	// A server that does not know AUTH repeats its arguments.
	text := fmt.Errorf("authenticating at n%d: %s", node, strings.ReplaceAll(err.Error(), password, "***"))
	if hasPrefix(err, "WRONGPASS", "ERR invalid password", "ERR AUTH", "ERR Client sent AUTH", "ERR unknown command") {
		return nil, kvdriver.Permanent(text)
	}
	return nil, text
}

// dialReadOnly is dial for reads of the node's own state, which a replica in a Redis Cluster redirects by default.
func (d Driver) dialReadOnly(ctx context.Context, c driver.Cluster, node int) (*conn, error) {
	cn, err := d.dial(ctx, c, node)
	if err != nil || !cn.clustered {
		return cn, err
	}
	if _, err := cn.do(ctx, cmd("READONLY")); err != nil {
		cn.close()
		return nil, err
	}
	return cn, nil
}

// ask sends one command to a node on a new connection.
func (d Driver) ask(ctx context.Context, c driver.Cluster, node int, q command) (any, error) {
	cn, err := d.dial(ctx, c, node)
	if err != nil {
		return nil, err
	}
	defer cn.close()
	return cn.do(ctx, q)
}

func (c *conn) close() {
	if c != nil {
		_ = c.resp.Close() // every command has its outcome already
	}
}

// closeIfStale closes an idle connection that the server has closed, and reports whether it has. Many servers have an
// idle timeout, after which a command on that connection would fail, and a change would have an unknown outcome.
func (c *conn) closeIfStale() bool {
	if c == nil || !clientnet.Stale(c.socket) {
		return false
	}

	c.close()
	return true
}

// do sends one command. An error reply is returned as an error; see [conn.classify].
func (c *conn) do(ctx context.Context, q command) (any, error) {
	if c.asking { // it applies to one command, or from MULTI to EXEC
		if _, err := c.pipeline(ctx, cmd("ASKING")); err != nil {
			return nil, harness.Definite(fmt.Errorf("ASKING at n%d: %w", c.node, err))
		}
	}
	replies, err := c.pipeline(ctx, q)
	if err == nil {
		err = c.classify(replyError(replies[0]))
	}
	if err != nil {
		return nil, fmt.Errorf("%s at n%d: %w", q.name, c.node, err)
	}
	return replies[0], nil
}

// pipeline is exchange for commands that belong in the transcript.
func (c *conn) pipeline(ctx context.Context, commands ...command) ([]any, error) {
	for _, q := range commands {
		harness.Sent(ctx, c.node, q.name, q.args...)
	}
	return c.exchange(ctx, commands...)
}

// exchange sends the commands and returns their replies, including error replies. After an error the
// connection is unusable.
func (c *conn) exchange(ctx context.Context, commands ...command) ([]any, error) {
	if err := ctx.Err(); err != nil {
		return nil, harness.Definite(err)
	}
	release := c.socket.Bind(ctx)
	defer release()
	var err error
	for i := 0; i < len(commands) && err == nil; i++ {
		err = c.resp.Send(commands[i].name, commands[i].args...)
	}
	var replies []any
	if err == nil {
		replies, err = redigo.Values(c.resp.Do(""))
	}
	if err != nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	return replies, err
}

// replyError returns a reply as an error if it is one.
func replyError(reply any) error {
	if err, ok := reply.(redigo.Error); ok {
		return err
	}
	return nil
}

// rejections begin the errors with which Redis refuses a command before it changes anything, grouped by
// their place in its source. A plain ERR is not among them: other servers also use it when replication
// times out.
var rejections = []string{
	// processCommand in server.c, before it calls the command
	"READONLY", "LOADING", "MASTERDOWN", "NOREPLICAS", "OOM", "MISCONF", "BUSY", "NOAUTH", "NOPERM",
	"ERR unknown command", "ERR wrong number of arguments",
	// networking.c, when it accepts a connection
	"DENIED", "ERR max number of clients",
	"EXECABORT", // multi.c, which discards the transaction
	"WRONGTYPE", // checkType in object.c
}

// clusterRejections are the errors of clusterRedirectClient in cluster.c, which processCommand calls instead
// of the command. In other topologies they come from a server with other rules, and are not definite.
var clusterRejections = []string{"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "CROSSSLOT"}

// classify marks an error reply as definite if it is a rejection. That is also correct for a script
// whose only change is its last command, but not for a reply inside EXEC.
func (c *conn) classify(err error) error {
	if hasPrefix(err, rejections...) || c.clustered && hasPrefix(err, clusterRejections...) {
		return harness.Definite(err)
	}
	return err
}

// hasPrefix reports whether err is an error reply that begins with one of the phrases, in whole words.
func hasPrefix(err error, phrases ...string) bool {
	var reply redigo.Error
	return errors.As(err, &reply) && slices.ContainsFunc(phrases, func(p string) bool {
		return strings.HasPrefix(string(reply)+" ", p+" ")
	})
}

// unsure hides that an error is definite, because an earlier command may have taken effect.
func unsure(what string, err error) error { return fmt.Errorf("%s: %v", what, err) }
