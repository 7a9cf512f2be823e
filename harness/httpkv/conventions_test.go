package httpkv

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/kv"
)

func TestValuesOfTheErrorField(t *testing.T) {
	for value, failed := range map[string]bool{
		"false": false, "null": false, "0": false, "[]": false, "true": true, "5": true, `"no quorum"`: true,
	} {
		addr := serve(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"error": %s}`, value) })
		err := open(t, API{Error: "error"}, addr).Put(t.Context(), "k", "1")
		require.Equal(t, failed, err != nil, value)
	}
}

func TestSeveralErrorFields(t *testing.T) {
	for reply, failed := range map[string]bool{
		`{"results": [{}]}`: false, `{"error": "deposed"}`: true, `{"results": [{"error": "locked"}]}`: true,
	} {
		addr := serve(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, reply) })
		err := open(t, API{Error: "error or results[0].error"}, addr).Put(t.Context(), "k", "1")
		require.Equal(t, failed, err != nil, reply)
	}
}

func TestNoContentMeansAnAbsentKey(t *testing.T) {
	addr := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
	for _, api := range []API{{}, {Value: "node.value"}, {Siblings: "values.*"}} {
		read, err := fetch(t, api, http.StatusNoContent, nil, "")
		require.NoError(t, err)
		require.Empty(t, strings.Join(read, ""))
	}

	value, err := open(t, API{Value: "node.value"}, addr).Get(t.Context(), "k")
	require.NoError(t, err)
	require.Empty(t, value)
}

func TestMultipartSiblingsNeedAnotherDriver(t *testing.T) {
	header := http.Header{"Content-Type": {"multipart/mixed; boundary=B"}}
	_, err := fetch(t, API{Siblings: "*"}, http.StatusMultipleChoices, header, "")
	require.ErrorContains(t, err, "use the driver exec")
	require.NotContains(t, err.Error(), "option siblings")
}

func TestAConflictNamesAWeakETag(t *testing.T) {
	for tag, want := range map[string]string{`W/"1"`: "ETag is weak", `"1"`: "version has changed"} {
		addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", tag)
			if r.Method == http.MethodPut {
				w.WriteHeader(http.StatusPreconditionFailed)
			}
			fmt.Fprint(w, "1")
		})
		store, err := API{
			CAS: Request{http.MethodPut, "/kv/{key}", "{value}"}, ContextHeader: "ETag",
			Headers: map[string]http.Header{"cas": {"If-Match": {"{context}"}}},
		}.dial(addr)
		require.NoError(t, err)
		_, _, err = store.Swap(t.Context(), "k", "1", "2")
		require.ErrorIs(t, err, kv.ErrConflict)
		require.ErrorContains(t, err, want)
		require.NoError(t, store.Close())
	}
}
