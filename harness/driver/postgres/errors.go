package postgres

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// classify returns the class of an error by its SQLSTATE. An unlisted code is ambiguous.
func classify(err error) sqlclient.Class {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return sqlclient.Broken
	}
	switch e.Code {
	case "3D000": // invalid_catalog_name
		return sqlclient.NoDatabase
	case "28000", "28P01": // no such role or pg_hba.conf entry, wrong password
		return sqlclient.Denied
	}
	if e.Severity == "FATAL" || e.Severity == "PANIC" || e.SeverityUnlocalized == "FATAL" || e.SeverityUnlocalized == "PANIC" {
		return sqlclient.Broken // the session ended, possibly after the commit record was written
	}
	switch e.Code {
	case "23505": // unique_violation
		return sqlclient.Duplicate
	case "40001", "40P01", "55P03": // serialization_failure, deadlock_detected, lock_not_available
		return sqlclient.Conflict
	case "40000", "40002", "25006", "25P02": // rollback, deferred constraint, read-only, failed transaction
		return sqlclient.Rejected
	}
	for _, class := range []string{"22", "23", "42"} { // bad data, constraints, syntax and privileges
		if strings.HasPrefix(e.Code, class) {
			return sqlclient.Rejected
		}
	}
	return sqlclient.Ambiguous
}
