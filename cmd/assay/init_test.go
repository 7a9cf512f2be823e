package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestInitOverwritesNothing(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "client.py"), []byte("mine"), 0o644))
	_, stderr, code := assay(t, dir, "init", "exec")
	require.Equal(t, results.ExitFailed, code)
	require.Contains(t, stderr, "client.py exists already")
	require.NoFileExists(t, filepath.Join(dir, "assay.yaml"))

	_, stderr, code = assay(t, dir, "init", "exec", "new")
	require.Zero(t, code, stderr)
	require.FileExists(t, filepath.Join(dir, "new", "assay.yaml"))
	require.FileExists(t, filepath.Join(dir, "new", "client.py"))
}

func TestInitKeepsAcceptedFailures(t *testing.T) {
	dir := t.TempDir()
	_, stderr, code := assay(t, dir, "init", "galera", "new")
	require.Zero(t, code, stderr)
	require.FileExists(t, filepath.Join(dir, "new", accepted.File))

	own := filepath.Join(dir, accepted.File)
	require.NoError(t, os.WriteFile(own, []byte("# mine"), 0o644))
	stdout, stderr, code := assay(t, dir, "init", "galera")
	require.Zero(t, code, stderr)
	require.Contains(t, stdout, "- subject: galera")
	require.FileExists(t, filepath.Join(dir, "assay.yaml"))

	text, err := os.ReadFile(own)
	require.NoError(t, err)
	require.Equal(t, "# mine", string(text))
}

func TestInitRaftWritesAValidFile(t *testing.T) {
	dir := t.TempDir()
	_, stderr, code := assay(t, dir, "init", "raft")
	require.Zero(t, code, stderr)

	setting := subjectfile.Must(t, dir).Settings[0]
	require.Equal(t, 3, setting.Nodes)
	require.Empty(t, setting.Nemesis)
}
