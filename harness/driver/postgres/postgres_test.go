package postgres

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// TestErrorsAtCommit lists which answers to COMMIT prove that nothing was committed.
func TestErrorsAtCommit(t *testing.T) {
	for _, c := range []struct {
		severity, code string
		definite       bool
		why            string
	}{
		{"ERROR", "40001", true, "serialization failure; a retry error in CockroachDB and YugabyteDB"},
		{"ERROR", "40P01", true, "the victim of a deadlock is rolled back"},
		{"ERROR", "40002", true, "a deferred constraint is checked before the commit"},
		{"ERROR", "23505", true, "so is a deferred unique constraint"},
		{"ERROR", "55P03", true, "lock_timeout does not apply once the commit has begun"},
		{"ERROR", "25006", true, "a standby rejects changes"},
		{"ERROR", "25P02", true, "the transaction had failed"},
		{"ERROR", "42P01", true, "the table does not exist"},
		{"ERROR", "22P02", true, "a value could not be converted"},
		{"ERROR", "40003", false, "CockroachDB's ambiguous result, although in the class of rollbacks"},
		{"ERROR", "08007", false, "transaction resolution unknown"},
		{"ERROR", "08006", false, "a node or proxy lost its own connection"},
		{"ERROR", "57014", false, "a cancellation can arrive after the commit"},
		{"ERROR", "53100", false, "the disk can fill up after the commit record"},
		{"ERROR", "58030", false, "so can an I/O error occur"},
		{"ERROR", "XX000", false, "internal errors include timeouts between nodes"},
		{"ERROR", "42XYZ", false, "the class of a code proves nothing"},
		{"FATAL", "28000", false, "a proxy could not log in again"},
		{"ERROR", "", false, "no code"},
		{"FATAL", "57P01", false, "a shutdown interrupts the wait for synchronous replication"},
		{"FATAL", "57P02", false, "another backend crashed"},
		{"FATAL", "40001", false, "the session ended"},
		{"PANIC", "58030", false, "recovery may find the commit record"},
	} {
		err := fmt.Errorf("commit: %w", &pgconn.PgError{Severity: c.severity, Code: c.code})
		require.Equal(t, c.definite, classify(err).Definite(), "%s %s: %s", c.severity, c.code, c.why)
	}
	for _, err := range []error{io.ErrUnexpectedEOF, context.DeadlineExceeded, errUnconfirmed} {
		require.False(t, classify(err).Definite(), err)
	}
}

func TestEnvironmentIsIgnored(t *testing.T) {
	options := sqlclient.Options{User: "o'user", Params: map[string]string{"search_path": `a\'b`}}
	home := t.TempDir()
	t.Setenv("HOME", home)
	require.NoError(t, os.WriteFile(filepath.Join(home, ".pgpass"), []byte("*:*:*:*:from-file\n"), 0o600))
	for _, name := range []string{"HOST", "PORT", "DATABASE", "USER", "PASSWORD", "APPNAME", "CONNECT_TIMEOUT", "SSLMODE", "SSLKEY",
		"SSLCERT", "SSLCERTMODE", "SSLSNI", "SSLROOTCERT", "SSLPASSWORD", "SSLNEGOTIATION", "TARGETSESSIONATTRS", "SERVICE",
		"SERVICEFILE", "TZ", "OPTIONS", "MINPROTOCOLVERSION", "MAXPROTOCOLVERSION", "CHANNELBINDING", "REQUIREAUTH"} {
		t.Setenv("PG"+name, "from-environment")
	}
	cfg, err := config(options, "127.0.0.1", "7", "db")
	require.NoError(t, err)
	require.Equal(t, []any{"127.0.0.1", uint16(7), "db", "o'user", ""}, []any{cfg.Host, cfg.Port, cfg.Database, cfg.User, cfg.Password})
	require.Equal(t, options.Params, cfg.RuntimeParams)
	require.Nil(t, cfg.TLSConfig)
	require.Empty(t, cfg.Fallbacks)
}

func TestParams(t *testing.T) {
	info, err := Driver{}.Describe()
	require.NoError(t, err)
	require.Equal(t, "postgres, serializable", info.Name)
	cfg, err := config(sqlclient.Options{User: "u", Params: map[string]string{"sslmode": "verify-full"}}, "localhost", "7", "db")
	require.NoError(t, err)
	require.Equal(t, "localhost", cfg.TLSConfig.ServerName)
	for want, params := range map[string]map[string]string{
		"host is not allowed":     {"host": "localhost"},
		"is not a parameter name": {"a='' host": "localhost"},
		"sslmode":                 {"sslmode": "on", "sslpassword": "hidden"},
	} {
		_, err := Driver{Params: params}.Describe()
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "hidden")
	}
}
