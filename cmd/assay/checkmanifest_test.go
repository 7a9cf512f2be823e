package main

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
)

// The command check takes overload and an abort from the run manifest, as the run did.
func TestCheckReadsOverloadAndAbort(t *testing.T) {
	out := t.TempDir()
	stdout, stderr, code := assay(t, out, "run", "--out", out, "--setting", "abd", "--seed", "1",
		"--nemesis", "pause:majority", "--op-timeout", "100ms", "--claims", "available")
	require.Equal(t, broken, code, "%s%s", stdout, stderr)
	saved, err := filepath.Glob(filepath.Join(out, "sim-*"))
	require.NoError(t, err)
	require.Len(t, saved, 1)
	run, err := results.Load(saved[0])
	require.NoError(t, err)
	dir, err := results.Open(saved[0])
	require.NoError(t, err)

	overloaded, aborted := *run.Account, *run.Account
	overloaded.Overloads = []harness.Overload{{To: int64(time.Hour), Delay: 50 * time.Minute, Longest: time.Second}}
	aborted.Aborted = &harness.Abort{Phase: history.PhaseFaults}
	for reason, account := range map[string]*harness.Account{"overloaded": &overloaded, "interrupted": &aborted} {
		require.NoError(t, dir.WriteAccount(account))
		stdout, stderr, code = assay(t, out, "check", "--json", saved[0])
		require.Equal(t, unknown, code, "%s%s", stdout, stderr)
		require.Contains(t, stdout, `"code":"`+reason+`"`)
	}
}
