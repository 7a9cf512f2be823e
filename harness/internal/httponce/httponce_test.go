package httponce

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// closing answers its first request, and closes the connection without an answer
// at every later one. It counts them.
func closing(t *testing.T) (url string, requests *atomic.Int64) {
	requests = new(atomic.Int64)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) > 1 {
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL, requests
}

// send sends a request over a connection that was used before.
func send(t *testing.T, method, header, body string, prepare func(*http.Request)) (requests int64, sent bool) {
	url, count := closing(t)
	transport := NewTransport()
	defer transport.CloseIdleConnections()
	for range 2 {
		r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		require.NoError(t, err)
		if header != "" {
			r.Header.Set(header, "1")
		}
		prepare(r)
		resp, reached, err := Do(transport, r)
		if err == nil {
			require.NoError(t, resp.Body.Close())
			require.EqualValues(t, 1, count.Load())
		}
		sent = reached
	}
	return count.Load(), sent
}

// The control shows that the transport does send again what it takes for
// idempotent, so that this test can fail.
func TestNoRepeat(t *testing.T) {
	for _, test := range []struct {
		method, header, body string
		repeated             bool // by the transport alone
	}{
		{"PUT", "", "v", false},
		{"POST", "", "", false},
		{"DELETE", "", "", false},
		{"GET", "", "", true},
		{"GET", "", "v", true},
		{"PUT", "Idempotency-Key", "v", true},
		{"POST", "X-Idempotency-Key", "", true},
	} {
		t.Run(strings.Join([]string{test.method, test.header, test.body}, " "), func(t *testing.T) {
			alone, _ := send(t, test.method, test.header, test.body, func(*http.Request) {})
			require.Equal(t, test.repeated, alone > 2, "%d requests", alone)
			once, sent := send(t, test.method, test.header, test.body, NoRepeat)
			require.EqualValues(t, 2, once)
			require.True(t, sent)
		})
	}
}

func TestNoRepeatWithAnEmptyIdempotencyKey(t *testing.T) {
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		for _, values := range [][]string{nil, {""}} {
			alone, _ := send(t, "PUT", "", "v", func(r *http.Request) { r.Header[name] = values })
			require.EqualValues(t, 3, alone)
			once, _ := send(t, "PUT", "", "v", func(r *http.Request) { r.Header[name] = values; NoRepeat(r) })
			require.EqualValues(t, 2, once)
		}
	}
}

func TestNothingWasSent(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://"+l.Addr().String(), nil)
	require.NoError(t, err)
	_, sent, err := Do(NewTransport(), r)
	require.ErrorContains(t, err, "refused")
	require.False(t, sent)

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	url, requests := closing(t)
	r, err = http.NewRequestWithContext(ctx, http.MethodPut, url, nil)
	require.NoError(t, err)
	_, sent, err = Do(NewTransport(), r)
	require.ErrorIs(t, err, context.Canceled)
	require.False(t, sent)
	require.Zero(t, requests.Load())
}
