package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// Each transaction reads a growing list and appends to it; the last misses the one before.
func TestLongFileOfTransactions(t *testing.T) {
	testsize.Long(t)
	h := &history.History{Keys: []string{"x"}}
	var list history.List
	for size := 0; size < cli.StreamFrom+1<<20; size += 7 * len(list) {
		n := int64(len(list))
		element := history.Value(n << 44) // 7 bytes in a file
		h.Txns = append(h.Txns, history.Txn{{F: history.ReadAll, Value: history.Nil, List: list}, {F: history.Append, Value: element}})
		h.Ops = append(h.Ops, history.Op{F: history.Transact, Outcome: history.OK, Call: 2 * n, Return: 2*n + 1, Arg: history.Value(n), Out: history.Value(n)})
		list = append(list, element)
	}
	last := len(list) - 1
	h.Txns[last][0].List = list[:last-1]
	path := filepath.Join(t.TempDir(), "history.assay")
	require.NoError(t, history.WriteFile(path, h))

	kept := t.TempDir()
	c := exec.CommandContext(t.Context(), os.Args[0], "check", "--model", "txn", "--json", "--out", kept, path)
	c.Env, c.Stderr = append(os.Environ(), asCommand+"=1"), os.Stderr
	out, _ := c.Output()
	require.Equal(t, results.ExitBroken, c.ProcessState.ExitCode())
	var r checkers.Result
	require.NoError(t, json.Unmarshal(out, &r))
	require.Contains(t, r.Reason, "lost-update: ", "%s", out)
	require.Equal(t, []int{last - 1, last}, r.Ops)
	require.Empty(t, r.Minimal, "it was judged as a stream")
	require.Regexp(t, "Lost update: .* of 2 transactions", endsWith(t, kept, results.ExitBroken, "check history.assay/counterexample-strict-serializable.jsonl"))
}
