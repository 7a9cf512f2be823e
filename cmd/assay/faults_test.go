package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestFaultsSaysWhatAWorldCannotDo(t *testing.T) {
	out, _, code := assay(t, t.TempDir(), "faults")
	require.Zero(t, code)
	require.Contains(t, out, "✗ stop: nodes are state machines")
	require.Contains(t, out, "needs /dev/fuse")
	require.NotRegexp(t, `.{81}|the fault `, out)
	out, _, _ = assay(t, t.TempDir(), "faults", "--world", "program")
	require.Contains(t, out, "✓ eio, full, bitflip, slow")
	_, complaint, code := assay(t, t.TempDir(), "faults", "--world", "dokker")
	require.Equal(t, 3, code)
	require.Contains(t, complaint, "docker")
}

func TestCheckKnowsWhatWasSurvivable(t *testing.T) {
	dir := t.TempDir()
	_, complaint, code := assay(t, dir, "run", "--nemesis", "kill,survivable", "--seed", "1", "--duration", "8s", "--rate", "100", "--out", ".")
	require.Zero(t, code, complaint)
	tests, err := filepath.Glob(filepath.Join(dir, "*", "test.json"))
	require.NoError(t, err)
	run := filepath.Dir(tests[0])
	out, _, code := assay(t, dir, "check", "-v", run)
	require.Zero(t, code)
	require.Contains(t, out, "Up to 1 node was faulty at once, no more than this setting tolerates (1).")

	// The same faults, of a run that was to have worse ones.
	text, err := os.ReadFile(tests[0])
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(tests[0], []byte(strings.ReplaceAll(string(text), "kill,survivable", "kill,beyond")), 0o644))
	out, complaint, code = assay(t, dir, "check", "--json", run)
	require.Equal(t, 2, code, complaint)
	require.Contains(t, out, `"severity":{"survivable":true`)
}

func TestCheckJudgesWhatItKeptOfARunAlike(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	_, complaint, code := assay(t, dir, "run", "--setting", "abd", "--nemesis", "kill", "--seed", "1", "--duration", "8s", "--rate", "100", "--out", "runs")
	require.Zero(t, code, complaint)
	check := func(from, to string, flags ...string) string {
		out, complaint, code := assay(t, dir, append([]string{"check", "-v", "--out", to, from + "/sim-abd-3-2-2-kill-1"}, flags...)...)
		require.Zero(t, code, complaint)
		_, out, _ = strings.Cut(out, ":")
		out, _, _ = strings.Cut(out, "saved in")
		return out
	}
	require.Equal(t, check("runs", "a"), check("a", "b"))
	byItself := check("runs", "c", "--model", "register")
	require.Equal(t, byItself, check("c", "d"))
	require.Equal(t, byItself, check("d", "e"))
}

func TestEachNodeHasAClient(t *testing.T) {
	out, _, code := assay(t, t.TempDir(), "run", "--nodes", "7", "--nemesis", "kill", "--seed", "1", "--duration", "8s", "--rate", "100")
	require.Zero(t, code, out)
	require.Contains(t, out, "7 clients")
}
