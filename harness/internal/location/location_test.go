package location

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func response(status int, location string) *http.Response {
	return &http.Response{
		StatusCode: status,
		Header:     http.Header{"Location": {location}},
		Request:    httptest.NewRequest(http.MethodGet, "http://127.0.0.1:9/kv/a?w=2", nil),
	}
}

func find(host string) int { return slices.Index([]string{"node0", "node1"}, host) }

func TestOf(t *testing.T) {
	type destination struct {
		node, port int
		uri        string
		relative   bool
	}
	for header, want := range map[string]destination{
		"http://node1:8080/kv/a?w=2": {1, 8080, "/kv/a?w=2", false},
		"//node1:8080/kv/a":          {1, 8080, "/kv/a", false},
		"HTTP://NODE1":               {1, 80, "/", false},
		"http://node0/x/../a%2Fb#c":  {0, 80, "/a%2Fb", false},
		"https://node1:8080/kv/a":    {-1, 0, "/kv/a", false},
		"http://node1:99999/":        {-1, 0, "/", false},
		"/v2/a":                      {-1, 9, "/v2/a", true},
		"b":                          {-1, 9, "/kv/b", true},
		"?w=3":                       {-1, 9, "/kv/a?w=3", true},
	} {
		l, ok := Of(response(http.StatusTemporaryRedirect, header))

		require.True(t, ok, header)
		require.Equal(t, want, destination{l.Node(find), l.Port, l.URI, l.Relative}, header)
	}

	_, ok := Of(response(http.StatusSeeOther, "/result"))
	require.False(t, ok)
}

// A URI is appended to a node's address, so it must not be able to name another host.
func FuzzOf(f *testing.F) {
	for _, seed := range []string{"//node1:8080/kv/a", "http:@elsewhere", "http://node0?a", "../..//b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, header string) {
		l, ok := Of(response(http.StatusFound, header))
		if ok && (l.Relative || l.Node(find) >= 0) {
			require.True(t, strings.HasPrefix(l.URI, "/"), l.URI)
		}
	})
}
