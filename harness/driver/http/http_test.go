package http

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/workloads"
)

var _ workloads.KV = client{}

// serve returns a cluster whose node 1 gives one response to every request, and a function that returns
// the requests.
func serve(t *testing.T, status int, response string) (driver.Cluster, func() string) {
	var mu sync.Mutex
	var got []string
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		got = append(got, strings.TrimSpace(r.Header.Get("Authorization")+" "+r.Method+" "+r.RequestURI+" "+string(body)))
		mu.Unlock()
		w.WriteHeader(status)
		io.WriteString(w, response)
	}))
	t.Cleanup(s.Close)
	return driver.Cluster{{Name: "db0", IP: netip.MustParseAddr("10.0.0.1")}, {Name: "db1", Addr: s.Listener.Addr().String(), Serves: true}}, func() string {
		mu.Lock()
		defer mu.Unlock()
		return strings.Join(got, "\n")
	}
}

func TestOperations(t *testing.T) {
	typical := Driver{
		Read: "GET /v1/{key}?quorum", Value: "node.value", Seen: "seen", CAS: `POST /cas/{key} {"old": {old}, "new": "{value}"}`,
		Create: "PUT /new/{key}/{value}", Status: Status{Unchanged: []int{503}, Unknown: []int{429}},
	}
	gateway := Driver{
		Read: `POST /range {"key": "{key}"}`, Write: `POST /put {"key": "{key}", "value": "{value}"}`, Value: "kvs.0.value",
		CAS: `POST /txn ["{key}", "{old}", "{value}"]`, Swapped: "succeeded", Base64: true, OmitsEmpty: true,
	}
	read, write := history.Op{F: history.Read}, history.Op{F: history.Write, Arg: 7}
	cas := history.Op{F: history.CAS, Arg: 7, Arg2: 8}
	for _, tc := range []struct {
		d                       Driver
		op                      history.Op
		status                  int
		response, request, want string
	}{
		{Driver{}, read, 200, "7", "GET /kv/a%2Fb", "ok 7"},
		{Driver{}, read, 404, "", "GET /kv/a%2Fb", "ok nil"},
		{Driver{}, write, 503, "", "PUT /kv/a%2Fb 7", "unknown"},
		{Driver{}, history.Op{F: history.Delete}, 204, "", "DELETE /kv/a%2Fb", "ok 0"},
		{Driver{Delete: "none"}, history.Op{F: history.Delete}, 204, "", "", "fail"},
		{Driver{SecretHeaders: map[string]string{"authorization": "Bearer t"}}, write, 401, "", "Bearer t PUT /kv/a%2Fb 7", "fail"},
		{typical, read, 200, `{"node": {"value": "7"}}`, "GET /v1/a%2Fb?quorum", "ok 7"},
		{typical, read, 200, `{"node": {}}`, "GET /v1/a%2Fb?quorum", "fail"},
		{typical, write, 503, "", "PUT /v1/a%2Fb 7", "fail"},
		{typical, write, 429, "", "PUT /v1/a%2Fb 7", "unknown"},
		{typical, cas, 409, `{"seen": 5}`, `POST /cas/a%2Fb {"old": 7, "new": "8"}`, "saw 5"},
		{typical, history.Op{F: history.CAS, Arg: history.Nil, Arg2: 8}, 201, "", "PUT /new/a%2Fb/8", "ok 0"},
		{gateway, read, 200, `{"kvs": [{"value": "Nw=="}]}`, `POST /range {"key": "YS9i"}`, "ok 7"},
		{gateway, read, 200, `{"header": {}}`, `POST /range {"key": "YS9i"}`, "ok nil"},
		{gateway, read, 200, `<html>`, `POST /range {"key": "YS9i"}`, "fail"},
		{gateway, cas, 200, `{"succeeded": true}`, `POST /txn ["YS9i", "Nw==", "OA=="]`, "ok 0"},
		{gateway, cas, 200, `{}`, `POST /txn ["YS9i", "Nw==", "OA=="]`, "saw other"},
	} {
		cluster, requests := serve(t, tc.status, tc.response)
		c, err := tc.d.Open(t.Context(), cluster, 1)
		require.NoError(t, err)
		err = c.Invoke(t.Context(), "a/b", &tc.op)
		got := "unknown"
		if saw, ok := harness.Saw(err); ok {
			got = "saw " + saw.String()
		} else if harness.IsDefinite(err) {
			got = "fail"
		} else if err == nil {
			got = "ok " + tc.op.Out.String()
		}
		assert.Equal(t, tc.want, got, "%s: %d %s: %v", tc.request, tc.status, tc.response, err)
		assert.Equal(t, tc.request, requests())
		server, _ := tc.op.Server()
		assert.Equal(t, 1, server)
		require.NoError(t, c.Close())
	}
}

func TestOnlyARejectedRemovalHasFoundNothing(t *testing.T) {
	var d Driver
	d.Absent = "no such key"
	d.Set = driver.Set{Add: "PUT /set/{key}/{value}", Remove: "DELETE /set/{key}/{value}", Read: "GET /set/{key}"}

	for _, tc := range []struct {
		status   int
		response string
		absent   bool
	}{{204, "", false}, {200, "no such key", false}, {404, "", true}, {500, "no such key", true}} {
		for dataType, f := range map[harness.DataType]history.F{harness.TypeRegister: history.Delete, harness.TypeSet: history.Remove} {
			ctx := harness.WithDataType(t.Context(), dataType)
			cluster, _ := serve(t, tc.status, tc.response)
			c, err := d.Open(ctx, cluster, 1)
			require.NoError(t, err)

			op := history.Op{F: f, Arg: 7}
			require.NoError(t, c.Invoke(ctx, "k", &op))
			assert.Equal(t, tc.absent, op.FoundAbsent(), "%v: %d %s", f, tc.status, tc.response)
			require.NoError(t, c.Close())
		}
	}
}

func TestLeader(t *testing.T) {
	ask := func(answer string, ids ...string) (int, error) {
		cluster, _ := serve(t, 200, `{"raft": {"leader": `+answer+`}}`)
		return Driver{FindLeader: Leader{Request: "/status", Field: "raft.leader", IDs: ids}}.Leader(t.Context(), cluster, 1)
	}
	for answer, want := range map[string]int{`"db1"`: 1, `"10.0.0.1:8300"`: 0, `"http://db1:80/"`: 1, `1`: 1, `-1`: -1, `""`: -1, `null`: -1} {
		got, err := ask(answer)
		require.NoError(t, err)
		assert.Equal(t, want, got, answer)
	}
	for answer, want := range map[string]int{"0": -1, "1": 0, "2": 1, "3": -1} {
		got, err := ask(answer, "1", "2", "3")
		require.NoError(t, err)
		assert.Equal(t, want, got, answer)
	}
	_, err := ask("2")
	assert.ErrorContains(t, err, "leader.id")

	cluster, _ := serve(t, 200, `{"me": 18446744073709551615, "leader": 18446744073709551614}`)
	_, err = Driver{FindLeader: Leader{Request: "/", Field: "leader", ID: "me"}}.Leader(t.Context(), cluster, 1)
	assert.Equal(t, harness.LeaderIDs{Own: "18446744073709551615", Leader: "18446744073709551614"}, err)
}

func TestRequestsThatAreNotOperations(t *testing.T) {
	d, ctx := Driver{ReadyRequest: "/healthz", Local: "/local/{key}"}, t.Context()
	cluster, requests := serve(t, 200, "7\n")
	require.NoError(t, d.Ready(ctx, cluster, 1))
	held, err := d.Inspect(ctx, cluster, 1, []string{"k"})
	require.NoError(t, err)
	assert.Equal(t, []harness.Replica{{Present: true, Value: 7}}, held)
	text, err := d.Query(ctx, cluster, 1, `POST /compact {"a": "{key}"}`)
	require.NoError(t, err)
	assert.Equal(t, "7", text)
	assert.Equal(t, "GET /healthz\nGET /local/k\nPOST /compact {\"a\": \"{key}\"}", requests())

	cluster, _ = serve(t, 404, "")
	assert.ErrorContains(t, d.Ready(ctx, cluster, 1), "404")
	assert.NoError(t, Driver{}.Ready(ctx, cluster, 1), "an absent key is an answer")
	_, err = Driver{}.Inspect(ctx, cluster, 1, []string{"k"})
	assert.ErrorIs(t, err, errors.ErrUnsupported)

	cluster, _ = serve(t, 401, "")
	assert.ErrorIs(t, d.Setup(ctx, cluster), errors.ErrUnsupported, "waiting does not supply credentials")
}

func TestDescribe(t *testing.T) {
	info, err := Driver{Delete: "none", SecretHeaders: map[string]string{"Authorization": "Bearer t0"}}.Describe()
	require.NoError(t, err)
	assert.Equal(t, []string{"Bearer t0", "t0"}, info.Secrets)
	assert.False(t, info.Deletes || info.CAS || info.Inspects || info.Leads)

	for text, d := range map[string]Driver{
		`read: "GET /kv" has no {key}`:          {Read: "GET /kv"},
		`"get /{key}" is not a request`:         {Read: "get /{key}"},
		"write is needed":                       {Read: "POST /get {key}"},
		`write: "/{key} {value}" has no method`: {Write: "/{key}"},
		"has no {old}":                          {CAS: "POST /{key} {value}"},
		"no effect without cas":                 {Swapped: "ok"},
		"503 is listed twice":                   {Status: Status{Unchanged: []int{503}, Unknown: []int{503}}},
		"not between":                           {Status: Status{Done: []int{20}}},
		"not the name of a header":              {Headers: map[string]string{"a b": ""}},
		"has a line break":                      {SecretHeaders: map[string]string{"A": "b\n"}},
		"leader needs a request":                {FindLeader: Leader{Field: "f"}},
		"ready:":                                {ReadyRequest: "healthz"},
	} {
		_, err := d.Describe()
		assert.ErrorContains(t, err, text)
	}
}

func FuzzParseRequest(f *testing.F) {
	f.Add("PUT /kv/{key}?a=b {\n}")
	f.Add("/%")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := httpkv.ParseRequest(text)
		if err != nil {
			return
		}
		require.True(t, strings.HasPrefix(r.Path, "/"), "a request cannot change the host")
		again, err := httpkv.ParseRequest(r.Method + " " + r.Path + " " + r.Body)
		require.NoError(t, err)
		require.Equal(t, r, again)
	})
}

func TestLocalRecords(t *testing.T) {
	d := Driver{Local: "/local/{key}", Value: "value", LocalValue: "record.v", Status: Status{NotAReplica: []int{421}}}
	for status, want := range map[int][]harness.Replica{
		200: {{Present: true, Value: 7}},
		404: {{Value: history.Nil}},
		421: {{Value: history.Nil, Elsewhere: true}},
		503: nil,
	} {
		cluster, _ := serve(t, status, `{"record": {"v": "7", "time": 12}}`)
		held, err := d.Inspect(t.Context(), cluster, 1, []string{"k"})
		assert.Equal(t, want == nil, err != nil, err)
		assert.Equal(t, want, held, status)
	}
	cluster, _ := serve(t, 410, "")
	_, err := d.Inspect(t.Context(), cluster, 1, []string{"k"})
	assert.ErrorContains(t, err, "declare 410 as not-a-replica")
	cluster, _ = serve(t, 401, "")
	_, err = d.Inspect(t.Context(), cluster, 1, []string{"k"})
	require.Error(t, err)
	assert.NotContains(t, err.Error(), "not-a-replica")
	d.Status.NotAReplica = []int{404}
	_, err = d.Describe()
	assert.ErrorContains(t, err, "404 cannot mean not-a-replica")
	_, err = Driver{LocalValue: "v"}.Describe()
	assert.ErrorContains(t, err, "no effect without local")
}
