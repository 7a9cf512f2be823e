package sqlclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
)

// A session is a client's connection for writes or for reads. After any error but a conflict it
// closes the connection, and the next operation connects again, to the primary of that time.
type session struct {
	*Driver
	cluster   driver.Cluster
	own       int
	toPrimary bool
	level     string

	conn Conn // nil if there is none
	// node is the node of the latest connection, or -1 if connecting failed.
	node int
}

var errClosed = errors.New("the connection was closed")

// open connects, unless there is a connection. Its errors are definite.
func (s *session) open(ctx context.Context) (err error) {
	if s.conn != nil {
		return nil
	}
	var conn Conn
	node := s.own
	s.node = -1
	if s.toPrimary {
		conn, node, err = s.findPrimary(ctx, s.cluster, s.own, s.connect)
	} else {
		conn, err = s.connect(ctx, s.cluster, node)
	}
	if err != nil {
		return harness.Definite(err)
	}
	if err := s.configure(ctx, conn, s.level); err != nil {
		conn.Close()
		return harness.Definite(err)
	}
	s.conn, s.node = conn, node
	return nil
}

func (s *session) close() {
	if s.conn != nil {
		s.conn.Close()
		s.conn = nil
	}
}

// send sends a statement with the values of its placeholders. Its errors are not marked as definite.
func (s *session) send(ctx context.Context, st statement, values ...string) (r Result, err error) {
	if s.conn == nil {
		return r, NotSent(errClosed)
	}
	if err := ctx.Err(); err != nil {
		s.close()
		return r, NotSent(err)
	}
	args := st.bind(values)
	recorded := make([]any, len(args))
	for i, arg := range args {
		recorded[i] = arg
	}
	harness.Sent(ctx, s.node, st.sql, recorded...)
	if st.name == s.sql.read.name {
		r, err = s.conn.Query(ctx, st.sql, args...)
	} else {
		r, err = s.conn.Exec(ctx, st.sql, args...)
	}
	if err != nil {
		if !s.dialect.Classify(err).usable() {
			s.close()
		}
		return r, fmt.Errorf("%s: %w", st.name, err)
	}
	return r, nil
}

// sendCommitting is send for a statement that can commit. Its error is definite only if the
// statement was not sent, or the server reported a rollback.
func (s *session) sendCommitting(ctx context.Context, st statement, values ...string) (Result, error) {
	r, err := s.send(ctx, st, values...)
	switch {
	case err == nil && r.RolledBack:
		return r, harness.Definite(fmt.Errorf("%s: the server rolled the transaction back", st.name))
	case err != nil && (errors.Is(err, ErrNotSent) || s.dialect.Classify(err).Definite()):
		return r, harness.Definite(err)
	}
	return r, err
}

// get returns the value of a key as package kv encodes it.
func (s *session) get(ctx context.Context, key string) (string, error) {
	r, err := s.send(ctx, s.sql.read, key)
	if err != nil {
		return "", err
	}
	cells := make([]*string, len(r.Rows))
	for i, row := range r.Rows {
		if len(row) != 1 {
			return "", fmt.Errorf("sql.read must select one column, but it selects %d", len(row))
		}
		cells[i] = row[0]
	}
	return valueOf(cells), nil
}
