//go:build nightly && linux

package sqlclient_test

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/mysql"
	"github.com/assay-chaos/assay/harness/driver/postgres"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

type sqlDriver interface {
	driver.Driver
	driver.Leader
	driver.Querier
	driver.Versioned
}

type sqlClient interface {
	harness.Lister
	harness.Transactor
	harness.Beginner
	workloads.KV
}

// database is a running server, and the driver for it.
type database struct {
	addr string
	with func(postgres.Driver) sqlDriver
}

func at(addr string) driver.Cluster { return driver.Cluster{{Addr: addr, Serves: true}} }

func (db database) driver(o postgres.Driver) sqlDriver {
	o.Database = "odd `\" name"
	return db.with(o)
}

func (db database) open(t *testing.T, addr string, o postgres.Driver) sqlClient {
	c, err := db.driver(o).Open(t.Context(), at(addr), 0)
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	return c.(sqlClient)
}

func (db database) query(t *testing.T, sql string) string {
	text, err := db.driver(postgres.Driver{}).Query(t.Context(), at(db.addr), 0, sql)
	assert.NoError(t, err)
	return text
}

func (db database) get(t *testing.T, key string) string {
	text, err := db.open(t, db.addr, postgres.Driver{}).Get(t.Context(), key)
	require.NoError(t, err)
	return text
}

func TestPostgreSQL(t *testing.T) {
	db := database{startPostgres(t), func(o postgres.Driver) sqlDriver { return o }}
	db.test(t, "synchronous_commit = on")
	t.Run("canceled wait for a standby", db.canceledWait)
}

func TestMariaDB(t *testing.T) {
	db := database{startMariaDB(t), func(o postgres.Driver) sqlDriver { return mysql.Driver(o) }}
	db.test(t, "innodb_lock_wait_timeout = 1")
	t.Run("read_only", db.readOnly)
}

// readOnly sets read_only under open connections of root, whom the server would still let write.
func (db database) readOnly(t *testing.T) {
	for _, o := range []postgres.Driver{{}, {Autocommit: true}, {Writes: "primary"}} {
		c := db.open(t, db.addr, o)
		require.NoError(t, c.Put(t.Context(), "demoted", "1"))
		db.query(t, "SET GLOBAL read_only = 1")
		err := c.Put(t.Context(), "demoted", "2")
		require.ErrorContains(t, err, "is a replica")
		require.True(t, harness.IsDefinite(err))
		require.Equal(t, "1", db.get(t, "demoted"))
		db.query(t, "SET GLOBAL read_only = 0")
	}
}

func (db database) test(t *testing.T, setting string) {
	ctx, d, c := t.Context(), db.driver(postgres.Driver{Writes: "primary"}), at(db.addr)
	require.Eventually(t, func() bool { return d.Ready(ctx, c, 0) == nil }, 2*time.Minute, 50*time.Millisecond)
	require.NoError(t, d.Setup(ctx, c))
	wrong := db.driver(postgres.Driver{SQL: postgres.Statements{Read: "SELECT x FROM assay_kv WHERE k = :key"}})
	require.ErrorContains(t, wrong.Setup(ctx, c), "sql.read")
	require.ErrorIs(t, db.driver(postgres.Driver{User: "unknown"}).Setup(ctx, c), errors.ErrUnsupported)
	leader, err := d.Leader(ctx, c, 0)
	require.NoError(t, err)
	require.Zero(t, leader)
	version, err := d.Version(ctx, c, 0)
	require.NoError(t, err)
	require.Contains(t, version, "\n"+setting+"\n")
	require.Equal(t, "1\tNULL\n2\ta", db.query(t, "DELETE FROM assay_kv; SELECT 1, NULL; SELECT 2, 'a'; DELETE FROM assay_kv"))
	_, err = d.Query(ctx, c, 0, "SELECT 1; SELECT x")
	require.Error(t, err)

	t.Run("operations", db.operations)
	t.Run("isolation", db.isolation)
	t.Run("lock timeout", db.lockTimeout)
	t.Run("cuts", db.cuts)
	t.Run("partition", db.partition)
}

func (db database) operations(t *testing.T) {
	const key = `it's "a" \key; :value $1 ?`
	types := map[string]harness.DataType{"n0": harness.TypeCounter, "s0": harness.TypeSet}
	for _, autocommit := range []bool{false, true} {
		db.query(t, "DELETE FROM assay_kv")
		c := db.open(t, db.addr, postgres.Driver{Autocommit: autocommit})
		for i, step := range []struct {
			key       string
			f         history.F
			arg, arg2 history.Value
			out       history.Value
			mismatch  bool
		}{
			{key: key, f: history.Read, out: history.Nil},
			{key: key, f: history.CAS, arg: 1, arg2: 2, mismatch: true},
			{key: key, f: history.CAS, arg: history.Nil, arg2: 1},
			{key: key, f: history.CAS, arg: history.Nil, arg2: 1, mismatch: true},
			{key: key, f: history.CAS, arg: 1, arg2: 1},
			{key: key, f: history.CAS, arg: 1, arg2: 2},
			{key: key, f: history.Read, out: 2},
			{key: key, f: history.Delete},
			{key: key, f: history.Read, out: history.Nil},
			{key: key, f: history.Write, arg: 3},
			{key: key, f: history.Write, arg: -4},
			{key: "n0", f: history.Read, out: 0},
			{key: "n0", f: history.Add, arg: 1},
			{key: "n0", f: history.Add, arg: 1},
			{key: "s0", f: history.Add, arg: 1},
			{key: "s0", f: history.Add, arg: 20},
		} {
			op := history.Op{F: step.f, Arg: step.arg, Arg2: step.arg2}
			err := c.Invoke(harness.WithDataType(t.Context(), types[step.key]), step.key, &op)
			if _, mismatch := harness.Saw(err); !mismatch || !step.mismatch {
				require.NoError(t, err, "step %d", i)
				require.False(t, step.mismatch, "step %d", i)
			}
			require.Equal(t, step.out, op.Out, "step %d", i)
		}
		mops := []harness.Mop{{F: history.Append, Key: "s0", Value: 3}, {F: history.ReadAll, Key: "s0"}, {F: history.Read, Key: "n0"}}
		require.NoError(t, c.Transact(t.Context(), mops))
		require.Equal(t, history.List{1, 20, 3}, mops[1].List)
		require.Equal(t, history.Value(2), mops[2].Value)
		db.query(t, "INSERT INTO assay_kv VALUES ('bad', '')")
		held, err := db.driver(postgres.Driver{}).Inspect(t.Context(), at(db.addr), 0, []string{key, "s0", "S0", "bad"})
		require.NoError(t, err)
		require.Equal(t, []harness.Replica{{Present: true, Value: -4}, {Present: true, Values: history.List{1, 20, 3}},
			{Value: history.Nil}, {Present: true, Value: history.Garbage}}, held)
	}
}

// isolation checks that the level reaches the server.
func (db database) isolation(t *testing.T) {
	other := db.open(t, db.addr, postgres.Driver{})
	for level, want := range map[string]history.Value{"read committed": 2, "repeatable-read": 1} {
		require.NoError(t, other.Put(t.Context(), "level", "1"))
		read := harness.Mop{F: history.Read, Key: "level"}
		require.NoError(t, harness.Within(t.Context(), db.open(t, db.addr, patient(db, level)), func(tx harness.Tx) error {
			require.NoError(t, tx.Do(t.Context(), &read))
			require.NoError(t, other.Put(t.Context(), "level", "2"))
			return tx.Do(t.Context(), &read)
		}))
		require.Equal(t, want, read.Value, level)
	}
}

// patient returns options under which a transaction may stay idle.
func patient(db database, level string) postgres.Driver {
	sql := "SET idle_transaction_timeout = 0"
	if _, ok := db.with(postgres.Driver{}).(postgres.Driver); ok {
		sql = "SET idle_in_transaction_session_timeout = 0"
	}
	return postgres.Driver{Isolation: level, Session: []string{sql}}
}

// lockTimeout checks that the statements before a lock timeout are not committed later.
func (db database) lockTimeout(t *testing.T) {
	holder, err := db.open(t, db.addr, patient(db, "")).Begin(t.Context())
	require.NoError(t, err)
	require.NoError(t, holder.Do(t.Context(), &harness.Mop{F: history.Write, Key: "locked", Value: 1}))
	c := db.open(t, db.addr, postgres.Driver{})
	err = c.Transact(t.Context(), []harness.Mop{{F: history.Write, Key: "before", Value: 1}, {F: history.Write, Key: "locked", Value: 2}})
	require.ErrorContains(t, err, "timeout")
	require.True(t, harness.IsDefinite(err))
	require.NoError(t, holder.Commit(t.Context()))
	require.NoError(t, c.Put(t.Context(), "after", "1"))
	require.Empty(t, db.get(t, "before"))
}

func (db database) cuts(t *testing.T) {
	p := startProxy(t, db.addr)
	for key, c := range map[string]struct {
		cut
		autocommit, definite bool
		stored               string
	}{
		"statement":  {cut{text: "statement", forward: true}, false, true, ""},
		"request":    {cut{text: "COMMIT"}, false, false, ""},
		"response":   {cut{text: "COMMIT", forward: true}, false, false, "[1]"},
		"autocommit": {cut{text: "autocommit", forward: true}, true, false, "[1]"},
	} {
		client := db.open(t, p.addr, postgres.Driver{Autocommit: c.autocommit})
		connections := p.accepted.Load()
		p.next.Store(&c.cut)
		err := client.Invoke(harness.WithDataType(t.Context(), harness.TypeList),
			key, &history.Op{F: history.Add, Arg: 1})
		require.Error(t, err, key)
		require.Equal(t, c.definite, harness.IsDefinite(err), key)
		require.NoError(t, client.Put(t.Context(), "next", "1"), key)
		require.Equal(t, c.stored, db.get(t, key), key)
		require.Equal(t, connections+1, p.accepted.Load(), "%s: only the next operation connects again", key)
	}
}

// partition loses a COMMIT without closing the connection.
func (db database) partition(t *testing.T) {
	p := startProxy(t, db.addr)
	c := db.open(t, p.addr, postgres.Driver{})
	ctx, cancel := context.WithCancel(t.Context())
	p.next.Store(&cut{text: "COMMIT", hang: cancel})
	err := c.Put(ctx, "abandoned", "1")
	require.ErrorIs(t, err, context.Canceled)
	require.False(t, harness.IsDefinite(err))
	require.Eventually(t, func() bool {
		stacks := make([]byte, 1<<20)
		all := string(stacks[:runtime.Stack(stacks, true)])
		return !strings.Contains(all, "jackc/pgx") && !strings.Contains(all, "go-sql-driver")
	}, 10*time.Second, 10*time.Millisecond, "a goroutine of the library remains")
	other := db.open(t, db.addr, postgres.Driver{})
	require.Eventually(t, func() bool { return other.Put(t.Context(), "abandoned", "2") == nil }, time.Minute, 10*time.Millisecond, "the lock remains")
	require.EqualValues(t, 1, p.accepted.Load(), "no cancel request is sent")
}

// canceledWait cancels a commit that waits for a standby. PostgreSQL then answers COMMIT.
func (db database) canceledWait(t *testing.T) {
	c := db.open(t, db.addr, postgres.Driver{})
	db.query(t, "ALTER SYSTEM SET synchronous_standby_names = 'missing'")
	db.query(t, "SELECT pg_reload_conf()")
	failed := make(chan error)
	go func() {
		var err error
		for err == nil { // until the setting applies
			err = c.Put(t.Context(), "unconfirmed", "1")
		}
		failed <- err
	}()
	require.Eventually(t, func() bool {
		return db.query(t, "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") == "t"
	}, time.Minute, 10*time.Millisecond)
	err := <-failed
	require.ErrorContains(t, err, "committed locally")
	require.False(t, harness.IsDefinite(err))
}
