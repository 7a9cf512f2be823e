package mysql

import (
	"context"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

const upsert = " ON DUPLICATE KEY UPDATE v = "

var dialect = sqlclient.Dialect{
	Name: "mysql", Port: 3306, Syntax: sqlclient.MySQL, Dialer: dialer, Classify: classify,
	Defaults: sqlclient.Options{User: "root", Database: "assay", Writes: "own", SQL: Statements{
		Schema:    []string{"CREATE TABLE IF NOT EXISTS assay_kv (k VARBINARY(255) PRIMARY KEY, v MEDIUMTEXT NOT NULL)"},
		Read:      "SELECT v FROM assay_kv WHERE k = :key",
		Write:     "INSERT INTO assay_kv (k, v) VALUES (:key, :value)" + upsert + ":value",
		Delete:    "DELETE FROM assay_kv WHERE k = :key",
		Insert:    "INSERT INTO assay_kv (k, v) VALUES (:key, :value)",
		Swap:      "UPDATE assay_kv SET v = :value WHERE k = :key AND v = :old",
		Append:    "INSERT INTO assay_kv (k, v) VALUES (:key, CONCAT('[', :value, ']'))" + upsert + "CONCAT(TRIM(TRAILING ']' FROM v), ',', :value, ']')",
		Increment: "INSERT INTO assay_kv (k, v) VALUES (:key, :value)" + upsert + "CAST(v AS SIGNED) + CAST(:value AS SIGNED)",
		Scan:      "SELECT k, v FROM assay_kv",
		Primary:   "SELECT @@global.read_only IN ('0', 'OFF')",
	}},
	// read_only does not apply to root, and MariaDB has no super_read_only.
	RoleUnenforced: true,

	Isolate: "SET SESSION TRANSACTION ISOLATION LEVEL",
	Begin:   func(string) string { return "START TRANSACTION" },
	Tuning: [][]string{
		{"SET SESSION innodb_lock_wait_timeout = 1"},
		{"SET SESSION idle_transaction_timeout = 2", "SET SESSION tidb_idle_transaction_timeout = 2", "SET SESSION wait_timeout = 30"},
	},
	CreateDatabase: func(name string) string { return "CREATE DATABASE `" + strings.ReplaceAll(name, "`", "``") + "`" },
	Ready:          ready,

	Upstream:        []string{"SHOW REPLICA STATUS", "SHOW SLAVE STATUS"},
	UpstreamColumns: []string{"Source_Host", "Master_Host"},
	Settings: `SHOW VARIABLES WHERE Variable_name IN (
		'binlog_format', 'group_replication_consistency', 'idle_transaction_timeout', 'innodb_doublewrite',
		'innodb_flush_log_at_trx_commit', 'innodb_flush_method', 'innodb_lock_wait_timeout',
		'innodb_rollback_on_timeout', 'innodb_snapshot_isolation', 'log_bin', 'read_only',
		'rpl_semi_sync_master_enabled', 'rpl_semi_sync_source_enabled', 'sync_binlog', 'tidb_txn_mode',
		'wsrep_on', 'wsrep_retry_autocommit', 'wsrep_sst_method', 'wsrep_sync_wait')`,
}

// ready returns nil unless the server is a Galera node that cannot serve.
func ready(ctx context.Context, conn sqlclient.Conn) error {
	r, err := conn.Query(ctx, `SHOW GLOBAL STATUS WHERE Variable_name IN
		('wsrep_provider_name', 'wsrep_cluster_status', 'wsrep_local_state_comment', 'wsrep_ready')`)
	if err != nil {
		return err
	}
	status := map[string]string{}
	for _, row := range r.Rows {
		if len(row) == 2 && row[0] != nil && row[1] != nil {
			status[*row[0]] = *row[1]
		}
	}
	if provider := status["wsrep_provider_name"]; provider == "" || provider == "none" {
		return nil
	}
	component, state, ready := status["wsrep_cluster_status"], status["wsrep_local_state_comment"], status["wsrep_ready"]
	if component != "Primary" || state != "Synced" || ready != "ON" {
		return fmt.Errorf("the Galera node has wsrep_cluster_status %s, wsrep_local_state_comment %s and wsrep_ready %s", component, state, ready)
	}
	return nil
}
