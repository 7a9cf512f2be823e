package cli

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

// The case stores both a variation that changes the quorums and the resulting quorums.
func TestCommandsOpenARegressionCase(t *testing.T) {
	file, err := filepath.Abs("../../internal/simstore/testdata/known/causal-siblings-stale-read.json")
	require.NoError(t, err)
	known, err := results.ReadTest(file)
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	p := two(t)
	require.NoError(t, call(t, p, "replay", "-q", file))
	require.NoError(t, call(t, p, "check", file))
	dirs, err := filepath.Glob(filepath.Join(runsDir, "*"))
	require.NoError(t, err)
	require.Len(t, dirs, 1)
	run, err := results.Peek(dirs[0])
	require.NoError(t, err)
	require.Equal(t, known.Plan, run.Test.Plan)
	require.NoError(t, call(t, p, "replay", "-q", dirs[0]))
	require.NoError(t, call(t, p, "logs", file))
}
