// Package sqlclient is the SQL client that the drivers postgres and mysql share. A [Dialect]
// supplies the protocol, the default statements and the meaning of errors.
//
// The outcome of a change is unknown only if a statement that can commit it was sent, and the server
// did not report a rollback. Every earlier error is definite, because the client then rolls back or
// closes the connection. No statement is sent twice.
package sqlclient

import (
	"context"
	"errors"
	"fmt"
)

// A Dialect describes one wire protocol and its SQL.
type Dialect struct {
	Name string
	Port int
	// Defaults has the values of the options that are not set.
	Defaults Options
	Syntax   Syntax
	// Dialer validates the options for connecting.
	Dialer func(o Options) (Dial, error)
	// Classify returns the class of an error of a [Conn].
	Classify func(error) Class
	// RoleUnenforced means that a replica may accept changes, and that connections survive the demotion
	// of a primary. Clients then check the role themselves.
	RoleUnenforced bool

	// Isolate is the statement that sets the isolation level of a session, without the level.
	Isolate string
	// Begin returns the statement that starts a transaction in a session that has the level.
	Begin func(level string) string
	// Tuning lists the default session settings. Of each group, the first statement that the server
	// accepts applies, if there is one.
	Tuning [][]string
	// AnyDatabase is used for connecting while the configured database does not exist.
	AnyDatabase string
	// CreateDatabase returns the statement that creates a database.
	CreateDatabase func(name string) string
	// Ready returns nil if the server of a new connection can serve clients.
	Ready func(context.Context, Conn) error
	// Upstream lists queries for the host that a replica follows. The first one that the server
	// accepts applies. The host is in the first column, unless one is named in UpstreamColumns.
	Upstream, UpstreamColumns []string
	// Settings is a query for the names and values of the settings that affect isolation and
	// durability.
	Settings string
}

// Dial connects to a database at host:port.
type Dial func(ctx context.Context, addr, database string) (Conn, error)

// A Conn is one connection. It never reconnects or resends, and its calls return when their context
// ends.
type Conn interface {
	// Exec sends a statement that returns no rows, and Query one that may.
	Exec(ctx context.Context, sql string, args ...string) (Result, error)
	Query(ctx context.Context, sql string, args ...string) (Result, error)
	// Prepare has the server check a statement without executing it.
	Prepare(ctx context.Context, sql string) error
	// Close does not wait for the server.
	Close()
}

// Result is the response to a statement.
type Result struct {
	Columns []string
	Rows    [][]*string // nil is NULL
	// Matched counts the rows that a change found, including those that already had the new value.
	Matched int64
	// RolledBack means that the server ended the transaction with a rollback.
	RolledBack bool
}

// first returns the first column of the first row, or "" if it has no value.
func (r Result) first() string {
	if len(r.Rows) == 0 || len(r.Rows[0]) == 0 || r.Rows[0][0] == nil {
		return ""
	}
	return *r.Rows[0][0]
}

// Class is what an error means for a statement that can commit: COMMIT, or a change outside a
// transaction. Only the classes from Rejected on prove that nothing was committed.
type Class int

const (
	// Broken is an error of the connection.
	Broken Class = iota
	// Ambiguous is an error from the server that does not prove a rollback.
	Ambiguous
	// NoDatabase is a rejection because the database does not exist.
	NoDatabase
	// Denied is a rejection of the user or the password.
	Denied
	// Unsupported means that the server lacks a feature.
	Unsupported
	// Rejected means that the server did not perform the statement, or rolled it back.
	Rejected
	// Conflict is a rollback caused by another transaction. The connection remains usable.
	Conflict
	// Duplicate is a conflict with an existing key.
	Duplicate
)

// Definite reports whether the class proves that nothing was committed.
func (c Class) Definite() bool { return c >= Rejected }

func (c Class) usable() bool { return c >= Conflict }

// ErrNotSent is wrapped by the error of a statement that was never sent for execution.
var ErrNotSent = errors.New("not sent")

// NotSent marks err with [ErrNotSent].
func NotSent(err error) error { return fmt.Errorf("%w: %w", ErrNotSent, err) }
