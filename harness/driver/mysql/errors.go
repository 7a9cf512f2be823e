package mysql

import (
	"errors"

	gomysql "github.com/go-sql-driver/mysql"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// classes lists the error numbers whose meaning is known. All others are ambiguous.
//
// That includes 3101, although its text reports a rollback: a member that leaves its replication group
// fails all waiting transactions, which the group may have committed (leave_group_on_failure.cc).
var classes = map[uint16]sqlclient.Class{
	// MySQL's manual, "InnoDB Error Handling": these roll back the transaction or the statement.
	1213: sqlclient.Conflict,  // ER_LOCK_DEADLOCK, also a failed certification in Galera
	1062: sqlclient.Duplicate, // ER_DUP_ENTRY
	// The same page: so do the checks of the SQL layer.
	1054: sqlclient.Rejected, // unknown column
	1064: sqlclient.Rejected, // syntax
	1142: sqlclient.Rejected, // privileges
	1146: sqlclient.Rejected, // unknown table
	1290: sqlclient.Rejected, // read-only server
	1792: sqlclient.Rejected, // read-only transaction
	1836: sqlclient.Rejected, // read-only mode

	// MariaDB, MDEV-35235: InnoDB rolls back as it does for a deadlock.
	1020: sqlclient.Conflict, // ER_CHECKREAD, from innodb_snapshot_isolation

	// TiDB's manual, "Error Codes and Troubleshooting".
	8002: sqlclient.Conflict, // of SELECT FOR UPDATE
	8005: sqlclient.Conflict, // write conflict
	8022: sqlclient.Conflict, // the commit was rolled back
	9007: sqlclient.Conflict, // write conflict in TiKV

	// These explain why a session cannot start, and prove nothing about a commit.
	1044: sqlclient.Denied, // for the database
	1045: sqlclient.Denied, // for the password
	1130: sqlclient.Denied, // for the host
	1698: sqlclient.Denied, // for the user
	1049: sqlclient.NoDatabase,
	8048: sqlclient.Unsupported, // an isolation level, in TiDB
}

// classify returns the class of an error by its number.
func classify(err error) sqlclient.Class {
	var e *gomysql.MySQLError
	if !errors.As(err, &e) {
		return sqlclient.Broken
	}
	if class, ok := classes[e.Number]; ok {
		return class
	}
	return sqlclient.Ambiguous
}
