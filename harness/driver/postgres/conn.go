package postgres

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// conn is a [sqlclient.Conn]. It uses only unnamed statements, so there is no cache to invalidate.
type conn struct {
	pg *pgconn.PgConn
	// unconfirmed means that the server stopped waiting for synchronous replication.
	unconfirmed atomic.Bool
}

var errUnconfirmed = errors.New("the transaction committed locally, but the wait for synchronous replication was canceled")

func dialer(o sqlclient.Options) (sqlclient.Dial, error) {
	if _, err := config(o, "localhost", "5432", o.Database); err != nil {
		return nil, err
	}
	return func(ctx context.Context, addr, database string) (sqlclient.Conn, error) {
		host, port, err := net.SplitHostPort(addr)
		if err != nil {
			return nil, err
		}
		cfg, err := config(o, host, port, database)
		if err != nil {
			return nil, err
		}
		return connect(ctx, cfg)
	}, nil
}

func connect(ctx context.Context, cfg *pgconn.Config) (sqlclient.Conn, error) {
	c := new(conn)
	// After a timeout, pgconn dials again to cancel the statement. That would hang in a partition,
	// and would make a commit visible that no synchronous standby has confirmed.
	var connected atomic.Bool
	defer connected.Store(true)
	dial := cfg.DialFunc
	cfg.DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if connected.Load() {
			return nil, errors.New("cancel requests are disabled")
		}
		return dial(ctx, network, addr)
	}
	cfg.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Routine == "SyncRepWaitForLSN" { // the message depends on the server's language
			c.unconfirmed.Store(true)
		}
	}
	var err error
	if c.pg, err = pgconn.ConnectConfig(ctx, cfg); err != nil {
		if cause := errors.Unwrap(err); cause != nil {
			err = cause // the long prefix would hide it in reports
		}
		return nil, err
	}
	return c, nil
}

func (c *conn) Exec(ctx context.Context, sql string, args ...string) (sqlclient.Result, error) {
	return c.Query(ctx, sql, args...)
}

func (c *conn) Query(ctx context.Context, sql string, args ...string) (r sqlclient.Result, err error) {
	var results []*pgconn.Result
	if len(args) == 0 {
		results, err = c.pg.Exec(ctx, sql).ReadAll()
	} else {
		params := make([][]byte, len(args))
		for i, arg := range args {
			params[i] = []byte(arg)
		}
		result := c.pg.ExecParams(ctx, sql, params, nil, nil, nil).Read()
		results, err = append(results, result), result.Err
	}
	if c.unconfirmed.Swap(false) {
		return r, errUnconfirmed // although the server may have answered COMMIT
	}
	if err != nil {
		return r, err
	}
	for _, result := range results {
		r.Matched, r.RolledBack = result.CommandTag.RowsAffected(), result.CommandTag.String() == "ROLLBACK"
		for _, cells := range result.Rows {
			row := make([]*string, len(cells))
			for i, cell := range cells {
				if cell != nil {
					row[i] = new(string(cell))
				}
			}
			r.Rows = append(r.Rows, row)
		}
	}
	return r, nil
}

func (c *conn) Prepare(ctx context.Context, sql string) error {
	_, err := c.pg.Prepare(ctx, "", sql, nil)
	return err
}

func (c *conn) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	_ = c.pg.Close(ctx) // the server notices a closed socket too
	// After an error, pgconn would wait 15 s in the background for the server to close the socket.
	_ = c.pg.Conn().Close()
}
