package mysql

import (
	"context"
	"database/sql/driver"
	"fmt"
	"path/filepath"
	"testing"

	gomysql "github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// TestErrorsAtCommit lists which answers to COMMIT prove that nothing was committed.
func TestErrorsAtCommit(t *testing.T) {
	for _, c := range []struct {
		number   uint16
		definite bool
		why      string
	}{
		{1213, true, "a deadlock or a failed certification rolls back the whole transaction"},
		{1020, true, "so does a write conflict under innodb_snapshot_isolation"},
		{3101, false, "an expelled member fails transactions that its group may have committed"},
		{1045, false, "a proxy could not log in again"},
		{8002, true, "TiDB rolled back a SELECT FOR UPDATE"},
		{8005, true, "write conflict in TiDB"},
		{8022, true, "TiDB rolled back a failed commit"},
		{9007, true, "write conflict in TiKV"},
		{1062, true, "TiDB checks the keys of an optimistic transaction at commit"},
		{1290, true, "the server is read-only"},
		{1792, true, "the transaction is read-only"},
		{1146, true, "the table does not exist"},
		{1180, false, "Galera lost its connection to the group, which may have ordered the write set"},
		{1205, false, "a lock wait timeout rolls back only a statement"},
		{1317, false, "an interruption can arrive after the commit"},
		{1047, false, "a Galera node that left the primary component does not report a rollback"},
		{1053, false, "shutdown in progress"},
		{1927, false, "the connection was killed"},
		{3100, false, "a replication hook failed, possibly after the commit"},
		{1105, false, "unknown error, which includes TiDB's undetermined result"},
		{9002, false, "TiKV timed out"},
		{9005, false, "a TiKV region is unavailable"},
	} {
		err := fmt.Errorf("commit: %w", &gomysql.MySQLError{Number: c.number})
		require.Equal(t, c.definite, classify(err).Definite(), "%d: %s", c.number, c.why)
	}
	require.Equal(t, sqlclient.Unsupported, classify(&gomysql.MySQLError{Number: 8048}))
	for _, err := range []error{gomysql.ErrInvalidConn, driver.ErrBadConn, context.DeadlineExceeded} {
		require.False(t, classify(err).Definite(), err)
	}
}

// status answers every query with the status variables of a Galera node.
type status struct {
	sqlclient.Conn
	values [4]string
}

func (s status) Query(context.Context, string, ...string) (r sqlclient.Result, _ error) {
	for i, name := range []string{"wsrep_provider_name", "wsrep_cluster_status", "wsrep_local_state_comment", "wsrep_ready"} {
		r.Rows = append(r.Rows, []*string{&name, &s.values[i]})
	}
	return r, nil
}

func TestReady(t *testing.T) {
	for values, want := range map[[4]string]bool{
		{"", "Disconnected", "", "OFF"}:                 true,
		{"Galera", "Primary", "Synced", "ON"}:           true,
		{"Galera", "Primary", "Joined", "ON"}:           false,
		{"Galera", "Primary", "Donor/Desynced", "ON"}:   false,
		{"Galera", "non-Primary", "Initialized", "OFF"}: false,
	} {
		require.Equal(t, want, ready(t.Context(), status{values: values}) == nil, values)
	}
}

func TestParams(t *testing.T) {
	info, err := Driver{}.Describe()
	require.NoError(t, err)
	require.Equal(t, "mysql, serializable", info.Name)
	cfg, err := config(sqlclient.Options{Params: map[string]string{"tls": "skip-verify", "sql_mode": "'a/b'&allowAllFiles=1"}}, "localhost:7", "db")
	require.NoError(t, err)
	require.NotNil(t, cfg.TLS)
	require.Equal(t, map[string]string{"autocommit": "1", "sql_mode": "'a/b'&allowAllFiles=1"}, cfg.Params)
	for want, params := range map[string]map[string]string{
		"interpolateParams cannot be changed": {"interpolateParams": "true"},
		"is not a parameter name":             {"a=1&b": "1"},
		"unknown config name":                 {"tls": "maybe"},
		"ssl-ca: open":                        {"ssl-ca": filepath.Join(t.TempDir(), "missing")},
		"must be given together":              {"ssl-key": "key.pem"},
	} {
		_, err := Driver{Params: params}.Describe()
		require.ErrorContains(t, err, want)
	}
}
