package adopt

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

type containerID string

func (id containerID) GetContainerID() string { return string(id) }

func TestNewRejectsBadInput(t *testing.T) {
	valid, a := Config{Driver: redis.Driver{}}, containerID("a")
	blind := Config{Driver: http.Driver{}, Port: 80, Promises: []subject.Promise{{Claim: "converges"}}}
	both := Config{Driver: redis.Driver{}, Connect: func(context.Context, string) (workloads.KV, error) { return nil, nil }}
	for want, c := range map[string]struct {
		cfg        Config
		containers []Container
	}{
		"exactly one of":       {both, []Container{a}},
		"without a client":     {Config{Port: 1, Promises: blind.Promises}, []Container{a}},
		"set Config.Port":      {Config{Driver: http.Driver{}}, []Container{a}},
		"converges cannot be":  {blind, []Container{a}},
		"no containers":        {valid, nil},
		"container 0 is nil":   {valid, []Container{nil}},
		"container 1 is nil":   {valid, []Container{a, (*containerID)(nil)}},
		"0 and 1 are the same": {valid, []Container{a, a}},
	} {
		_, err := New(t.Context(), c.cfg, c.containers...)
		require.ErrorContains(t, err, want)
	}
}

// keyLog is a store with transactions that records the keys of all operations.
type keyLog struct {
	kv.Store
	harness.Tx
	keys []string
}

func (l *keyLog) Put(_ context.Context, key, _ string) error {
	l.keys = append(l.keys, key)
	return nil
}

func (l *keyLog) Get(ctx context.Context, key string) (string, error) { return "", l.Put(ctx, key, "") }

func (l *keyLog) Swap(ctx context.Context, key, _, _ string) (bool, string, error) {
	return true, "", l.Put(ctx, key, "")
}

func (l *keyLog) InvokeOpen(ctx context.Context, key, _ string) (string, error) {
	return l.Get(ctx, key)
}

func (l *keyLog) Begin(context.Context) (harness.Tx, error)    { return l, nil }
func (l *keyLog) Do(ctx context.Context, m *harness.Mop) error { return l.Put(ctx, m.Key, "") }
func (l *keyLog) Commit(context.Context) error                 { return nil }

func TestClientPrefixesKeys(t *testing.T) {
	ctx, log := t.Context(), new(keyLog)
	c := &client{
		prefix: "p-",
		addr:   func() string { return "node" },
		open:   func(context.Context) (harness.Client, error) { return kv.New(log), nil },
	}
	succeeds := func(_ any, err error) { require.NoError(t, err) }
	require.NoError(t, c.Invoke(ctx, "a", &history.Op{F: history.Write}))
	require.NoError(t, c.Put(ctx, "b", "1"))
	succeeds(c.Get(ctx, "c"))
	succeeds(c.CAS(ctx, "d", "", "1"))
	succeeds(c.InvokeOpen(ctx, "e", "1"))
	txn := []harness.Mop{{Key: "f"}, {Key: "g"}}
	require.NoError(t, c.Transact(ctx, txn))
	tx, err := c.BeginReadOnly(ctx)
	require.NoError(t, err)
	require.NoError(t, tx.Do(ctx, &txn[0]))

	require.Equal(t, []string{"p-a", "p-b", "p-c", "p-d", "p-e", "p-f", "p-g", "p-f"}, log.keys)
	require.Equal(t, []harness.Mop{{Key: "f"}, {Key: "g"}}, txn)
}

func TestDefaultPromisesCanBeChecked(t *testing.T) {
	info, err := connector{}.Describe()
	require.NoError(t, err)
	promises, err := Config{}.promises(info, 3)
	require.NoError(t, err)
	require.Equal(t, []subject.Promise{{Claim: "linearizable"}, {Claim: "no-lost-write"}, {Claim: "recovers"}}, promises)
}

// fullKV is a user's client with all optional methods.
type fullKV struct {
	workloads.KV
	deleted string
}

func (*fullKV) Now(context.Context) (time.Time, error) { return time.Unix(7, 0), nil }

func (f *fullKV) Delete(_ context.Context, key string) error {
	f.deleted = key
	return nil
}

func TestConnectKeepsOptionalMethods(t *testing.T) {
	open := func(own workloads.KV, deletes bool) harness.Client {
		connect := func(context.Context, string) (workloads.KV, error) { return own, nil }
		d, err := Config{Connect: connect, Deletes: deletes}.driver()
		require.NoError(t, err)
		info, err := d.Describe()
		require.NoError(t, err)
		require.Equal(t, deletes, info.Deletes)
		c := &client{
			prefix: "p-",
			addr:   func() string { return "node" },
			open:   func(ctx context.Context) (harness.Client, error) { return d.Open(ctx, driver.Cluster{{}}, 0) },
		}
		require.NoError(t, c.connect(t.Context()))
		return c.withClock()
	}
	require.NotImplements(t, (*workloads.Clock)(nil), open(struct{ workloads.KV }{}, false))

	own := new(fullKV)
	c := open(own, true)
	require.NoError(t, c.Invoke(t.Context(), "a", &history.Op{F: history.Delete}))
	require.Equal(t, "p-a", own.deleted)
	now, err := c.(workloads.Clock).Now(t.Context())
	require.NoError(t, err)
	require.Equal(t, time.Unix(7, 0), now)
}

func TestOnlyOwnClientsCanUseDifferentServers(t *testing.T) {
	adopted := &linked.Adopted{Containers: []linked.AdoptedContainer{{Ports: []int{5432}}, {Ports: []int{6379}}}}
	require.ErrorContains(t, checkPorts(adopted, 5432), "container 1")
	adopted.NoClients = true
	require.NoError(t, checkPorts(adopted, 5432))
	require.Equal(t, []int{6379}, (&system{adopted: adopted}).Container(1, nil).Ports)
	require.ErrorContains(t, checkPorts(adopted, 80), "does not publish port 80")
	adopted.Containers[1].Ports = nil
	require.ErrorContains(t, checkPorts(adopted, 5432), "container 1")
}
