//go:build nightly

package redis

import (
	"errors"
	"net"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// startServer starts the installed redis-server on loopback, and returns a driver for it.
func startServer(t *testing.T) (Driver, driver.Cluster) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	d, c := Driver{Password: "secret"}, driver.Cluster{{Name: "n0", Addr: l.Addr().String(), Serves: true}}
	require.NoError(t, l.Close())
	_, port, _ := net.SplitHostPort(c[0].Addr)
	need.Program(t, "redis-server")
	server := exec.CommandContext(t.Context(), "redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", t.TempDir(), "--save", "", "--requirepass", d.Password)
	require.NoError(t, server.Start(), "on Debian: apt-get install redis-server")
	t.Cleanup(func() { server.Wait() })
	require.Eventually(t, func() bool { return d.Ready(t.Context(), c, 0) == nil }, time.Minute, 10*time.Millisecond)
	return d, c
}

func TestServerPerformsEveryOperation(t *testing.T) {
	d, cluster := startServer(t)
	ctx := t.Context()
	types := map[string]harness.DataType{"n0": harness.TypeCounter, "s0": harness.TypeSet, "l0": harness.TypeList}
	for _, d.Commands = range []string{allCommands, noScripts} {
		_, err := d.Query(ctx, cluster, 0, "FLUSHALL")
		require.NoError(t, err)
		c := open(t, d, cluster, 0)
		for _, step := range []struct {
			key             string
			f               history.F
			arg, arg2, want history.Value
		}{
			{"k0", history.CAS, history.Nil, 1, 0}, {"k0", history.CAS, 1, 2, 0}, {"k0", history.Read, 0, 0, 2},
			{"n0", history.Add, 2, 0, 0}, {"n0", history.Add, 3, 0, 0}, {"n0", history.Read, 0, 0, 5},
			{"s0", history.Add, 9, 0, 0}, {"s0", history.Add, 8, 0, 0}, {"l0", history.Add, 9, 0, 0}, {"l0", history.Add, 8, 0, 0},
			{"q0", history.Enqueue, 1, 0, 0}, {"q0", history.Enqueue, 2, 0, 0}, {"q0", history.Dequeue, 0, 0, 1},
			{"q0", history.Push, 3, 0, 0}, {"q0", history.Pop, 0, 0, 3}, {"q1", history.Pop, 0, 0, history.Nil},
			{"u0", history.Generate, 0, 0, 1},
		} {
			op := history.Op{F: step.f, Arg: step.arg, Arg2: step.arg2}
			require.NoError(t, c.Invoke(harness.WithDataType(ctx, types[step.key]), step.key, &op), step)
			assert.Equal(t, step.want, op.Out, step)
		}
		saw, _ := harness.Saw(c.Invoke(ctx, "k0", &history.Op{F: history.CAS, Arg: history.Nil, Arg2: 3}))
		assert.EqualValues(t, 2, saw)
		txn := []harness.Mop{{F: history.Append, Key: "l0", Value: 7}, {F: history.ReadAll, Key: "l0"}, {F: history.Read, Key: "k0"}}
		require.NoError(t, c.Transact(ctx, txn))
		assert.Equal(t, history.List{9, 8, 7}, txn[1].List)
		held, err := d.Inspect(ctx, cluster, 0, []string{"s0", "k0", "l0", "k1"})
		require.NoError(t, err)
		assert.Equal(t, []harness.Replica{{Present: true, Values: history.List{8, 9}}, {Present: true, Value: 2},
			{Present: true, Values: history.List{9, 8, 7}}, {Value: history.Nil}}, held)
	}
	version, err := d.Version(ctx, cluster, 0)
	require.NoError(t, err)
	assert.Regexp(t, `^redis \d.*\nappendonly "no"\n`, version)
	assert.ErrorIs(t, Driver{}.Ready(ctx, cluster, 0), errors.ErrUnsupported)
	assert.ErrorIs(t, Driver{Password: "wrong"}.Ready(ctx, cluster, 0), errors.ErrUnsupported)
}

// A change that is reported as failed must have left no trace, and an unknown one here has left one.
func TestServerErrorsHaveTheirClass(t *testing.T) {
	silent := newFake(t, script{"PING": silent, "AUTH": silent})
	_, port, _ := net.SplitHostPort(silent.addr)
	for code, commands := range map[string][]string{
		"OOM":        {"CONFIG SET maxmemory 1"},
		"NOREPLICAS": {"CONFIG SET min-replicas-to-write 1"},
		"READONLY":   {"REPLICAOF 127.0.0.1 " + port},
		"MASTERDOWN": {"CONFIG SET replica-read-only no replica-serve-stale-data no", "REPLICAOF 127.0.0.1 " + port},
		"only 0 of":  nil,
	} {
		t.Run(code, func(t *testing.T) {
			d, cluster := startServer(t)
			d.Wait = Wait{Replicas: 1, Timeout: time.Millisecond}
			query := func(text string) string {
				got, err := d.Query(t.Context(), cluster, 0, text)
				require.NoError(t, err)
				return got
			}
			for _, text := range commands {
				query(text)
			}
			want, keys := "fail", "0"
			if commands == nil {
				want, keys = "unknown", "3"
			}
			c := open(t, d, cluster, 0)
			_, swapErr := c.CAS(t.Context(), "a", "", "1")
			for _, err := range []error{swapErr, c.Put(t.Context(), "b", "1"), c.Transact(t.Context(), []harness.Mop{{F: history.Write, Key: "c", Value: 1}})} {
				assert.ErrorContains(t, err, code)
				assert.Equal(t, want, outcome(err), err)
			}
			query("REPLICAOF NO ONE")
			assert.Equal(t, keys, query("DBSIZE"))
		})
	}
}

func TestServerDemotionFailsARead(t *testing.T) {
	d, cluster := startServer(t)
	other := newFake(t, script{"PING": silent, "AUTH": silent})
	host, port, _ := net.SplitHostPort(other.addr)
	d.Topology, cluster = replicas, append(cluster, driver.Node{Name: host, Addr: other.addr})
	c := open(t, d, cluster, 0)
	require.NoError(t, c.Put(t.Context(), "k", "1"))
	_, err := d.Query(t.Context(), cluster, 0, "REPLICAOF "+host+" "+port)
	require.NoError(t, err)
	_, err = c.Get(t.Context(), "k")
	require.ErrorContains(t, err, "n0 is a replica of n1")
}
