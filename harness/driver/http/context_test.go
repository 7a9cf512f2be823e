package http

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

var withClocks = Driver{
	Write: "PUT /kv/{key} [{value},{context}]", Delete: "DELETE /kv/{key}?c={context}", Local: "/local/{key}",
	Siblings: "all[*].v", ContextField: "clock", InitialContext: "{}",
}

func open(t *testing.T, d Driver, cluster driver.Cluster) harness.Client {
	_, err := d.Describe()
	require.NoError(t, err)
	c, err := d.Open(t.Context(), cluster, 1)
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	return c
}

func TestChangesReplaceOnlyWhatWasRead(t *testing.T) {
	cluster, requests := serve(t, 200, `{"all": [{"v": 9}, {"v": null}, {"v": "3"}], "clock": {"a": 1}}`)
	c := open(t, withClocks, cluster)
	change := func(key string, f history.F) {
		require.NoError(t, c.Invoke(t.Context(), key, &history.Op{F: f, Arg: 7}))
	}
	change("k", history.Delete)
	change("k", history.Write)
	list, err := c.(harness.Lister).InvokeAll(t.Context(), "k", &history.Op{F: history.ReadAll})
	require.NoError(t, err)
	require.Equal(t, history.List{3, 9}, list)
	change("k", history.Add)
	change("other", history.Write)
	change("k", history.Write)
	change("k", history.Delete)
	require.Equal(t, []string{
		"GET /kv/k", "PUT /kv/k [7,{}]", "GET /kv/k", "PUT /kv/k [7,{}]", "PUT /kv/other [7,{}]",
		`PUT /kv/k [7,{"a":1}]`, "DELETE /kv/k?c=%7B%22a%22%3A1%7D",
	}, strings.Split(requests(), "\n"))

	held, err := withClocks.Inspect(t.Context(), cluster, 1, []string{"k"})
	require.NoError(t, err)
	require.Equal(t, []harness.Replica{{Present: true, Values: list}}, held)
}

func TestSiblingsAreNotOverlooked(t *testing.T) {
	for status, response := range map[int]string{300: `{"values": [1, 2], "clock": 1}`, 200: `{"all": [{"v": 1}]}`} {
		cluster, _ := serve(t, status, response)
		_, err := open(t, withClocks, cluster).(harness.Lister).InvokeAll(t.Context(), "k", &history.Op{})
		require.ErrorIs(t, err, replylog.ErrClient, response)
	}
	cluster, _ := serve(t, 300, "[1, 2]")
	err := open(t, Driver{}, cluster).Invoke(t.Context(), "k", &history.Op{F: history.Read})
	require.ErrorIs(t, err, replylog.ErrClient)

	cluster, _ = serve(t, 200, `{"all": [1, 2], "clock": 1}`)
	newest := Driver{Value: "all.0", Write: withClocks.Write, ContextField: "clock"} // The array may list versions.
	require.NoError(t, open(t, newest, cluster).Invoke(t.Context(), "k", &history.Op{F: history.Read}))
	described, err := newest.Describe()
	require.NoError(t, err)
	require.Contains(t, described.Warning, "cannot detect a lost sibling")

	for path, warns := range map[string]bool{"all.0.v": true, "[0]": true, "v0": false, "row.10": false, "kvs.0.value": false,
		"kvs[0].value": false} {
		for _, siblings := range []string{"", "none"} {
			info, err := Driver{Value: path, Siblings: siblings}.Describe()
			require.NoError(t, err)
			require.Equal(t, warns && siblings == "", info.Warning != "", path)
		}
	}
}

func TestCompareAndSetByETag(t *testing.T) {
	conditions := make(chan string, 8)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			w.Header().Set("ETag", `"v1"`)
			io.WriteString(w, "7")
			return
		}
		conditions <- fmt.Sprint(r.Header["If-Match"], r.Header["If-None-Match"])
		if r.URL.Path == "/kv/raced" {
			w.WriteHeader(http.StatusPreconditionFailed)
		}
	}))
	defer s.Close()
	c := open(t, Driver{
		CAS: "PUT /kv/{key} {value}", Create: "PUT /kv/{key} {value}", ContextHeader: "etag",
		RequestHeaders: map[string]map[string]string{"cas": {"If-Match": "{context}"}, "create": {"If-None-Match": "*"}},
	}, driver.Cluster{1: {Addr: s.Listener.Addr().String()}})
	cas := func(key string, old history.Value) error {
		return c.Invoke(t.Context(), key, &history.Op{F: history.CAS, Arg: old, Arg2: 8})
	}
	require.Equal(t, harness.Mismatch(7), cas("k", 6))
	require.Empty(t, conditions)
	require.NoError(t, cas("k", 7))
	require.Equal(t, `["v1"] []`, <-conditions)
	require.NoError(t, cas("new", history.Nil))
	require.Equal(t, `[] [*]`, <-conditions)
	require.ErrorIs(t, cas("raced", 7), kv.ErrConflict, "a newer version may have the same value")
}

func TestKeysInBase64(t *testing.T) {
	cluster, requests := serve(t, 200, "")
	c := open(t, Driver{Read: "GET /{key64}/{key64url}", Base64: true}, cluster)
	require.NoError(t, c.Invoke(t.Context(), "???k", &history.Op{F: history.Write, Arg: 7}))
	require.Equal(t, "PUT /Pz8%2Faw==/Pz8_aw== Nw==", requests())
}

func TestContextMistakes(t *testing.T) {
	const put = "PUT /{key}/{context} {value}"
	for want, d := range map[string]Driver{
		"a read cannot send":        {Read: "GET /{key}/{context}"},
		"either context-header":     {Write: put},
		"the context has no effect": {ContextField: "c"},
		"set create":                {CAS: put, ContextField: "c"},
		"needs one *":               {Siblings: "all"},
		"{context} in write":        {Siblings: "*"},
		"{context} in delete":       {Siblings: "*", Write: put, ContextField: "c"},
		`request-headers has "put"`: {RequestHeaders: map[string]map[string]string{"put": nil}},
	} {
		_, err := d.Describe()
		require.ErrorContains(t, err, want)
	}
}
