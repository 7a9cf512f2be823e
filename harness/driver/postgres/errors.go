package postgres

import (
	"cmp"
	"errors"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// classes lists the SQLSTATEs whose meaning is known. All others are ambiguous, even within the class
// of rollbacks: 40003 is statement_completion_unknown.
var classes = map[string]sqlclient.Class{
	// PostgreSQL's manual, "Serialization Failure Handling": the transaction can be retried.
	"40001": sqlclient.Conflict,  // serialization_failure
	"40P01": sqlclient.Conflict,  // deadlock_detected
	"23505": sqlclient.Duplicate, // unique_violation
	"23P01": sqlclient.Rejected,  // exclusion_violation

	// src/backend/utils/errcodes.txt: rollbacks, and checks of a statement or its data. An error aborts
	// the transaction, and aborting a committed one is a PANIC (RecordTransactionAbort in xact.c).
	"55P03": sqlclient.Conflict, // lock_not_available
	"40000": sqlclient.Rejected, // transaction_rollback
	"40002": sqlclient.Rejected, // transaction_integrity_constraint_violation
	"25006": sqlclient.Rejected, // read_only_sql_transaction
	"25P02": sqlclient.Rejected, // in_failed_sql_transaction
	"22001": sqlclient.Rejected, // string_data_right_truncation
	"22003": sqlclient.Rejected, // numeric_value_out_of_range
	"22P02": sqlclient.Rejected, // invalid_text_representation
	"23502": sqlclient.Rejected, // not_null_violation
	"23503": sqlclient.Rejected, // foreign_key_violation
	"23514": sqlclient.Rejected, // check_violation
	"42601": sqlclient.Rejected, // syntax_error
	"42703": sqlclient.Rejected, // undefined_column
	"42P01": sqlclient.Rejected, // undefined_table

	// These explain why a session cannot start, and prove nothing about a commit.
	"28000": sqlclient.Denied,      // no such role or pg_hba.conf entry
	"28P01": sqlclient.Denied,      // invalid_password
	"3D000": sqlclient.NoDatabase,  // invalid_catalog_name
	"0A000": sqlclient.Unsupported, // feature_not_supported
}

// classify returns the class of an error by its SQLSTATE.
func classify(err error) sqlclient.Class {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return sqlclient.Broken
	}
	class, listed := classes[e.Code]
	switch severity := cmp.Or(e.SeverityUnlocalized, e.Severity); {
	case class == sqlclient.Denied, class == sqlclient.NoDatabase:
		return class
	case severity == "FATAL", severity == "PANIC":
		return sqlclient.Broken // the session ended, possibly after the commit record was written
	case listed:
		return class
	}
	return sqlclient.Ambiguous
}
