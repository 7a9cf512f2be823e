package main

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestExplain(t *testing.T) {
	dir := t.TempDir()
	report, _, code := assay(t, dir, strings.Fields("run -q --setting majority-lww --seed 3 --nemesis clock --duration 4s --rate 100")...)
	require.Equal(t, results.ExitBroken, code)
	hint := regexp.MustCompile(`\nExplain it: +assay explain (\S+)\nRun it again:`).FindStringSubmatch(report)
	require.NotNil(t, hint, report)
	explain := func(want int, flags string) (stdout, stderr string) {
		stdout, stderr, code := assay(t, dir, append([]string{"explain", hint[1]}, strings.Fields(flags)...)...)
		require.Equal(t, want, code, stderr)
		return stdout, stderr
	}

	out, _ := explain(0, "--runs 60")
	require.Contains(t, out, "was decided between")
	require.Contains(t, out, "clock #0")

	out, _ = explain(results.ExitUnknown, "--runs 3 --json --claim no-stale-read")
	var e rundir.Explanation
	require.NoError(t, json.Unmarshal([]byte(out), &e))
	require.Equal(t, []any{"no-stale-read", 3}, []any{string(e.Claim), e.Runs})
	require.Nil(t, e.Window)

	for flags, want := range map[string]string{
		"--for 0s":         "needs a limit",
		"--runs -1":        "must not be negative",
		"--claim recovers": "nothing to explain",
	} {
		out, problem := explain(results.ExitFailed, flags)
		require.Empty(t, out)
		require.Contains(t, problem, want)
	}
}
