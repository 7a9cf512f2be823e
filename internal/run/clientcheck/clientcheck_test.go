package clientcheck

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	httpdriver "github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// world has a clock that advances only by sleeping. Its nodes are one server, which cannot be killed.
type world struct {
	harness.World
	now int64
}

func (w *world) Now() int64                                     { return w.now }
func (w *world) Kill(context.Context, int, time.Duration) error { return nil }

func (w *world) Sleep(_ context.Context, d time.Duration) error {
	w.now += int64(d)
	return nil
}

func (w *world) Timeout(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
	return context.WithCancel(ctx)
}

// store is a server with optional defects, and the system that reaches it.
type store struct {
	httpdriver.Driver
	nodes driver.Cluster

	quotes, losesWrites, ignoresKey, failsIfAbsent, alwaysSwaps, neverSwaps, disposable bool
	// The numbers of requests, or of reads of a value, with a defect.
	refused, stale, corrupt int

	mu   sync.Mutex
	data map[string]string
}

func (s *store) Name() string { return "store" }

func (s *store) Open(ctx context.Context, _ harness.World, node int) (harness.Client, error) {
	return s.Driver.Open(ctx, s.nodes, node)
}

func (s *store) Inspect(ctx context.Context, _ harness.World, node int, keys []string) ([]harness.Replica, error) {
	return s.Driver.Inspect(ctx, s.nodes, node, keys)
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key, query := r.URL.Path, r.URL.Query()
	if s.ignoresKey {
		key = ""
	}
	switch value := s.data[key]; {
	case s.refused > 0:
		s.refused--
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodPut:
		s.data[key] = query.Get("new")
	case r.Method == http.MethodPost:
		swapped := s.alwaysSwaps || (value == query.Get("old") && !s.neverSwaps)
		if swapped {
			s.data[key] = query.Get("new")
		}
		fmt.Fprintf(w, `{"swapped": %t}`, swapped)
	case value == "" && s.failsIfAbsent:
		http.Error(w, "nothing here", http.StatusInternalServerError)
	case value == "" || s.losesWrites:
		w.WriteHeader(http.StatusNotFound)
	case s.stale > 0:
		s.stale--
		w.WriteHeader(http.StatusNotFound)
	case s.corrupt > 0:
		s.corrupt--
		fmt.Fprint(w, `{"value": "#"}`)
	case s.quotes || query.Has("quoted"):
		fmt.Fprintf(w, `{"value": "'%s'"}`, value)
	default:
		fmt.Fprintf(w, `{"value": %q, "version": 7}`, value)
	}
}

func TestOnlyWrongFormsAreAttributedToTheClient(t *testing.T) {
	native, _ := NativePlan([]history.F{history.Read, history.Write, history.CAS}, "")
	for _, c := range []struct {
		name   string
		change func(*store)
		want   string // a pattern of the error, if there is one
	}{
		{"correct", func(*store) {}, ""},
		{"lost writes", func(s *store) { s.losesWrites = true }, "no node has returned an acknowledged value.*http.read"},
		{"one key", func(s *store) { s.ignoresKey = true }, "the value of another key: put {key}"},
		{"absence as an error", func(s *store) { s.failsIfAbsent = true }, `absent: "nothing here"`},
		{"stale reads", func(s *store) { s.stale = 3 }, ""},
		{"one corrupt read", func(s *store) { s.corrupt = 1 }, ""},
		{"no comparison", func(s *store) { s.alwaysSwaps = true }, ""},
		{"spurious mismatch", func(s *store) { s.neverSwaps = true }, ""},
		{"slow start", func(s *store) { s.refused = 30 }, ""},
		{"unavailable", func(s *store) { s.refused = 1000 }, ""},
		{"no value", func(s *store) { s.Value = "" }, `http.value.*GET /k9000001.*200 OK {"value": "73514001",`},
		{"wrong value", func(s *store) { s.Value = "x" }, "http.value"},
		{"another number", func(s *store) { s.Value = "version" }, "no node has returned.*http.value"},
		{"omitted value", func(s *store) { s.Value, s.OmitsEmpty = "x", true }, "http.value"},
		{"omitted base64", func(s *store) { s.Value, s.OmitsEmpty, s.Base64 = "x", true, true }, "http.value"},
		{"late quotes", func(s *store) { s.quotes, s.refused, s.stale = true, 3, 3 }, "'73514001'"},
		{"no swapped", func(s *store) { s.Swapped = "" }, "reported success.*http.swapped"},
		{"wrong swapped", func(s *store) { s.Swapped = "x" }, "wrong form.*http.swapped"},
		{"omitted swapped", func(s *store) { s.Swapped, s.OmitsEmpty = "x", true }, "reported a mismatch"},
		{"wrong local", func(s *store) { s.Local += "?quoted" }, "http.local"},
		{"dead replica", func(s *store) { s.disposable = true }, "node 1 was read while it had no process"},
	} {
		for _, plan := range []Plan{native, LayeredPlan(true)} {
			s := &store{data: map[string]string{}, Driver: httpdriver.Driver{
				Read: "GET /{key}", Local: "GET /{key}", Write: "PUT /{key}?new={value}",
				CAS: "POST /{key}?old={old}&new={value}", Value: "value", Swapped: "swapped",
			}}
			c.change(s)
			server := httptest.NewServer(s)
			node := driver.Node{Addr: server.Listener.Addr().String()}
			s.nodes = driver.Cluster{node, node}
			check := Check{Plan: plan, System: s, Keys: []string{"k0", "k1"}, Disposable: s.disposable}
			check.MustServe = s.failsIfAbsent
			err := check.Run(t.Context(), new(world), []int{0, 1})
			if err == nil {
				err = check.Finish(t.Context())
			}
			server.Close()
			if c.want == "" {
				require.NoError(t, err, c.name)
				require.Equal(t, s.refused > 0, check.Doubt != nil, c.name)
				if s.refused > 0 {
					require.Regexp(t, "inconclusive.*request: GET /k9.*reply: 503", check.Doubt.Error())
				}
				continue
			}
			require.ErrorIs(t, err, ErrClient, c.name)
			require.Regexp(t, "(?s)"+c.want, err.Error(), c.name)
		}
	}
}

func TestDeleteWithAWrongPathIsAMistake(t *testing.T) {
	s := &store{data: map[string]string{}, Driver: httpdriver.Driver{
		Read: "GET /{key}", Local: "GET /{key}", Write: "PUT /{key}?new={value}", Delete: "DELETE /wrong/{key}", Value: "value",
	}}
	server := httptest.NewServer(s)
	defer server.Close()
	s.nodes = driver.Cluster{{Addr: server.Listener.Addr().String()}}

	plan, _ := NativePlan([]history.F{history.Read, history.Write}, "")
	plan.Removal = history.Delete
	check := Check{Plan: plan, System: s, Keys: []string{"k0", "k1"}}

	require.NoError(t, check.Run(t.Context(), new(world), []int{0}))

	err := check.Finish(t.Context())
	require.ErrorIs(t, err, ErrClient)
	require.Regexp(t, `(?s)check driver.http.delete.*404 Not Found.*result +rejected as absent`, err.Error())
}

func TestWarmUp(t *testing.T) {
	for refused, want := range map[int]time.Duration{0: 0, 5: 0, 15: 15 * poll, 1000: 0} {
		s := &store{refused: refused, data: map[string]string{}, Driver: httpdriver.Driver{
			Read: "GET /{key}", Local: "GET /{key}", Write: "PUT /{key}?new={value}", Value: "value",
		}}
		server := httptest.NewServer(s)
		defer server.Close()
		s.nodes = driver.Cluster{{Addr: server.Listener.Addr().String()}}

		check := Check{Plan: LayeredPlan(false), System: s, Keys: []string{"k0", "k1"}}
		require.NoError(t, check.Run(t.Context(), new(world), []int{0}))
		require.Equal(t, want, check.WarmUp, "%d refused requests", refused)
	}
}

func TestKeysThatMayCollideAreNotUsed(t *testing.T) {
	for _, keys := range [][]string{{"k0"}, {"left", "right"}, {"k0", "k9000000"}} {
		_, ok := (&Check{Keys: keys}).unusedKey(0)
		require.False(t, ok, keys)
	}
}

func TestTxnPlanFollowsTheWorkload(t *testing.T) {
	for name, want := range map[string]history.F{"txn-append": history.Append, "txn-wr": history.Write} {
		w, err := workloads.ByName(name)
		require.NoError(t, err)
		made := w.Make(workloads.Options{RegisterOptions: workloads.RegisterOptions{Keys: 10, Window: 5, Rate: 100}})
		plan, _ := TxnPlan(made.Generator, 6)
		require.Equal(t, want, plan.Change, name)
	}
}
