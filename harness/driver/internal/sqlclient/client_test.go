package sqlclient

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// serverError is an error of a given class.
type serverError Class

func (e serverError) Error() string { return fmt.Sprint("class ", int(e)) }

// fake is a cluster of three nodes whose addresses are their numbers.
type fake struct {
	mu      sync.Mutex
	primary string
	silent  string // a node that does not answer
	errs    map[string]error
	results map[string]Result
	log     []string // of statements in upper case, each after its node
	open    int      // connections

	unenforced bool   // see Dialect.RoleUnenforced
	demoteAt   string // the statement at which node 2 becomes the primary
}

var three = driver.Cluster{{Name: "a", Addr: "0", Serves: true}, {Name: "b", Addr: "1", Serves: true}, {Name: "c", Addr: "2", Serves: true}}

func (f *fake) driver(o Options) *Driver {
	return New(&Dialect{
		Name: "fake", Syntax: MySQL, Isolate: "isolate", Upstream: []string{"upstream"}, RoleUnenforced: f.unenforced,
		Ready: func(context.Context, Conn) error { return nil },
		Defaults: Options{Writes: ownNode, SQL: Statements{
			Read: "READ :key", Write: "WRITE :key :value", Delete: "DELETE :key", Insert: "INSERT :key :value", Swap: "SWAP :key :value :old",
			Append: "APPEND :key :value", Increment: "INCREMENT :key :value", Scan: "SCAN", Primary: "primary"}},
		Begin: func(string) string { return "BEGIN" },
		Classify: func(err error) Class {
			var e serverError
			errors.As(err, &e)
			return Class(e)
		},
		Dialer: func(Options) (Dial, error) { return f.dial, nil },
	}, o)
}

func (f *fake) dial(ctx context.Context, addr, _ string) (Conn, error) {
	if addr == f.silent {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.open++
	return fakeConn{f, addr}, nil
}

func (f *fake) client(t *testing.T, o Options, node int) *client {
	c, err := f.driver(o).Open(t.Context(), three, node)
	require.NoError(t, err)
	return c.(*client)
}

// sent returns and clears the log.
func (f *fake) sent() string {
	defer func() { f.log = nil }()
	return strings.Join(f.log, " ")
}

type fakeConn struct {
	*fake
	addr string
}

func (c fakeConn) Query(_ context.Context, sql string, _ ...string) (Result, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	word := strings.Fields(sql)[0]
	if word == c.demoteAt {
		c.primary = "2"
	}
	if word == "primary" {
		return rows(fmt.Sprint(c.addr == c.primary)), nil
	}
	if word == strings.ToUpper(word) {
		c.log = append(c.log, c.addr+word)
	}
	return c.results[word], c.errs[word]
}

func (c fakeConn) Exec(ctx context.Context, sql string, args ...string) (Result, error) {
	return c.Query(ctx, sql, args...)
}

func (c fakeConn) Prepare(context.Context, string) error { return nil }

func (c fakeConn) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open--
}

func rows(values ...string) (r Result) {
	for _, v := range values {
		r.Rows = append(r.Rows, []*string{&v})
	}
	return r
}

func TestOutcomeOfAChange(t *testing.T) {
	for _, c := range []struct {
		name       string
		autocommit bool
		at         string
		err        error
		definite   bool
		sent       string
		open       int
	}{
		{"broken at BEGIN", false, "BEGIN", serverError(Broken), true, "0BEGIN", 0},
		{"broken before COMMIT", false, "WRITE", serverError(Broken), true, "0BEGIN 0WRITE", 0},
		{"statement timed out", false, "WRITE", serverError(Ambiguous), true, "0BEGIN 0WRITE", 0},
		{"conflict before COMMIT", false, "WRITE", serverError(Conflict), true, "0BEGIN 0WRITE 0ROLLBACK", 1},
		{"broken at COMMIT", false, "COMMIT", serverError(Broken), false, "0BEGIN 0WRITE 0COMMIT", 0},
		{"ambiguous COMMIT", false, "COMMIT", serverError(Ambiguous), false, "0BEGIN 0WRITE 0COMMIT", 0},
		{"rejected COMMIT", false, "COMMIT", serverError(Rejected), true, "0BEGIN 0WRITE 0COMMIT", 0},
		{"conflict at COMMIT", false, "COMMIT", serverError(Conflict), true, "0BEGIN 0WRITE 0COMMIT 0ROLLBACK", 1},
		{"autocommit, broken", true, "WRITE", serverError(Broken), false, "0WRITE", 0},
		{"autocommit, ambiguous", true, "WRITE", serverError(Ambiguous), false, "0WRITE", 0},
		{"autocommit, not prepared", true, "WRITE", NotSent(serverError(Broken)), true, "0WRITE", 0},
		{"autocommit, conflict", true, "WRITE", serverError(Conflict), true, "0WRITE", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := &fake{errs: map[string]error{c.at: c.err}}
			err := f.client(t, Options{Autocommit: c.autocommit}, 0).Put(t.Context(), "k", "1")
			require.ErrorIs(t, err, c.err)
			require.Equal(t, c.definite, harness.IsDefinite(err))
			require.Equal(t, c.sent, f.sent())
			require.Equal(t, c.open, f.open)
		})
	}
}

func TestCommitIsDefiniteIfItCannotHaveCommitted(t *testing.T) {
	write := &harness.Mop{F: history.Write, Key: "k", Value: 1}
	begin := func(f *fake) harness.Tx {
		tx, err := f.client(t, Options{}, 0).Begin(t.Context())
		require.NoError(t, err)
		return tx
	}
	f := &fake{results: map[string]Result{"COMMIT": {RolledBack: true}}}
	require.True(t, harness.IsDefinite(begin(f).Commit(t.Context())))

	f = &fake{}
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	require.True(t, harness.IsDefinite(begin(f).Commit(expired)))
	require.Equal(t, "0BEGIN", f.sent())
	require.Zero(t, f.open)

	f = &fake{errs: map[string]error{"WRITE": serverError(Conflict), "ROLLBACK": serverError(Conflict)}}
	tx := begin(f)
	require.Error(t, tx.Do(t.Context(), write))
	require.Error(t, tx.Do(t.Context(), write))
	require.True(t, harness.IsDefinite(tx.Commit(t.Context())))
	require.Equal(t, "0BEGIN 0WRITE 0ROLLBACK", f.sent())
	require.Zero(t, f.open, "a failed rollback closes the connection")
}

func TestRouting(t *testing.T) {
	for _, c := range []struct {
		o             Options
		reads, writes int
	}{
		{Options{}, 1, 1},
		{Options{Writes: primary}, 2, 2},
		{Options{Writes: primary, ReadIsolation: "read committed"}, 2, 2},
		{Options{Writes: primary, Reads: ownNode}, 1, 2},
	} {
		f := &fake{primary: "2"}
		client := f.client(t, c.o, 1)
		for fn, want := range map[history.F]int{history.Read: c.reads, history.Write: c.writes} {
			op, mops := history.Op{F: fn}, []harness.Mop{{F: history.Read}, {F: fn}}
			require.NoError(t, client.Invoke(t.Context(), "k", &op))
			require.NoError(t, client.Transact(t.Context(), mops))
			server, _ := op.Server()
			require.Equal(t, []int{want, want}, []int{server, *mops[0].Server})
			require.False(t, slices.ContainsFunc(strings.Fields(f.sent()), func(s string) bool { return int(s[0]-'0') != want }))
		}
		require.NoError(t, client.Close())
		require.Zero(t, f.open)
	}
}

func TestBankReadsOnReplicas(t *testing.T) {
	f := &fake{primary: "2"}
	c, err := workloads.TxnBank(workloads.BankOptions{Accounts: 2}).Over(only{client: f.client(t, Options{Writes: primary, Reads: ownNode}, 1)}).Open(t.Context(), nil, 1)
	require.NoError(t, err)
	_, err = c.(harness.Lister).InvokeAll(t.Context(), "b", &history.Op{F: history.ReadAll})
	require.NoError(t, err)
	require.Equal(t, "1BEGIN 1READ 1READ 1COMMIT", f.sent())
}

// only is a system that has one client.
type only struct {
	harness.System
	client harness.Client
}

func (o only) Open(context.Context, harness.World, int) (harness.Client, error) { return o.client, nil }

func TestFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{primary: "0"}
		c := f.client(t, Options{Writes: primary, Autocommit: true}, 0)
		f.primary, f.silent, f.errs = "2", "0", map[string]error{"WRITE": serverError(Broken)}
		require.Error(t, c.Put(t.Context(), "k", "1"))
		f.errs = nil
		require.NoError(t, c.Put(t.Context(), "k", "2"))
		require.Equal(t, "0WRITE 2WRITE", f.sent())
		require.Equal(t, 1, f.open)

		f = &fake{}
		_, err := f.driver(Options{Writes: primary}).Open(t.Context(), three, 0)
		require.ErrorContains(t, err, "no primary was found (n0: the node is a replica; n1:")
		require.Zero(t, f.open)
	})
}

func TestNoChangeIsCommittedOnAReplica(t *testing.T) {
	for autocommit, sent := range map[bool]string{false: "1BEGIN 1WRITE", true: ""} {
		f := &fake{primary: "0", unenforced: true}
		c := f.client(t, Options{Autocommit: autocommit}, 1)
		err := c.Put(t.Context(), "k", "1")
		require.ErrorContains(t, err, "set the driver's writes to primary")
		require.True(t, harness.IsDefinite(err))
		require.Equal(t, sent, f.sent())
		require.Zero(t, f.open)
		require.NoError(t, c.Transact(t.Context(), []harness.Mop{{F: history.Read}}), "the own node may serve reads")
	}
}

func TestDemotion(t *testing.T) {
	invoke := func(f history.F) func(*client) error {
		return func(c *client) error { return c.Invoke(t.Context(), "k", &history.Op{F: f, Arg: history.Nil}) }
	}
	transact := func(f history.F) func(*client) error {
		return func(c *client) error { return c.Transact(t.Context(), []harness.Mop{{F: f}}) }
	}
	for _, tc := range []struct {
		do       func(*client) error
		at, sent string
	}{
		{invoke(history.Read), "READ", "0READ"},
		{invoke(history.Write), "WRITE", "0BEGIN 0WRITE"},
		{invoke(history.Write), "COMMIT", "0BEGIN 0WRITE 0COMMIT"},
		{invoke(history.CAS), "INSERT", "0BEGIN 0INSERT 0ROLLBACK"},
		{transact(history.Read), "READ", "0BEGIN 0READ"},
		{transact(history.Append), "APPEND", "0BEGIN 0APPEND"},
	} {
		f := &fake{primary: "0", unenforced: true, demoteAt: tc.at}
		f.errs = map[string]error{"INSERT": serverError(Duplicate)}
		c := f.client(t, Options{Writes: primary}, 0)
		err := tc.do(c)
		require.ErrorContains(t, err, "a replica", tc.sent)
		require.Equal(t, tc.at != "COMMIT", harness.IsDefinite(err), tc.sent)
		require.Equal(t, tc.sent, f.sent())
		require.NoError(t, c.Put(t.Context(), "k", "1"))
		require.Equal(t, "2BEGIN 2WRITE 2COMMIT", f.sent())
	}
}

func TestUnsupportedLevelEndsTheSetup(t *testing.T) {
	f := &fake{primary: "0", errs: map[string]error{"isolate": serverError(Unsupported)}}
	err := f.driver(Options{}).Setup(t.Context(), three)
	require.ErrorIs(t, err, errors.ErrUnsupported)
	require.ErrorContains(t, err, "serializable: set the driver's isolation to another, such as repeatable-read")
	f.errs["isolate"] = serverError(Ambiguous)
	require.NoError(t, f.driver(Options{}).Setup(t.Context(), three), "another error may be temporary")
}

func TestLeader(t *testing.T) {
	for upstream, want := range map[string]int{"c": 2, "elsewhere": -1, "": -1} {
		d := (&fake{primary: "2", results: map[string]Result{"upstream": rows(upstream)}}).driver(Options{})
		for node, want := range []int{want, want, 2} {
			got, err := d.Leader(t.Context(), three, node)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
	}
}

func TestGarbage(t *testing.T) {
	for _, r := range []Result{rows("x"), rows(""), rows("[1,"), rows("1", "1"), rows("[1]", "[1]")} {
		c := (&fake{results: map[string]Result{"READ": r}}).client(t, Options{}, 0)
		mops := []harness.Mop{{F: history.Read}, {F: history.ReadAll}}
		require.NoError(t, c.Transact(t.Context(), mops))
		require.Equal(t, history.Garbage, mops[0].Value)
		require.Equal(t, history.List{history.Garbage}, mops[1].List)
		require.ErrorIs(t, c.Invoke(t.Context(), "k", &history.Op{F: history.Read}), harness.ErrGarbled)
		_, err := c.InvokeAll(t.Context(), "k", &history.Op{F: history.ReadAll})
		require.ErrorIs(t, err, harness.ErrGarbled)
	}
}

func TestWorkloads(t *testing.T) {
	var _ workloads.KV = (*client)(nil)
	for _, name := range supported {
		w, err := workloads.ByName(name)
		require.NoError(t, err)
		f := new(fake)
		c := f.client(t, Options{Autocommit: true}, 0)
		ctx := harness.WithDataType(t.Context(), w.Make(workloads.Options{}).Type)
		want := map[string]string{"set": "0APPEND", "append": "0APPEND", "counter": "0INCREMENT"}[name]
		for _, key := range []string{"n0", "s0", "hits"} {
			err := c.Invoke(ctx, key, &history.Op{F: history.Add, Arg: 1})
			require.Equal(t, slices.Contains(native, name), err == nil, name)
			require.Equal(t, want, f.sent(), "%s, key %s", name, key)
			read := history.Op{F: history.Read}
			require.NoError(t, c.Invoke(ctx, key, &read))
			require.Equal(t, name == "counter", read.Out == 0, "only an absent counter reads as 0")
			f.sent()
		}
	}
}

func TestInvalidOptions(t *testing.T) {
	for want, o := range map[string]Options{
		"did you mean serializable?":                 {Isolation: "serialisable"},
		`read-isolation "snapshot"`:                  {ReadIsolation: "snapshot"},
		`writes "leader"`:                            {Writes: "leader"},
		`reads "any"`:                                {Reads: "any"},
		"session has an empty statement":             {Session: []string{" "}},
		"sql.swap: the placeholder :old is missing":  {SQL: Statements{Swap: ":key :value"}},
		"sql.commit: unknown placeholder :key: this": {SQL: Statements{Commit: "COMMIT :key"}},
	} {
		d := new(fake).driver(o)
		_, err := d.Describe()
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, d.Ready(t.Context(), three, 0), want)
	}
	info, err := new(fake).driver(Options{Isolation: "READ COMMITTED", Password: "p"}).Describe()
	require.NoError(t, err)
	require.Equal(t, "fake, read-committed", info.Name)
	require.Equal(t, []string{"p"}, info.Secrets)
}
