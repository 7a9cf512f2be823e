package story

import (
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestErrorsAreGroupedByKind(t *testing.T) {
	kinds := [][]string{
		{"dial tcp 10.0.0.2:80: connect: connection refused", "dial tcp 127.0.0.1:41234: connect: connection refused", "dial tcp [::1]:9: connect: connection refused", "dial tcp localhost:9: connect: connection refused"},
		{"read tcp 10.0.0.1:5123->10.0.0.2:80: i/o timeout", "read tcp 10.0.0.1:6000->10.0.0.3:80: i/o timeout"},
		{`Get "http://10.0.0.2:80/kv/alice": EOF`, `Get "http://10.0.0.3:80/kv/bob?r=2": EOF`},
		{"request 123e4567-e89b-12d3-a456-426614174000 expired after 1.5s", "request deadbeefcafe expired after 20 ms"},
		{`no leader for key "alice" in term 7`, `no leader for key "bob" in term 1042`},
		{"HTTP 500"}, {"HTTP 503"}, {"status 404: k1", "status 404: k22"}, {"status 409: k1"},
		{"502 Bad Gateway"}, {"ERROR: aborted (SQLSTATE 40001)"}, {"ERROR: aborted (SQLSTATE 57P01)"},
		{"Error 1213 (40001): retry"}, {"Error 1047 (08S01): retry"},
		{"error: 10.0.0.2:80 is down", "error: 172.17.0.2:80 is down"},
		{`{"error":"no leader"}`}, {`{"error":"timeout"}`},
	}
	seen := map[string]string{}
	for _, texts := range kinds {
		pattern := errorPattern(texts[0])
		require.Empty(t, seen[pattern], "is grouped with %q", texts[0])
		seen[pattern] = texts[0]
		for _, text := range texts[1:] {
			require.Equal(t, pattern, errorPattern(text))
		}
	}
}

func TestClientErrors(t *testing.T) {
	h := &history.History{Errors: []string{"", "port 1 refused", "port 2 refused", "timeout\x1b[2J", "the value was 3", "rare"}}
	add := func(n int, o history.Op) {
		for range n {
			h.Ops = append(h.Ops, o)
		}
	}
	add(2, history.Op{F: history.Read, Outcome: history.Fail, Err: 1, Node: 2})
	add(3, history.Op{F: history.Read, Outcome: history.Fail, Err: 2, Node: 0})
	add(4, history.Op{F: history.Write, Outcome: history.Info, Err: 3, Node: -1})
	add(9, history.Op{F: history.CAS, Outcome: history.Fail, Out: 3, Err: 4})
	add(1, history.Op{F: history.CAS, Outcome: history.Fail, Out: history.Nil, Err: 5})
	add(9, history.Op{F: history.Read, Outcome: history.OK})
	groups, others := ClientErrors(h, 2)
	require.Equal(t, []ErrorGroup{
		{Text: "port 2 refused", Count: 5, Texts: 2, Nodes: []int{0, 2}},
		{Text: "timeout\uFFFD[2J", Count: 4, Texts: 1},
	}, groups)
	require.Equal(t, 1, others)
}

func FuzzClientErrors(f *testing.F) {
	f.Add("dial tcp [::1]:80: status 503 \x1b[0m \xff")
	f.Fuzz(func(t *testing.T, text string) {
		groups, _ := ClientErrors(&history.History{Errors: []string{"", text + "."}, Ops: []history.Op{{Err: 1}}}, 1)
		require.Len(t, groups, 1)
		require.False(t, strings.ContainsFunc(groups[0].Text, unicode.IsControl))
	})
}
