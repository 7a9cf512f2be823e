package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

// What lies damaged beside a history is missing to the claims that need it, and to no others.
func TestCheckBesideDamage(t *testing.T) {
	dir := t.TempDir()
	_, stderr, code := assay(t, dir, "run", "-q", "--setting", "abd", "--seed", "1", "--duration", "2s", "--out", ".")
	require.Equal(t, held, code, stderr)
	const run = "sim-abd-3-2-2-none-1"
	for file, claim := range map[string]string{"account.json": "no-crash", "replicas.json": "converges"} {
		path := filepath.Join(dir, run, file)
		sound, err := os.ReadFile(path)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(path, sound[:len(sound)/2], 0o644))
		stdout, stderr, code := assay(t, dir, "check", run)
		require.Equal(t, unknown, code, stderr)
		require.Contains(t, stderr, file+" is damaged")
		require.Regexp(t, claim+" +unknown", stdout)
		_, stderr, code = assay(t, dir, "check", "--claims", "linearizable", run)
		require.Equal(t, held, code, stderr)
		require.NoError(t, os.WriteFile(path, sound, 0o644))
	}
}

// A test.json of another tool does not make a directory a run of assay.
func TestCheckBesideForeignTest(t *testing.T) {
	dir := t.TempDir()
	h, err := os.ReadFile(filepath.Join(formsDir, "node-name.edn"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "history.edn"), h, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "test.json"), []byte(`{"name":"etcd"}`), 0o644))
	stdout, stderr, code := assay(t, dir, "check", "-v", "--model", "register", ".")
	require.Equal(t, broken, code, stderr)
	require.Contains(t, stdout, "read 4 through node n2")
}

// The first Ctrl-C ends a check that waits for its input.
func TestCheckInterruptedWhileItReads(t *testing.T) {
	in, feed, err := os.Pipe()
	require.NoError(t, err)
	defer in.Close()
	defer feed.Close()
	var stderr bytes.Buffer
	c := exec.CommandContext(t.Context(), os.Args[0], "check", "--model", "register", "-")
	c.Stdin, c.Stderr, c.Env = in, &stderr, append(os.Environ(), asCommand+"=1")
	require.NoError(t, c.Start())
	// More than a pipe holds: once it is written the command is reading.
	const op = `{"type":"invoke","process":0,"f":"write","value":1}{"type":"ok","process":0,"f":"write"}` + "\n"
	_, err = feed.WriteString(strings.Repeat(op, 4<<10))
	require.NoError(t, err)
	require.NoError(t, c.Process.Signal(os.Interrupt))
	require.Error(t, c.Wait())
	require.Equal(t, results.ExitInterrupted, c.ProcessState.ExitCode())
	require.Contains(t, stderr.String(), "interrupted")
}
