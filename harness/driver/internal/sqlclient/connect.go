package sqlclient

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// connect opens a connection to the configured database.
func (d *Driver) connect(ctx context.Context, c driver.Cluster, node int) (Conn, error) {
	if d.invalid != nil {
		return nil, d.invalid
	}
	return d.dial(ctx, c[node].Addr, d.options.Database)
}

// connectAny is connect for calls that may precede Setup, when the database may not exist.
func (d *Driver) connectAny(ctx context.Context, c driver.Cluster, node int) (Conn, error) {
	conn, err := d.connect(ctx, c, node)
	if err != nil && d.dialect.Classify(err) == NoDatabase {
		return d.dial(ctx, c[node].Addr, d.dialect.AnyDatabase)
	}
	return conn, err
}

// configure applies the default settings, the isolation level unless it is empty, and then the
// session statements, which can therefore override both.
func (d *Driver) configure(ctx context.Context, conn Conn, level string) error {
	for _, group := range d.dialect.Tuning {
		for _, sql := range group {
			if _, err := conn.Exec(ctx, sql); err == nil {
				break
			} else if d.dialect.Classify(err) == Broken {
				return err
			}
		}
	}
	if level != "" {
		if err := d.isolate(ctx, conn, level); err != nil {
			return err
		}
	}
	return d.runSession(ctx, conn)
}

// isolate sets the isolation level of a session. The error is permanent if the server lacks the level.
func (d *Driver) isolate(ctx context.Context, conn Conn, level string) error {
	_, err := conn.Exec(ctx, d.dialect.Isolate+" "+inSQL(level))
	if err == nil {
		return nil
	}
	if d.dialect.Classify(err) != Unsupported {
		return fmt.Errorf("setting the isolation level %s: %w", level, err)
	}
	option, other := "isolation", "repeatable-read"
	if level != d.options.Isolation {
		option = "read-isolation"
	}
	if level == other {
		other = "read-committed"
	}
	return kvdriver.Permanent(fmt.Errorf(
		"the server does not support the isolation level %s: set the driver's %s to another, such as %s (%w)",
		level, option, other, err))
}

func (d *Driver) runSession(ctx context.Context, conn Conn) error {
	for i, sql := range d.options.Session {
		if _, err := conn.Query(ctx, sql); err != nil {
			return fmt.Errorf("session statement %d: %w", i+1, err)
		}
	}
	return nil
}

var errReplica = errors.New("the node is a replica")

func (d *Driver) isPrimary(ctx context.Context, conn Conn) (bool, error) {
	r, err := conn.Query(ctx, d.sql.primary.sql)
	if err != nil {
		return false, fmt.Errorf("sql.primary: %w", err)
	}
	return slices.Contains([]string{"t", "true", "1"}, strings.ToLower(r.first())), nil
}

type connectFunc func(context.Context, driver.Cluster, int) (Conn, error)

// headStart is how long the preferred node may take to answer before the others are asked too.
const headStart = 200 * time.Millisecond

// findPrimary connects to a node that accepts writes: the preferred one if it does, or else the first
// that answers. A node that does not answer delays the search by at most headStart.
func (d *Driver) findPrimary(ctx context.Context, c driver.Cluster, preferred int, connect connectFunc) (Conn, int, error) {
	type answer struct {
		node int
		conn Conn
		err  error
	}
	if len(c.Serving()) == 1 {
		conn, err := d.connectIfPrimary(ctx, c, preferred, connect)
		return conn, preferred, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers, pending := make(chan answer), 0
	ask := func(nodes ...int) {
		for _, node := range nodes {
			pending++
			go func() {
				conn, err := d.connectIfPrimary(ctx, c, node, connect)
				answers <- answer{node, conn, err}
			}()
		}
	}
	ask(preferred)
	others := slices.DeleteFunc(c.Serving(), func(n int) bool { return n == preferred })
	slow := time.NewTimer(headStart)
	defer slow.Stop()
	var found answer
	var reasons []string
	for pending > 0 {
		select {
		case <-slow.C:
		case a := <-answers:
			pending--
			switch {
			case a.err != nil:
				reasons = append(reasons, fmt.Sprintf("n%d: %v", a.node, a.err))
			case found.conn != nil:
				a.conn.Close()
			default:
				found, others = a, nil
				cancel()
			}
		}
		ask(others...)
		others = nil
	}
	if found.conn == nil {
		slices.Sort(reasons)
		return nil, -1, fmt.Errorf("no primary was found (%s)", strings.Join(reasons, "; "))
	}
	return found.conn, found.node, nil
}

func (d *Driver) connectIfPrimary(ctx context.Context, c driver.Cluster, node int, connect connectFunc) (Conn, error) {
	conn, err := connect(ctx, c, node)
	if err != nil {
		return nil, err
	}
	is, err := d.isPrimary(ctx, conn)
	if is {
		return conn, nil
	}
	conn.Close()
	if err == nil {
		err = errReplica
	}
	return nil, err
}
