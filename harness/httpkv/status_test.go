package httpkv

import (
	"io"
	"net/http"
	"path"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// serveStatus starts a server that responds with the status that the key names.
func serveStatus(t *testing.T, body string) string {
	return serve(t, func(w http.ResponseWriter, r *http.Request) {
		code, _ := strconv.Atoi(path.Base(r.URL.Path))
		w.WriteHeader(code)
		io.WriteString(w, body)
	})
}

func TestOnlyListedStatusesAreDefinite(t *testing.T) {
	c := open(t, API{}, serveStatus(t, ""))
	var done, failed []int
	for code := 200; code < 600; code++ {
		if err := c.Put(t.Context(), strconv.Itoa(code), "1"); err == nil {
			done = append(done, code)
		} else if harness.IsDefinite(err) {
			failed = append(failed, code)
		}
	}
	require.Equal(t, []int{200, 201, 203, 204, 205}, done)
	require.Equal(t, []int{307, 308, 400, 401, 403, 404, 405, 410, 411, 412, 413, 414, 415, 421, 422}, failed)
}

func TestAccepted(t *testing.T) {
	addr := serveStatus(t, "")
	_, err := open(t, API{}, addr).Get(t.Context(), "202")
	require.ErrorContains(t, err, "status.done", "an empty 202 is not an absent key")
	require.NoError(t, open(t, API{Status: map[int]Meaning{202: Done}}, addr).Put(t.Context(), "202", "1"))
	_, err = API{}.Do(t.Context(), addr, Request{Method: "POST", Path: "/202"}, "")
	require.NoError(t, err, "a setup step or an action may be asynchronous")
}

func TestConflictIsAMismatchOnlyWithEvidence(t *testing.T) {
	for _, tc := range []struct {
		api          API
		status, body string
		mismatch     bool
	}{
		{API{}, "409", "", false},
		{API{}, "412", "", true},
		{API{Swapped: "ok"}, "412", "{}", false},
		{API{Status: map[int]Meaning{409: Mismatch}}, "409", "", true},
		{API{Seen: "."}, "409", "7", true},
		{API{Seen: "."}, "409", "1", false},
		{API{Seen: "."}, "409", "aborted", false},
		{API{Seen: "was", OmitsEmpty: true}, "409", `{"code": 10}`, false},
	} {
		tc.api.CAS.Body = "{old} {value}"
		c := open(t, tc.api, serveStatus(t, tc.body))
		err := c.Invoke(t.Context(), tc.status, &history.Op{F: history.CAS, Arg: 1, Arg2: 2})
		require.True(t, harness.IsDefinite(err), tc)
		_, compared := harness.Saw(err)
		require.Equal(t, tc.mismatch, compared, tc)
		done, err := c.CAS(t.Context(), tc.status, "1", "2")
		require.NoError(t, err, "the workload tries again")
		require.False(t, done)
	}
}
