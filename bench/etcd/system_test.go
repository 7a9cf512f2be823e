package main

import (
	"context"
	"net"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/workloads"
)

// freeAddr returns an address where nobody listens.
func freeAddr(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	return l.Addr().String()
}

// start runs one node of etcd in this process and returns its address.
func start(t *testing.T) string {
	cfg := embed.NewConfig()
	cfg.Dir, cfg.LogLevel, cfg.LogOutputs = t.TempDir(), "error", []string{"stderr"}
	client, peer := url.URL{Scheme: "http", Host: freeAddr(t)}, url.URL{Scheme: "http", Host: freeAddr(t)}
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	cfg.InitialCluster = cfg.InitialClusterFromName(cfg.Name)
	e, err := embed.StartEtcd(cfg)
	require.NoError(t, err)
	t.Cleanup(e.Close)
	return client.Host
}

func TestOperations(t *testing.T) {
	ctx, addr := t.Context(), start(t)
	require.Eventually(t, func() bool { return System{}.Ready(ctx, addr) == nil }, 30*time.Second, 10*time.Millisecond)
	for _, s := range []System{{}, {Serializable: true}} {
		t.Run(s.Name(), func(t *testing.T) {
			c, err := kv.Dial(s.dial).Open(addr)
			require.NoError(t, err)
			defer c.Close()
			require.Implements(t, (*workloads.KV)(nil), c)
			do := func(op history.Op) (history.Value, error) {
				err := c.Invoke(ctx, "k", &op)
				return op.Out, err
			}
			seen, err := do(history.Op{F: history.Read})
			require.NoError(t, err)
			require.Equal(t, history.Nil, seen)
			_, err = do(history.Op{F: history.CAS, Arg: 1, Arg2: 2})
			require.Equal(t, harness.Mismatch(history.Nil), err)
			_, err = do(history.Op{F: history.CAS, Arg: history.Nil, Arg2: 1})
			require.NoError(t, err)
			_, err = do(history.Op{F: history.CAS, Arg: history.Nil, Arg2: 2})
			require.Equal(t, harness.Mismatch(1), err)
			_, err = do(history.Op{F: history.CAS, Arg: 1, Arg2: 2})
			require.NoError(t, err)
			_, err = do(history.Op{F: history.Write, Arg: 3})
			require.NoError(t, err)
			seen, err = do(history.Op{F: history.Read})
			require.NoError(t, err)
			require.Equal(t, history.Value(3), seen)
			_, err = do(history.Op{F: history.Delete})
			require.NoError(t, err)
			held, err := kv.Dial(s.dial).Inspect(ctx, addr, []string{"k"})
			require.NoError(t, err)
			require.False(t, held[0].Present)
		})
	}
}

// canceling is a node that gives every write up, though its client would still wait.
type canceling struct {
	etcdserverpb.UnimplementedKVServer
	writes atomic.Int64
	third  func() // called at the third write
}

func (s *canceling) Put(context.Context, *etcdserverpb.PutRequest) (*etcdserverpb.PutResponse, error) {
	if s.writes.Add(1) == 3 {
		s.third()
	}
	return nil, status.Error(codes.Canceled, "etcdserver: request canceled")
}

// Etcd's own client sends such a write again; ours must not, and does not know whether
// it happened.
func TestWriteIsSentOnce(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	node, server := &canceling{third: cancel}, grpc.NewServer()
	etcdserverpb.RegisterKVServer(server, node)
	go server.Serve(l)
	defer server.Stop()

	c, err := System{}.dial(l.Addr().String())
	require.NoError(t, err)
	defer c.Close()
	err = c.Put(ctx, "k", "1")
	require.ErrorContains(t, err, "canceled")
	require.False(t, harness.IsDefinite(err))
	require.EqualValues(t, 1, node.writes.Load())

	theirs, err := clientv3.New(clientv3.Config{Endpoints: []string{l.Addr().String()}, Logger: zap.NewNop()})
	require.NoError(t, err)
	defer theirs.Close()
	_, err = theirs.Put(ctx, "k", "1")
	require.Error(t, err)
	require.GreaterOrEqual(t, node.writes.Load(), int64(3), "without our options")
}

func TestRefusedConnectionIsDefinite(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	c, err := System{}.dial(freeAddr(t))
	require.NoError(t, err)
	defer c.Close()
	err = c.Put(ctx, "k", "1")
	require.ErrorContains(t, err, "refused")
	require.True(t, harness.IsDefinite(err))
}

func TestTxnRefusesWriteSkew(t *testing.T) {
	ctx, addr := t.Context(), start(t)
	require.Eventually(t, func() bool { return System{}.Ready(ctx, addr) == nil }, 30*time.Second, 10*time.Millisecond)
	c, err := kv.Dial(System{}.dial).Open(addr)
	require.NoError(t, err)
	defer c.Close()
	err = harness.Within(ctx, c, func(tx harness.Tx) error {
		require.NoError(t, tx.Do(ctx, &harness.Mop{F: history.ReadAll, Key: "x"}))
		require.NoError(t, harness.Transact(ctx, c, []harness.Mop{{F: history.Read, Key: "y"}, {F: history.Append, Key: "x", Value: 1}, {F: history.Append, Key: "x", Value: 2}}))
		return tx.Do(ctx, &harness.Mop{F: history.Write, Key: "y", Value: 3})
	})
	require.ErrorContains(t, err, "aborted")
	require.True(t, harness.IsDefinite(err))
	seen := []harness.Mop{{F: history.ReadAll, Key: "x"}, {F: history.Read, Key: "y"}}
	require.NoError(t, harness.Transact(ctx, c, seen))
	require.Equal(t, history.List{1, 2}, seen[0].List)
	require.Equal(t, history.Nil, seen[1].Value)
}

// serving returns a client of a new node.
func serving(t *testing.T, options map[string]string) client {
	addr := start(t)
	require.Eventually(t, func() bool { return System{}.Ready(t.Context(), addr) == nil }, 30*time.Second, 10*time.Millisecond)
	c, err := System{Options: options}.connect(addr)
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	return c
}

func TestPaddedValues(t *testing.T) {
	ctx, c := t.Context(), serving(t, map[string]string{"value-size": "600"})
	require.NoError(t, c.Put(ctx, "k", "1"))
	done, _, err := c.Swap(ctx, "k", "1", "2")
	require.NoError(t, err)
	require.True(t, done)
	value, err := c.Get(ctx, "k")
	require.NoError(t, err)
	require.Equal(t, "2", value)
	stored, err := c.KV.Get(ctx, "k")
	require.NoError(t, err)
	require.Len(t, stored.Kvs[0].Value, 600)
}

func TestSwapIgnoresPaddingThatVaries(t *testing.T) {
	c := serving(t, nil)
	sized := func(size string) context.Context {
		return harness.WithOpOptions(t.Context(), harness.OpOptions{Modes: map[string]string{"value-size": size}})
	}
	for _, size := range []string{"", "600"} {
		require.NoError(t, c.Put(sized(size), "k", "10"))
		for _, old := range []string{"1", "100", "11", "9", "10"} {
			done, _, err := c.Swap(sized("50"), "k", old, "2")
			require.NoError(t, err)
			require.Equal(t, old == "10", done, old)
		}
	}
}

func TestTxnReads(t *testing.T) {
	ctx, c := t.Context(), serving(t, nil)
	for mode, want := range map[string]history.Value{latest: 2, snapshot: 1, repeated: 1} {
		c.options = map[string]string{"txn-reads": mode}
		require.NoError(t, c.Put(ctx, "y", "1"))
		y := harness.Mop{F: history.Read, Key: "y"}
		err := harness.Within(ctx, c, func(tx harness.Tx) error {
			require.NoError(t, tx.Do(ctx, &harness.Mop{F: history.Read, Key: "x"}))
			require.NoError(t, c.Put(ctx, "y", "2"))
			return tx.Do(ctx, &y)
		})
		require.Equal(t, want, y.Value, mode)
		require.Equal(t, mode != latest, harness.IsDefinite(err), "%s: %v", mode, err)

		// Only a commit that repeats its reads needs the old revision.
		err = harness.Within(ctx, c, func(tx harness.Tx) error {
			require.NoError(t, tx.Do(ctx, &harness.Mop{F: history.Write, Key: "x", Value: 1}))
			require.NoError(t, c.Put(ctx, "y", "3"))
			_, err := c.compact(ctx, 0)
			return err
		})
		require.Equal(t, mode == repeated, harness.IsDefinite(err), "%s: %v", mode, err)
	}
}

func TestRecentChanges(t *testing.T) {
	ctx, c := t.Context(), serving(t, nil)
	for _, key := range []string{"a", "b", "a"} {
		require.NoError(t, c.Put(ctx, key, "1"))
	}
	facts, err := c.recentChanges(ctx)
	require.NoError(t, err)
	require.Equal(t, harness.Facts{
		"version 2 of a (created at revision 2)": "revision 4",
		"version 1 of b (created at revision 3)": "revision 3",
	}, facts)
}
