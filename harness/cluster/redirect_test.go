package cluster

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver"
	httpdriver "github.com/assay-chaos/assay/harness/driver/http"
)

func TestOnlyAFollowingTargetFollowsRedirects(t *testing.T) {
	redirects := map[string]string{
		"/leader": "//db0:8080/done?a=b", "/moved": "/done", "/loop": "/loop", "/outside": "http://elsewhere.invalid/done",
	}
	follower := Target{Node: 1, system: &system{spec: Spec{Driver: httpdriver.Driver{}}}}
	for node := range 2 {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if to := redirects[r.URL.Path]; to != "" {
				http.Redirect(w, r, to, http.StatusTemporaryRedirect)
				return
			}
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, "n%d %s %s %s", node, r.Method, r.RequestURI, body)
		}))
		defer s.Close()
		follower.Nodes = append(follower.Nodes, driver.Node{Name: fmt.Sprint("db", node), Addr: s.Listener.Addr().String(), Port: 8080})
	}

	for name, send := range map[string]func(Target, string) (string, error){
		"http":  func(at Target, path string) (string, error) { return at.HTTP(t.Context(), 0, "PUT", path, "7") },
		"query": func(at Target, path string) (string, error) { return at.Query(t.Context(), "PUT "+path+" 7") },
	} {
		for path, want := range map[string]string{"/leader": "n0 PUT /done?a=b 7", "/moved": "n1 PUT /done 7"} {
			answer, err := send(follower.Following(), path)
			require.NoError(t, err, name)
			require.Equal(t, want, answer, name)

			_, err = send(follower, path)
			require.ErrorContains(t, err, "307", name)
		}

		_, err := send(follower.Following(), "/loop")
		require.ErrorContains(t, err, "307", name)
		_, err = send(follower.Following(), "/outside")
		require.ErrorContains(t, err, "is no node's address", name)
	}
}
