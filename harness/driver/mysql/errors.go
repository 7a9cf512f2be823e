package mysql

import (
	"errors"

	gomysql "github.com/go-sql-driver/mysql"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// classify returns the class of an error by its number. An unlisted number is ambiguous.
func classify(err error) sqlclient.Class {
	var e *gomysql.MySQLError
	if !errors.As(err, &e) {
		return sqlclient.Broken
	}
	switch e.Number {
	case 1062: // ER_DUP_ENTRY
		return sqlclient.Duplicate
	case 1213, // ER_LOCK_DEADLOCK, also a failed certification in Galera
		1020,                   // ER_CHECKREAD, from innodb_snapshot_isolation
		3101,                   // ER_TRANSACTION_ROLLBACK_DURING_COMMIT, from Group Replication
		8002, 8005, 8022, 9007: // write conflicts in TiDB
		return sqlclient.Conflict
	case 1290, 1792, 1836, // the server or the transaction is read-only
		1054, 1064, 1142, 1146: // unknown column, syntax, privileges, unknown table
		return sqlclient.Rejected
	case 1044, 1045, 1130, 1698: // no access to the database, for the user, or from this host
		return sqlclient.Denied
	case 1049: // ER_BAD_DB_ERROR
		return sqlclient.NoDatabase
	}
	return sqlclient.Ambiguous
}
