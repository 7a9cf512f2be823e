package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// foreign is short, so that no part of it is clipped. Its last line imitates a verdict.
var foreign = []string{"Z\x1b[2J\x00\u009b", "Z\n::error::x", "Z##[error]x", "Z\nHELD"}

func requireSafe(t *testing.T, output string) {
	t.Helper()
	require.NotContains(t, output, "##[")
	for line := range strings.SplitSeq(output, "\n") {
		require.False(t, strings.HasPrefix(strings.TrimSpace(line), "::"), "%q", line)
		require.False(t, strings.ContainsFunc(line, unicode.IsControl), "%q", line)
	}
}

func TestForeignTextInHistoriesIsEscaped(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	type op map[string]any
	for _, text := range foreign {
		histories := map[string][]op{
			"register": {
				{"type": "ok", "f": "write", "key": text, "value": 1},
				{"type": "fail", "f": "write", "key": text, "value": 3, "error": text},
				{"type": "ok", "f": "read", "key": text, "value": 3},
			},
			"list-append": {
				{"type": "ok", "f": "txn", "value": [][]any{{"append", text, 1}}},
				{"type": "fail", "f": "txn", "value": [][]any{{"append", text, 2}}, "error": text},
				{"type": "ok", "f": "txn", "value": [][]any{{"r", text, []int{1, 2}}}},
			},
		}
		for model, ops := range histories {
			var b bytes.Buffer
			for i, o := range ops {
				o["process"], o["node"], o["start"], o["end"] = i, text, 10*i, 10*i+5
				require.NoError(t, json.NewEncoder(&b).Encode(o))
			}
			dir := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(dir, "history.jsonl"), b.Bytes(), 0o644))
			stdout, stderr, code := assay(t, dir, "check", "--verbose", "--model", model, "history.jsonl")
			output := stdout + stderr
			require.Equal(t, results.ExitBroken, code, output)
			require.Contains(t, strings.Join(strings.Fields(output), " "), "node Z")
			require.NotContains(t, output, "\nHELD")
			requireSafe(t, output)
		}
	}
}
