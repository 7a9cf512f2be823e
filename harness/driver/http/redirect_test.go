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
	"github.com/assay-chaos/assay/harness/internal/redirect"
)

// redirecting returns two nodes, of which node 1 redirects the paths below /kv/. The channel receives all requests.
func redirecting(t *testing.T, status int, location string) (c driver.Cluster, requests chan string) {
	requests = make(chan string, 100)
	for node := range 2 {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			requests <- fmt.Sprintf("n%d %s %s %s", node, r.Method, r.RequestURI, body)
			if node == 1 && strings.HasPrefix(r.URL.Path, "/kv/") {
				w.Header().Set("Location", location)
				w.WriteHeader(status)
			}
		}))
		t.Cleanup(s.Close)
		c = append(c, driver.Node{Name: fmt.Sprint("db", node), Addr: s.Listener.Addr().String(), Port: 8080, Serves: true})
	}
	return c, requests
}

func TestARedirectedWriteUsesTheLocation(t *testing.T) {
	for _, c := range []struct {
		status   int
		location string
		repeated string // the second request, if there is one
	}{
		{307, "http://db0:8080/kv/a", "n0 PUT /kv/a 7"},
		{307, "//db0:8080/leader/a?hops=1", "n0 PUT /leader/a?hops=1 7"},
		{307, "http://db0:8080", "n0 PUT / 7"},
		{308, "../v2/a", "n1 PUT /v2/a 7"},
		{307, "http://db1:8080/v2/a", "n1 PUT /v2/a 7"},
		{302, "/v2/a", ""}, // The write may have taken effect.
		{307, "http://db0:7000/kv/a", ""},
		{307, "https://db0:8080/kv/a", ""},
	} {
		cluster, requests := redirecting(t, c.status, c.location)
		write := func(node int, target *redirect.Target) error {
			client, err := Driver{}.Open(t.Context(), cluster, node)
			require.NoError(t, err)
			defer client.Close()
			return client.Invoke(redirect.With(t.Context(), target), "a", &history.Op{F: history.Write, Arg: 7})
		}

		err := write(1, nil)
		if leader, ok := harness.IsNotLeader(err); ok {
			err = write(leader, redirect.TargetOf(err))
		}

		close(requests)
		require.Equal(t, "n1 PUT /kv/a 7", <-requests)
		require.Equal(t, c.repeated, <-requests, c.location)
		require.Equal(t, c.repeated != "", err == nil, "%s: %v", c.location, err)
	}
}
