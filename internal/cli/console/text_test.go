package console

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
)

// A script may have been saved as Latin-1, and a store may return any bytes.
func TestDifferentBytesStayDifferentInTheHistory(t *testing.T) {
	texts := []string{"café", "caf\xe9", "caf\xe8", "caf\ufffd", "caf\ufffd(e9)", `caf\xe9`}

	var all journal
	for i, text := range texts {
		all = append(all, operation{f: "write", key: text, input: text, start: int64(i) * 2e9, end: int64(i)*2e9 + 1e9})
	}
	lines, err := all.history(nil)
	require.NoError(t, err)

	h, err := new(exchange.Importer).Import(strings.NewReader(string(lines)), "typed")
	require.NoError(t, err)

	values := map[history.Value]bool{}
	for _, op := range h.Ops {
		values[op.Arg] = true
	}
	require.Len(t, values, len(texts))
	require.Len(t, h.Keys, len(texts))
	require.Contains(t, h.Keys, "café")
}

func TestEveryLineEndingEndsACommand(t *testing.T) {
	for _, ending := range []string{"\n", "\r\n", "\r"} {
		script := strings.ReplaceAll("put n0 k a\n\nget n1 k\ncheck\n", "\n", ending)

		var lines []string
		for line := range readLines(t.Context(), strings.NewReader(script)) {
			lines = append(lines, line)
		}
		require.Equal(t, []string{"put n0 k a", "", "get n1 k", "check"}, lines, "%q", ending)
	}
}
