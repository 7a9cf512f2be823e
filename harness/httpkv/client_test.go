package httpkv

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// register has the methods of workloads.KV too, a package that this one may not
// import.
type register interface {
	harness.Client
	Get(ctx context.Context, key string) (string, error)
	Put(ctx context.Context, key, value string) error
	CAS(ctx context.Context, key, old, value string) (bool, error)
}

// serve starts a server and returns its address.
func serve(t *testing.T, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return strings.TrimPrefix(s.URL, "http://")
}

func open(t *testing.T, api API, addr string) register {
	c, err := api.Open(addr)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, c.Close()) })
	return c.(register)
}

// A store of the usual shape needs nothing to be said about it.
func TestZeroAPI(t *testing.T) {
	var mu sync.Mutex
	data := map[string]string{}
	addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		key, escaped := strings.CutPrefix(r.URL.EscapedPath(), "/kv/")
		require.True(t, escaped)
		switch _, there := data[key]; {
		case r.Method == http.MethodPut:
			body, err := io.ReadAll(r.Body)
			require.NoError(t, err)
			data[key] = string(body)
		case !there:
			http.Error(w, "no such key", http.StatusNotFound)
		case r.Method == http.MethodDelete:
			delete(data, key)
		default:
			fmt.Fprintln(w, data[key])
		}
	})
	ctx, c := t.Context(), open(t, API{}, addr)
	read := func() history.Value {
		op := history.Op{F: history.Read}
		require.NoError(t, c.Invoke(ctx, "a/b", &op))
		return op.Out
	}
	require.NoError(t, API{}.Ready(ctx, addr))
	require.Equal(t, history.Nil, read())
	require.NoError(t, c.Invoke(ctx, "a/b", &history.Op{F: history.Write, Arg: -7}))
	require.Equal(t, history.Value(-7), read())
	require.Equal(t, map[string]string{"a%2Fb": "-7"}, data)
	require.NoError(t, c.Invoke(ctx, "a/b", &history.Op{F: history.Delete}))
	require.Equal(t, history.Nil, read())
	require.NoError(t, c.Invoke(ctx, "a/b", &history.Op{F: history.Delete}), "it is absent, as it should be")

	require.NoError(t, c.Put(ctx, "l", "[3,1,2]"))
	got, err := c.Get(ctx, "l")
	require.NoError(t, err)
	require.Equal(t, "[3,1,2]", got)
	require.ErrorContains(t, c.Invoke(ctx, "l", &history.Op{F: history.Read}), "[3,1,2]")

	for _, f := range []history.F{history.CAS, history.Add} {
		err := c.Invoke(ctx, "k", &history.Op{F: f, Arg: 1, Arg2: 2})
		require.True(t, harness.IsDefinite(err), "%v", err)
	}
	_, err = API{}.Inspect(ctx, addr, []string{"l"})
	require.ErrorIs(t, err, errors.ErrUnsupported)
	held, err := API{Local: Request{Path: "/kv/{key}?local"}}.Inspect(ctx, addr, []string{"a/b", "l"})
	require.NoError(t, err)
	require.False(t, held[0].Present)
	require.Equal(t, harness.Replica{Present: true, Values: history.List{3, 1, 2}}, held[1])
}

// What is asked, and how the answers are read, where a store has JSON objects.
func TestJSONAPI(t *testing.T) {
	var asked, answer string
	status := http.StatusOK
	addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		asked = strings.TrimSpace(r.Method + " " + r.RequestURI + " " + string(body))
		if len(body) > 0 {
			require.Equal(t, "application/json", r.Header.Get("Content-Type"))
		}
		require.Equal(t, "secret", r.Header.Get("Authorization"))
		w.WriteHeader(status)
		fmt.Fprint(w, answer)
	})
	api := API{
		Path:    "/v1/{key}",
		Write:   Request{Method: "POST", Body: `{"value": "{value}"}`},
		Delete:  Request{Method: "GET", Path: "/v1/delete?key={key}"},
		CAS:     Request{Path: "/v1/cas?key={key}", Body: `{"old": "{old}", "new": {value}}`},
		Value:   "node.value",
		Swapped: "ok",
		Seen:    "was",
		Status:  map[int]Meaning{http.StatusConflict: Mismatch},
		Header:  http.Header{"Authorization": {"secret"}},
	}
	ctx, c := t.Context(), open(t, api, addr)

	answer = `{"node": {"value": [3, 1]}}`
	got, err := c.Get(ctx, "k")
	require.NoError(t, err)
	require.Equal(t, "[3,1]", got)
	require.Equal(t, "GET /v1/k", asked)
	for _, answer = range []string{`{"node": {"value": "5"}}`, `{"node": {"value": 5}}`} {
		got, err = c.Get(ctx, "k")
		require.NoError(t, err)
		require.Equal(t, "5", got)
	}
	answer = `{"node": {"value": null}}`
	got, err = c.Get(ctx, "k")
	require.NoError(t, err)
	require.Empty(t, got)
	answer = `{"node": {}}`
	_, err = c.Get(ctx, "k")
	require.ErrorContains(t, err, "has no node.value", "a misspelt name does not make every key absent")

	require.NoError(t, c.Put(ctx, "k", "[1]"))
	require.Equal(t, `POST /v1/k {"value": "[1]"}`, asked)
	require.NoError(t, c.Invoke(ctx, "a&b", &history.Op{F: history.Delete}))
	require.Equal(t, `GET /v1/delete?key=a%26b`, asked)

	cas := func(old history.Value) error {
		return c.Invoke(ctx, "k", &history.Op{F: history.CAS, Arg: old, Arg2: 2})
	}
	answer = `{"ok": true}`
	require.NoError(t, cas(1))
	require.Equal(t, `POST /v1/cas?key=k {"old": "1", "new": 2}`, asked)
	require.NoError(t, cas(history.Nil))
	require.Equal(t, `POST /v1/cas?key=k {"old": null, "new": 2}`, asked)
	answer = `{"ok": false, "was": 7}`
	require.Equal(t, harness.Mismatch(7), cas(1))
	done, err := c.CAS(ctx, "k", "1", "2")
	require.NoError(t, err)
	require.False(t, done)
	answer = `{"ok": false, "was": null}`
	require.Equal(t, harness.Mismatch(history.Nil), cas(1))
	answer, status = `{"was": 8}`, http.StatusConflict
	require.Equal(t, harness.Mismatch(8), cas(1))
	answer = `{"error": "another value"}`
	require.ErrorContains(t, cas(1), "has no was")
	require.True(t, harness.IsDefinite(cas(1)))
	api.Seen = ""
	c = open(t, api, addr)
	require.Equal(t, harness.Mismatch(history.Other), cas(1))
	answer, status = `{}`, http.StatusOK
	require.ErrorContains(t, cas(1), "has no ok")
	require.False(t, harness.IsDefinite(cas(1)))
}

// What is known after each way in which an operation can fail. Nothing is sent
// twice, and nowhere else.
func TestWhatIsKnown(t *testing.T) {
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/kv/elsewhere")
			w.WriteHeader(code)
		}
	}
	for name, test := range map[string]struct {
		answer   http.HandlerFunc
		api      API
		definite bool
	}{
		"closed before the answer": {answer: func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }},
		"half an answer": {answer: func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "10")
			fmt.Fprint(w, "17")
		}},
		"half a refusal": {answer: func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "10")
			w.WriteHeader(http.StatusBadRequest)
		}},
		"no HTTP": {answer: func(w http.ResponseWriter, _ *http.Request) {
			conn, _, err := http.NewResponseController(w).Hijack()
			require.NoError(t, err)
			fmt.Fprint(conn, "rubbish\r\n\r\n")
			require.NoError(t, conn.Close())
		}},
		"given up":           {},
		"found elsewhere":    {answer: status(http.StatusFound)},
		"ask somebody else":  {answer: status(http.StatusTemporaryRedirect), definite: true},
		"bad request":        {answer: status(http.StatusBadRequest), definite: true},
		"request timeout":    {answer: status(http.StatusRequestTimeout)},
		"server error":       {answer: status(http.StatusInternalServerError)},
		"unavailable":        {answer: status(http.StatusServiceUnavailable)},
		"unavailable, clear": {answer: status(http.StatusServiceUnavailable), api: API{Status: map[int]Meaning{503: Unchanged}}, definite: true},
		"conflict, unclear":  {answer: status(http.StatusConflict), api: API{Status: map[int]Meaning{409: Unknown}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int64
			var giveUp context.CancelFunc
			addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				_, _ = io.Copy(io.Discard, r.Body) // or the server does not notice that the client is gone
				if test.answer == nil {
					giveUp()
					<-r.Context().Done()
					return
				}
				test.answer(w, r)
			})
			api := test.api
			api.CAS.Body = "{old} {value}"
			c := open(t, api, addr)
			for i, f := range []history.F{history.Write, history.Delete, history.CAS, history.Read} {
				var ctx context.Context
				ctx, giveUp = context.WithCancel(t.Context())
				err := c.Invoke(ctx, "k", &history.Op{F: f, Arg: 1, Arg2: 2})
				giveUp()
				require.ErrorContains(t, err, addr+"/kv/k", "%v", f)
				require.Equal(t, test.definite || f == history.Read, harness.IsDefinite(err), "%v: %v", f, err)
				require.EqualValues(t, i+1, requests.Load(), "%v", f)
			}
		})
	}
}

func TestRefusedConnectionIsDefinite(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	c := open(t, API{}, l.Addr().String())
	err = c.Put(t.Context(), "k", "1")
	require.ErrorContains(t, err, "refused")
	require.True(t, harness.IsDefinite(err))
	require.Error(t, API{}.Ready(t.Context(), l.Addr().String()))
}

// A write whose method makes it look like a read is sent once all the same.
func TestWriteByGetIsSentOnce(t *testing.T) {
	var requests atomic.Int64
	addr := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		require.Equal(t, "/set?k=1", r.RequestURI)
		if requests.Add(1) == 2 {
			panic(http.ErrAbortHandler)
		}
	})
	c := open(t, API{Write: Request{Method: "GET", Path: "/set?{key}={value}"}}, addr)
	require.NoError(t, c.Put(t.Context(), "k", "1"))
	err := c.Put(t.Context(), "k", "1")
	require.Error(t, err)
	require.False(t, harness.IsDefinite(err), "%v", err)
	require.EqualValues(t, 2, requests.Load())
}

func TestIncompleteAPI(t *testing.T) {
	for want, api := range map[string]API{
		"API.Read":  {Path: "/kv"},
		"API.Write": {Write: Request{Body: "{vlaue}"}},
		"API.CAS":   {CAS: Request{Path: "/cas/{key}", Body: "{value}"}},
		"API.Local": {Local: Request{Path: "/local"}},
	} {
		c, err := api.Open("127.0.0.1:1")
		require.ErrorContains(t, err, want)
		require.Nil(t, c)
	}
}

// An inspection asks the node for what it holds itself, and not for what a read returns.
func TestInspectReadsLocally(t *testing.T) {
	addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, map[string]int{"": 1, "local": 2}[r.URL.RawQuery])
	})
	held, err := API{Local: Request{Path: "/kv/{key}?local"}}.Inspect(t.Context(), addr, []string{"k"})
	require.NoError(t, err)
	require.Equal(t, []harness.Replica{{Present: true, Value: 2}}, held)
}
