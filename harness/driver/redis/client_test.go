package redis

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

var _ workloads.KV = (*client)(nil)

// The classes follow https://redis.io/docs/latest/develop/reference/errors/common/ and the checks that
// the server makes before it runs a command.
func TestOutcomeOfAChange(t *testing.T) {
	for reply, want := range map[string]string{
		"+OK": "ok",
		"-READONLY You can't write against a read only replica.":                             "fail",
		"-READONLY You can't write against a read only replica. script: a1, on @user_script": "fail",
		"-LOADING Redis is loading the dataset in memory":                                    "fail",
		"-MASTERDOWN Link with MASTER is down":                                               "fail",
		"-NOREPLICAS Not enough good replicas to write.":                                     "fail",
		"-OOM command not allowed when used memory > 'maxmemory'.":                           "fail",
		"-MISCONF Errors writing to the AOF file: No space left on device":                   "fail",
		"-BUSY Redis is busy running a script.":                                              "fail",
		"-NOAUTH Authentication required.":                                                   "fail",
		"-WRONGTYPE Operation against a key holding the wrong kind of value":                 "fail",
		"-ERR unknown command 'SET'":                                                         "fail",
		"-ERR Error running script (call to f_a1): @user_script:1: -READONLY":                "unknown",
		"-ERR timed out waiting for a quorum":                                                "unknown",
		"-UNBLOCKED force unblock from blocking operation":                                   "unknown",
		"-MOVED 1 n1:6379": "unknown",
		"-CLUSTERDOWN":     "unknown",
		"-OOMPH":           "unknown",
		"?":                "unknown",
		hangUp:             "unknown",
	} {
		f := newFake(t, script{"SET": reply, "EVAL": reply})
		c := open(t, Driver{}, clusterOf(1, f), 0)
		assert.Equal(t, want, outcome(c.Put(t.Context(), "k", "1")), reply)
		_, _, err := c.Swap(t.Context(), "k", "1", "2")
		assert.Equal(t, want, outcome(err), reply)
		assert.Equal(t, []string{"SET k 1", "EVAL swap 1 k 1 2"}, f.commands(), "each change is sent once")
	}
}

func TestOutcomeOfWait(t *testing.T) {
	for reply, want := range map[string]string{
		":2": "ok", ":3": "ok", ":1": "unknown", hangUp: "unknown",
		"-UNBLOCKED force unblock from blocking operation, instance state changed": "unknown",
		"-ERR WAIT cannot be used with replica instances.":                         "unknown",
		"-LOADING Redis is loading the dataset in memory":                          "unknown",
	} {
		f := newFake(t, script{"SET": "+OK", "WAIT": reply})
		c := open(t, Driver{Wait: Wait{Replicas: 2, Timeout: 1500 * time.Microsecond}}, clusterOf(1, f), 0)
		assert.Equal(t, want, outcome(c.Put(t.Context(), "k", "1")), reply)
		assert.Equal(t, []string{"SET k 1", "WAIT 2 2"}, f.commands())
	}
}

func TestOutcomeOfATransaction(t *testing.T) {
	for _, tc := range []struct {
		name, command, reply, want, text string
	}{
		{"committed", "EXEC", array(":1", bulks("4", "5"), "$-1"), "ok", ""},
		{"MULTI rejected", "MULTI", "-LOADING", "fail", "LOADING"},
		{"MULTI unanswered", "MULTI", hangUp, "fail", "EOF"},
		{"not queued", "RPUSH", "-READONLY", "fail", "(RPUSH: READONLY)"},
		{"EXEC unanswered", "EXEC", hangUp, "unknown", "EOF"},
		{"error inside EXEC", "EXEC", array(":1", "-WRONGTYPE", "$-1"), "unknown", "not rolled back"},
		{"too few results", "EXEC", array(":1"), "unknown", "for 3 commands"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := newFake(t, script{"MULTI": "+OK", "RPUSH": "+QUEUED", "LRANGE": "+QUEUED", "GET": "+QUEUED", "EXEC": "-EXECABORT Transaction discarded"})
			f.set(tc.command, tc.reply)
			txn := []harness.Mop{{F: history.Append, Key: "a", Value: 5}, {F: history.ReadAll, Key: "a"}, {F: history.Read, Key: "b"}}
			err := open(t, Driver{}, clusterOf(1, f), 0).Transact(t.Context(), txn)
			require.Equal(t, tc.want, outcome(err))
			assert.Equal(t, new(0), txn[0].Server)
			if tc.command == "MULTI" {
				assert.Equal(t, []string{"MULTI"}, f.commands(), "nothing may run outside the transaction")
			}
			if err != nil {
				assert.ErrorContains(t, err, tc.text)
				return
			}
			assert.Equal(t, history.List{4, 5}, txn[1].List)
			assert.Equal(t, history.Nil, txn[2].Value)
		})
	}
}

func TestCompareAndSetWithoutScripts(t *testing.T) {
	f := newFake(t, script{"WATCH": "+OK", "UNWATCH": "+OK", "GET": bulk("1"), "MULTI": "+OK", "SET": "+QUEUED", "EXEC": array("+OK")})
	c := open(t, Driver{Commands: noScripts}, clusterOf(1, f), 0)
	cas := func(old history.Value) error {
		return c.Invoke(t.Context(), "k", &history.Op{F: history.CAS, Arg: old, Arg2: 2})
	}
	require.NoError(t, cas(1))
	assert.Equal(t, []string{"WATCH k", "GET k", "MULTI", "SET k 2", "EXEC"}, f.commands())

	saw, _ := harness.Saw(cas(7))
	assert.EqualValues(t, 1, saw)
	assert.Equal(t, []string{"WATCH k", "GET k", "UNWATCH"}, f.commands())

	f.set("EXEC", "*-1")
	err := cas(1)
	_, compared := harness.Saw(err)
	assert.Equal(t, "fail", outcome(err))
	assert.False(t, compared, "the key may have been rewritten with the expected value")
}

func TestContextEndsACommand(t *testing.T) {
	f := newFake(t, script{"SET": silent})
	c := open(t, Driver{}, clusterOf(1, f), 0)
	ctx, cancel := context.WithCancel(t.Context())
	f.onCommand(cancel)
	err := c.Put(ctx, "k", "1")
	assert.ErrorIs(t, err, context.Canceled)
	assert.Equal(t, "unknown", outcome(err))
	assert.Equal(t, "fail", outcome(c.Put(ctx, "k", "2")), "nothing is sent after the context has ended")
}

func TestBasicServerGetsOnlyGetSetAndDel(t *testing.T) {
	for _, d := range []Driver{{}, {Commands: basic}} {
		f := newFake(t, script{"GET": "$-1", "GET k": bulk("1"), "GET empty": bulk(""), "SET": "+OK", "DEL": ":1"})
		cluster, ctx := clusterOf(1, f), t.Context()
		require.NoError(t, errors.Join(d.Ready(ctx, cluster, 0), d.Setup(ctx, cluster)))
		c := open(t, d, cluster, 0)
		require.NoError(t, errors.Join(c.Put(ctx, "k", "1"), c.Delete(ctx, "k")))
		held, err := d.Inspect(ctx, cluster, 0, []string{"k", "none", "empty"})
		require.NoError(t, err)
		assert.Equal(t, []harness.Replica{{Present: true, Value: 1}, {Value: history.Nil}, {Present: true, Value: history.Garbage}}, held)
		assert.Equal(t, []string{"GET ready", "GET ready", "SET k 1", "DEL k", "GET k", "GET none", "GET empty"}, f.commands())
		_, err = d.Version(ctx, cluster, 0)
		assert.ErrorIs(t, err, errors.ErrUnsupported)
	}
}

func TestNativeWorkloadsUseTheirCommands(t *testing.T) {
	want := map[string][]string{
		"set": {"SMEMBERS", "SADD"}, "counter": {"GET", "INCRBY"}, "append": {"LRANGE", "RPUSH"},
		"queue": {"LPOP", "RPUSH"}, "stack": {"RPOP", "RPUSH"}, "unique-ids": {"INCR"},
		"register": {"GET", "SET"}, "cas-register": {"GET", "SET", "EVAL"},
	}
	info, err := Driver{}.Describe()
	require.NoError(t, err)
	f := newFake(t, script{"SMEMBERS": "*0", "LRANGE": "*0", "GET": "$-1", "LPOP": "$-1", "RPOP": "$-1", "EVAL": bulk("1"),
		"SADD": ":1", "INCRBY": ":1", "INCR": ":1", "RPUSH": ":1", "SET": "+OK"})
	c := open(t, Driver{}, clusterOf(1, f), 0)
	for _, name := range append(info.Native, "register", "cas-register") {
		w, err := workloads.ByName(name)
		require.NoError(t, err)
		ctx := harness.WithDataType(t.Context(), w.Make(workloads.Options{}).Type)
		for _, key := range []string{"n0", "s0", "l0", "name"} {
			var got []string
			for _, kind := range w.Kinds {
				op := history.Op{F: kind, Arg: 1, Arg2: 2}
				if kind.ReturnsList() {
					_, err = c.InvokeAll(ctx, key, &op)
				} else {
					err = c.Invoke(ctx, key, &op)
				}
				require.NoError(t, err)
				if kind == history.Read {
					assert.Equal(t, name == "counter", op.Out == 0, "only an absent counter reads as 0")
				}
				got = append(got, strings.Fields(f.commands()[0])[0])
			}
			assert.Equal(t, want[name], got, "%s, key %s", name, key)
		}
	}
	assert.ErrorContains(t, c.Invoke(t.Context(), "n0", &history.Op{F: history.Add}), "data type register")
	assert.Empty(t, f.commands())
}

func TestWrongPasswordIsPermanentAndNotRepeated(t *testing.T) {
	for _, s := range []script{{"AUTH": "-WRONGPASS invalid username-password pair"}, {}} {
		f := newFake(t, s)
		err := Driver{User: "u", Password: "hunter2"}.Ready(t.Context(), clusterOf(1, f), 0)
		require.ErrorIs(t, err, errors.ErrUnsupported)
		assert.NotContains(t, err.Error(), "hunter2")
		assert.Equal(t, []string{"AUTH u hunter2"}, f.commands())
	}
}

func TestSetupReportsWhatWaitingCannotResolve(t *testing.T) {
	for reply, text := range map[string]string{"-NOAUTH": "password", "-DENIED": "protected mode", "-MOVED 1 n1:6379": "Redis Cluster"} {
		server := newFake(t, script{"GET": reply, "INFO": "+cluster_enabled:1", "CLUSTER INFO": "+cluster_state:fail"})
		assert.ErrorContains(t, Driver{}.Setup(t.Context(), clusterOf(1, server)), text)
	}
}

func TestInvalidOptions(t *testing.T) {
	for text, d := range map[string]Driver{
		`topology is "ring"`:       {Topology: "ring"},
		`reads is "any"`:           {Reads: "any"},
		"the topology is replicas": {Topology: replicas, Sentinel: Sentinel{Master: "m"}},
		"topology standalone":      {Commands: basic, Topology: clustered},
		"neither ROLE nor WAIT":    {Commands: basic, Topology: replicas},
		"needs a password":         {User: "u"},
	} {
		_, err := d.Describe()
		assert.ErrorContains(t, err, text)
	}
}

func TestQuery(t *testing.T) {
	f := newFake(t, script{`CONFIG SET save  a "b" c d`: array("+OK", bulks("x", "y"), ":3")})
	got, err := Driver{}.Query(t.Context(), clusterOf(1, f), 0, `CONFIG SET  save "" 'a "b"' "c\x20d"`)
	require.NoError(t, err)
	assert.Equal(t, "OK\nx\ty\n3", got)
	for _, bad := range []string{" ", `GET "k`, `GET 'k`, `"" k`} {
		_, err := Driver{}.Query(t.Context(), clusterOf(1, f), 0, bad)
		assert.ErrorIs(t, err, errors.ErrUnsupported, bad)
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`SET k "a\tb" 'c d'`)
	f.Add(`"`)
	f.Fuzz(func(t *testing.T, request string) {
		words, err := split(request)
		if err != nil {
			return
		}
		quoted := slices.Clone(words)
		for i := range quoted {
			quoted[i] = strconv.Quote(quoted[i])
		}
		again, err := split(strings.Join(quoted, " "))
		require.NoError(t, err)
		require.Equal(t, words, again)
	})
}
