package postgres

import (
	"context"
	"strings"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

const upsert = " ON CONFLICT (k) DO UPDATE SET v = "

var dialect = sqlclient.Dialect{
	Name: "postgres", Port: 5432, Syntax: sqlclient.PostgreSQL, Dialer: dialer, Classify: classify,
	Defaults: sqlclient.Options{User: "postgres", Database: "postgres", Writes: "primary", SQL: Statements{
		Schema:    []string{"CREATE TABLE IF NOT EXISTS assay_kv (k text PRIMARY KEY, v text NOT NULL)"},
		Read:      "SELECT v FROM assay_kv WHERE k = :key",
		Write:     "INSERT INTO assay_kv (k, v) VALUES (:key, :value)" + upsert + "excluded.v",
		Delete:    "DELETE FROM assay_kv WHERE k = :key",
		Insert:    "INSERT INTO assay_kv (k, v) VALUES (:key, :value) ON CONFLICT (k) DO NOTHING",
		Swap:      "UPDATE assay_kv SET v = :value WHERE k = :key AND v = :old",
		Append:    "INSERT INTO assay_kv (k, v) VALUES (:key, '[' || :value::text || ']')" + upsert + "rtrim(assay_kv.v, ']') || ',' || ltrim(excluded.v, '[')",
		Increment: "INSERT INTO assay_kv (k, v) VALUES (:key, :value)" + upsert + "(assay_kv.v::bigint + excluded.v::bigint)::text",
		Scan:      "SELECT k, v FROM assay_kv",
		Primary:   "SELECT NOT pg_is_in_recovery()",
	}},
	Isolate: "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL",
	Begin:   func(level string) string { return "BEGIN ISOLATION LEVEL " + level },
	Tuning: [][]string{
		{"SET deadlock_timeout = '20ms'"}, // needs a superuser
		{"SET lock_timeout = '500ms'"},
		{"SET idle_in_transaction_session_timeout = '2s'"},
	},
	AnyDatabase:    "postgres",
	CreateDatabase: func(name string) string { return `CREATE DATABASE "` + strings.ReplaceAll(name, `"`, `""`) + `"` },
	Ready: func(ctx context.Context, conn sqlclient.Conn) error {
		_, err := conn.Query(ctx, "SELECT 1")
		return err
	},
	Upstream: []string{"SELECT sender_host FROM pg_stat_wal_receiver"},
	Settings: `SELECT name, current_setting(name) FROM pg_settings WHERE name IN (
		'data_checksums', 'deadlock_timeout', 'fsync', 'full_page_writes', 'hot_standby_feedback',
		'idle_in_transaction_session_timeout', 'in_hot_standby', 'lock_timeout', 'synchronous_commit',
		'synchronous_standby_names', 'wal_level', 'wal_sync_method', 'wal_writer_delay') ORDER BY name`,
}
