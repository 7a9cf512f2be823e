package mysql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	gomysql "github.com/go-sql-driver/mysql"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// conn is a [sqlclient.Conn]. It calls the library directly, because database/sql resends a
// statement on another connection after some errors.
type conn struct {
	link     link
	socket   net.Conn
	prepared map[string]prepared
}

type link interface {
	driver.Conn
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
}

type prepared interface {
	driver.StmtExecContext
	driver.StmtQueryContext
}

func dialer(o sqlclient.Options) (sqlclient.Dial, error) {
	if _, err := config(o, "localhost:3306", o.Database); err != nil {
		return nil, err
	}
	return func(ctx context.Context, addr, database string) (sqlclient.Conn, error) {
		cfg, err := config(o, addr, database)
		if err != nil {
			return nil, err
		}
		c := &conn{prepared: map[string]prepared{}}
		cfg.DialFunc = func(ctx context.Context, network, addr string) (_ net.Conn, err error) {
			c.socket, err = new(net.Dialer).DialContext(ctx, network, addr)
			return c.socket, err
		}
		connector, err := gomysql.NewConnector(cfg)
		if err != nil {
			return nil, err
		}
		opened, err := connector.Connect(ctx)
		if err != nil {
			return nil, fmt.Errorf("connecting as %s: %w", o.User, err)
		}
		c.link = opened.(link)
		return c, nil
	}, nil
}

// prepare returns the prepared statement and its parameters.
func (c *conn) prepare(ctx context.Context, sql string, args []string) (prepared, []driver.NamedValue, error) {
	if c.prepared[sql] == nil {
		stmt, err := c.link.PrepareContext(ctx, sql)
		if err != nil {
			return nil, nil, err
		}
		c.prepared[sql] = stmt.(prepared)
	}
	params := make([]driver.NamedValue, len(args))
	for i, arg := range args {
		params[i] = driver.NamedValue{Ordinal: i + 1, Value: arg}
	}
	return c.prepared[sql], params, nil
}

func (c *conn) Prepare(ctx context.Context, sql string) error {
	_, _, err := c.prepare(ctx, sql, nil)
	return err
}

func (c *conn) Exec(ctx context.Context, sql string, args ...string) (r sqlclient.Result, err error) {
	if len(args) == 0 {
		_, err = c.link.ExecContext(ctx, sql, nil)
		return r, err
	}
	stmt, params, err := c.prepare(ctx, sql, args)
	if err != nil {
		return r, sqlclient.NotSent(err)
	}
	result, err := stmt.ExecContext(ctx, params)
	if err == nil {
		r.Matched, err = result.RowsAffected()
	}
	return r, err
}

func (c *conn) Query(ctx context.Context, sql string, args ...string) (sqlclient.Result, error) {
	if len(args) == 0 {
		return readAll(c.link.QueryContext(ctx, sql, nil))
	}
	stmt, params, err := c.prepare(ctx, sql, args)
	if err != nil {
		return sqlclient.Result{}, sqlclient.NotSent(err)
	}
	return readAll(stmt.QueryContext(ctx, params))
}

// readAll returns the rows of all result sets.
func readAll(rows driver.Rows, err error) (r sqlclient.Result, _ error) {
	if err != nil {
		return r, err
	}
	defer rows.Close()
	r.Columns = rows.Columns()
	for {
		cells := make([]driver.Value, len(rows.Columns()))
		if err = rows.Next(cells); err == nil {
			r.Rows = append(r.Rows, texts(cells))
			continue
		}
		if sets := rows.(driver.RowsNextResultSet); errors.Is(err, io.EOF) {
			if !sets.HasNextResultSet() {
				return r, nil
			}
			if err = sets.NextResultSet(); errors.Is(err, io.EOF) { // the remaining statements had no rows
				return r, nil
			}
		}
		if err != nil {
			return r, err
		}
	}
}

func texts(cells []driver.Value) []*string {
	row := make([]*string, len(cells))
	for i, cell := range cells {
		switch cell := cell.(type) {
		case nil:
		case []byte:
			row[i] = new(string(cell))
		default:
			row[i] = new(fmt.Sprint(cell))
		}
	}
	return row
}

func (c *conn) Close() {
	// Errors do not matter here: the socket is closed in any case.
	_ = c.socket.SetDeadline(time.Now().Add(50 * time.Millisecond))
	_ = c.link.Close()
}
