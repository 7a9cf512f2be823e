// Package mysql is the driver for MySQL and for databases that speak its protocol, such as MariaDB,
// Galera clusters and TiDB.
//
// A change has an unknown outcome only if its COMMIT was sent and the server did not report a
// rollback. Nothing is retried, and no option file or environment variable is read.
//
// read_only does not stop a privileged user such as root, so a client runs the statement sql.primary
// before it commits a change. With writes: primary it also does so after each read and commit.
//
// Each session sets innodb_lock_wait_timeout to 1 s. It also limits idle transactions to 2 s, or idle
// connections to 30 s on a server without such a limit, so that a client that is cut off releases its
// locks. [Driver.Session] can change these values.
package mysql

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// Driver holds the options of the driver. The zero value is valid.
type Driver struct {
	// User is the user name. The default is root.
	User string `yaml:"user"`
	// Password is the user's password. The default is none.
	Password string `yaml:"password"`
	// Database is the database, which is created if it does not exist. The default is assay.
	Database string `yaml:"database"`
	// Params are connection parameters of go-sql-driver/mysql, such as tls, and the certificate files
	// ssl-ca, ssl-cert and ssl-key. Other names are set as session variables.
	Params map[string]string `yaml:"params"`
	// Isolation is the isolation level, with hyphens or spaces. The default is serializable.
	Isolation string `yaml:"isolation" enum:"read-uncommitted,read-committed,repeatable-read,serializable"`
	// ReadIsolation is the level of reads and read-only transactions, if it differs.
	ReadIsolation string `yaml:"read-isolation" enum:"read-uncommitted,read-committed,repeatable-read,serializable"`
	// Autocommit is whether single changes are sent without BEGIN and COMMIT. More outcomes are then
	// unknown under faults.
	Autocommit bool `yaml:"autocommit"`
	// Session is the statements to run on each new connection, after the driver's own settings.
	Session []string `yaml:"session"`
	// Writes is the node for changes: the client's own, or the primary, which clients find by asking the
	// nodes. The default is own.
	Writes string `yaml:"writes" enum:"own,primary"`
	// Reads is the node for reads and read-only transactions: the same as for writes (the default), or the
	// client's own, which may be a replica.
	Reads string `yaml:"reads" enum:"with-writes,own"`
	// SQL is a schema and statements that replace the defaults.
	SQL Statements `yaml:"sql"`
}

// Statements replaces the driver's SQL. An empty field keeps the default. The placeholders :key,
// :value and :old become bound parameters.
type Statements = sqlclient.Statements

var _ interface {
	driver.Driver
	driver.Leader
	driver.Querier
	driver.Versioned
} = Driver{}

func (d Driver) shared() *sqlclient.Driver { return sqlclient.New(&dialect, sqlclient.Options(d)) }

// Describe implements [driver.Driver].
func (d Driver) Describe() (driver.Info, error) { return d.shared().Describe() }

// Ready implements [driver.Driver]. A Galera node must be synced and in the primary component.
func (d Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	return d.shared().Ready(ctx, c, node)
}

// Setup implements [driver.Driver].
func (d Driver) Setup(ctx context.Context, c driver.Cluster) error { return d.shared().Setup(ctx, c) }

// Open implements [driver.Driver].
func (d Driver) Open(ctx context.Context, c driver.Cluster, node int) (harness.Client, error) {
	return d.shared().Open(ctx, c, node)
}

// Inspect implements [driver.Driver].
func (d Driver) Inspect(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	return d.shared().Inspect(ctx, c, node, keys)
}

// Leader implements [driver.Leader]. A node that accepts writes reports itself, and a replica
// reports the node that it follows.
func (d Driver) Leader(ctx context.Context, c driver.Cluster, node int) (int, error) {
	return d.shared().Leader(ctx, c, node)
}

// Query implements [driver.Querier]. The request may consist of several statements.
func (d Driver) Query(ctx context.Context, c driver.Cluster, node int, request string) (string, error) {
	return d.shared().Query(ctx, c, node, request)
}

// Version implements [driver.Versioned]. It includes the settings that affect isolation and
// durability.
func (d Driver) Version(ctx context.Context, c driver.Cluster, node int) (string, error) {
	return d.shared().Version(ctx, c, node)
}
