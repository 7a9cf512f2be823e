//go:build unix

package exec

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// openNative returns a client of all native workloads, and a function that returns its latest request
// without the ID.
func openNative(t *testing.T, s script, supports ...string) (nativeClient, func() string) {
	d, _ := fake(t, s, supports...)
	d.Native = nativeWorkloads
	c, err := d.Open(t.Context(), cluster, 0)
	require.NoError(t, err)
	p := c.(nativeClient).process
	t.Cleanup(func() { p.kill(); <-p.exited })
	return c.(nativeClient), func() string {
		line, err := os.ReadFile(filepath.Join(d.Dir, latestRequest))
		require.NoError(t, err)
		return regexp.MustCompile(`^{"id":\d+,|}$`).ReplaceAllString(string(line), "")
	}
}

func TestNativeOperations(t *testing.T) {
	for _, c := range []struct {
		typ                 harness.DataType
		f                   history.F
		op, operands, reply string
		want                any
	}{
		{"queue", history.Enqueue, "enqueue", `,"value":"0"`, `"value": 3`, history.Nil},
		{"queue", history.Dequeue, "dequeue", "", `"value": "7"`, 7},
		{"queue", history.Dequeue, "dequeue", "", `"value": null`, history.Nil},
		{"stack", history.Push, "push", `,"value":"0"`, "", history.Nil},
		{"stack", history.Pop, "pop", "", `"value": ""`, history.Garbage},
		{"counter", history.Add, "add", `,"value":"0"`, "", history.Nil},
		{"counter", history.Read, "count", "", `"value": null`, 0},
		{"counter", history.Read, "count", "", `"value": 4`, 4},
		{"unique-ids", history.Generate, "generate", "", `"value": 9`, 9},
		{"set", history.ReadAll, "list", "", `"values": [2, "1"]`, history.List{1, 2}},
		{"list", history.ReadAll, "list", "", `"values": [2, "x"]`, history.List{2, history.Garbage}},
		{"log", history.Send, "send", `,"value":"0"`, `"offset": 0`, 0},
		{"log", history.Poll, "poll", `,"offset":0,"limit":6`, `"records": [{"offset": 1, "value": "8"}]`,
			history.List{1, 8}},
		{"register", history.Read, "get", "", `"value": 5, "revision": "not a number"`, 5},
	} {
		client, latest := openNative(t, script{c.op: c.reply})
		ctx, op := harness.WithDataType(t.Context(), c.typ), history.Op{F: c.f, Arg2: 6, Out: history.Nil}
		if c.f.ReturnsList() {
			list, err := client.InvokeAll(ctx, "k", &op)
			require.NoError(t, err)
			assert.Equal(t, c.want, list, c.reply)
		} else {
			require.NoError(t, client.Invoke(ctx, "k", &op))
			assert.EqualValues(t, c.want, op.Out, c.reply)
		}
		assert.JSONEq(t, `{"op":"`+c.op+`","key":"k","type":"`+string(c.typ)+`"`+c.operands+"}", "{"+latest()+"}")
	}
}

func TestUnknownRemovalMayHaveTakenEffect(t *testing.T) {
	c, _ := openNative(t, script{"dequeue": `"status": "unknown"`})
	err := c.Invoke(harness.WithDataType(t.Context(), harness.TypeQueue), "k", &history.Op{F: history.Dequeue})
	require.Error(t, err)
	assert.False(t, harness.IsDefinite(err))
}

func TestNativeWorkloadsNeedNoGet(t *testing.T) {
	d, _ := fake(t, script{"get": "crash"})
	d.Native = []string{"log"}
	require.NoError(t, d.Ready(t.Context(), cluster, 0))
	info, err := d.Describe()
	require.NoError(t, err)
	assert.Equal(t, [][]string{{"log"}, {"log"}}, [][]string{info.Workloads, info.Native})

	d.Supports = []string{"kv"}
	assert.Equal(t, []string{"log", "register"}, d.workloads()[:2])
	assert.NotContains(t, d.workloads()[1:], "log")
	d.Supports = []string{"cas"}
	assert.ErrorContains(t, d.check(), "add kv to supports")
	d.Native = []string{"topic"}
	assert.ErrorContains(t, d.check(), `native has "topic"`)
}

func invokeWatch(t *testing.T, c nativeClient, in watchop.Input) (out watchop.Output) {
	t.Helper()
	text, err := c.InvokeOpen(t.Context(), "w", watchop.Encode(in))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal([]byte(text), &out))
	return out
}

var (
	openWatch = watchop.Input{Kind: watchop.Open, Watch: 1, Request: watch.Request{Key: "w", Prefix: true}}
	pollWatch = watchop.Input{Kind: watchop.Poll, Watch: 1, Limit: 1, Request: watch.Request{Progress: true}}
	readAt    = watchop.Input{Kind: watchop.Read, Request: watch.Request{Key: "w0"}, At: 3}
	changes   = []watch.Change{{Key: "w0", Value: "1"}, {Key: "w1", Delete: true}}
)

func TestWatch(t *testing.T) {
	c, latest := openNative(t, script{
		"write": `"revision": 3, "absent": ["w1"]`, "read-at": `"value": 1`,
		"receive": `"events": [{"key": "w0", "value": 1, "revision": 3},` +
			`{"key": "w1", "delete": true, "value": "", "revision": 4}], "progress": 5`,
	}, "read-at", "progress", "watch-txn")

	assert.Equal(t, watchop.Abilities{Features: watch.Features{Transactions: true}, Reads: true, Progress: true},
		invokeWatch(t, c, openWatch).Can)
	assert.Contains(t, latest(), `"prefix":true,"revision":0,"progress":false`)

	out := invokeWatch(t, c, watchop.Input{Kind: watchop.Write, Changes: changes})
	assert.Equal(t, watch.Written{Revision: 3, Absent: []string{"w1"}}, out.Written)
	assert.Equal(t, `"op":"write","changes":[{"key":"w0","value":"1"},{"key":"w1","delete":true}]`, latest())

	events := []watch.Event{{Change: changes[0], Revision: 3}, {Change: changes[1], Revision: 4}}
	assert.Equal(t, []watch.Response{{Events: events, Progress: 5}}, invokeWatch(t, c, pollWatch).Responses)
	assert.Equal(t, "1", invokeWatch(t, c, readAt).Value)
	assert.Contains(t, latest(), `"revision":3`)
}

func TestCompactedWatch(t *testing.T) {
	c, _ := openNative(t, script{"receive": `"status": "fail", "compacted": 9`, "progress": "crash"})
	assert.Zero(t, invokeWatch(t, c, openWatch).Can)
	assert.Equal(t, &watch.Compacted{Oldest: 9}, invokeWatch(t, c, pollWatch).Compacted)
}

func TestWatchEndsWithItsConnection(t *testing.T) {
	c, _ := openNative(t, script{"read-at": `"status": "unknown"`, "receive": `"events": []`}, "read-at")
	invokeWatch(t, c, openWatch)
	_, err := c.InvokeOpen(t.Context(), "w", watchop.Encode(readAt))
	require.Error(t, err)
	_, err = c.InvokeOpen(t.Context(), "w", watchop.Encode(pollWatch))
	assert.ErrorContains(t, err, "the watch ended")
}

// incompleteReplies has a request and the fields of a reply that must not be taken for a result.
var incompleteReplies = []string{
	`dequeue `, `pop `, `count `, `read-at `, `generate ,"value":"a-b"`, `list ,"values":null`,
	`send `, `send ,"offset":-1`, `poll `, `poll ,"records":[{"value":1}]`, `poll ,"records":[{"offset":1}]`,
	`write ,"absent":["w1"]`, `write ,"revision":1,"absent":["w0"]`, `watch ,"compacted":-1`, `receive `,
	`receive ,"events":[{"key":"w0","value":1}]`, `receive ,"events":[{"key":"w0","revision":1}]`,
}

func TestIncompleteNativeReply(t *testing.T) {
	for _, c := range incompleteReplies {
		op, fields, _ := strings.Cut(c, " ")
		_, err := parseReply([]byte(`{"id":0,"status":"ok"`+fields+"}"), &request{Op: op, Changes: changes})
		assert.Regexp(t, ": want |must not be negative", err, c)
	}
}

func FuzzParseNativeReply(f *testing.F) {
	valid := []string{
		`send ,"offset":0`, `poll ,"records":[{"offset":1,"value":1}]`, `write ,"revision":1`,
		`receive ,"events":[{"key":"w0","delete":true,"revision":1}]`,
	}
	for _, c := range append(valid, incompleteReplies...) {
		op, fields, _ := strings.Cut(c, " ")
		f.Add(op, []byte(`{"id":0,"status":"ok"`+fields+"}"))
	}
	f.Fuzz(func(t *testing.T, op string, line []byte) {
		r, err := parseReply(line, &request{Op: op, Changes: changes})
		if err != nil || r.Status != "ok" {
			require.False(t, harness.IsDefinite(err))
			return
		}
		require.True(t, op != "dequeue" || r.Value.given)
		require.True(t, op != "send" || *r.Offset >= 0)
		require.True(t, op != "write" || r.Revision > 0)
		for _, record := range r.Records {
			require.True(t, op != "poll" || *record.Offset >= 0 && record.Value.number() != history.Nil)
		}
		for _, e := range r.Events {
			require.True(t, op != "receive" || e.Revision > 0 && e.Key != "")
		}
	})
}
