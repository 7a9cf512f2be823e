package rundir

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOpenNamesTheRunThatWasMeant(t *testing.T) {
	t.Chdir(t.TempDir())
	run := filepath.Join("hunt", "linearizable")
	require.NoError(t, os.MkdirAll(filepath.Join(run, "logs"), 0o755))
	for _, file := range []string{TestFile, PageFile, "logs/node-0.log", "../hunt.txt"} {
		require.NoError(t, os.WriteFile(filepath.Join(run, file), nil, 0o600))
	}
	for path, want := range map[string]string{
		"nope":                              "nope is not a run directory: it does not exist",
		".":                                 "it holds no test.json",
		"hunt":                              "contains 1 run:\n  " + run,
		"hunt/hunt.txt":                     "it is a file",
		"hunt/linearizable/index.html":      "use " + run,
		"hunt/linearizable/logs/node-0.log": "use " + run,
	} {
		_, err := Open(path)
		require.ErrorContains(t, err, want)
	}
}
