package httpkv

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/request"
)

// fixedReply is a transport that gives one reply.
type fixedReply http.Response

func (r *fixedReply) RoundTrip(*http.Request) (*http.Response, error) {
	return (*http.Response)(r), nil
}

// fetch returns the values that a read finds in a reply.
func fetch(t *testing.T, api API, status int, header http.Header, body string) ([]string, error) {
	api.Read = Request{Method: http.MethodGet, Path: "/kv/{key}"}
	c := newCarrier(api, "store.test")
	c.transport = &fixedReply{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}

	read, err := request.NewClient(&c.table, c).Fetch(t.Context(), "k")
	return read.Values, err
}

func TestSiblingPaths(t *testing.T) {
	for path, body := range map[string]string{
		"*": `[1, "2"]`, "$[*]": `[1, 2]`, "a.*": `{"a": [1, 2]}`, "$.a[*].v": `{"a": [{"v": 1}, {"v": 2}]}`,
	} {
		values, err := fetch(t, API{Siblings: path}, http.StatusOK, nil, body)
		require.NoError(t, err, path)
		require.Equal(t, []string{"1", "2"}, values, path)
	}
}

func FuzzSiblings(f *testing.F) {
	f.Add(`{"a": [{"v": 1}, {}]}`, "a.*.v", true)
	f.Fuzz(func(t *testing.T, body, path string, omitsEmpty bool) {
		values, err := fetch(t, API{Siblings: path, OmitsEmpty: omitsEmpty}, http.StatusMultipleChoices, nil, body)
		require.Equal(t, err == nil, len(values) > 0, "the status 300 never reads as an absent key")
	})
}
