package campaign

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
)

func TestCorpusHasBothFormats(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "R[1]")
	none, err := ReadCorpus(dir)
	require.NoError(t, err)
	require.Empty(t, none)

	file, err := WriteCase(dir, results.Test{Plan: results.Plan{Seed: 1, Claims: []checkers.Claim{checkers.Converges}}})
	require.NoError(t, err)
	listed := Known{Test: results.Test{Plan: results.Plan{Seed: 2}}, Claims: []checkers.Claim{checkers.Recovers}, First: "2026-01-02"}
	require.NoError(t, WriteList(dir, []Known{listed}))

	all, err := ReadCorpus(dir)
	require.NoError(t, err)
	require.Len(t, all, 2)
	require.Equal(t, []any{file, uint64(1), checkers.Converges}, []any{all[0].File, all[0].Test.Seed, all[0].Claims[0]})
	require.Equal(t, []any{"failing.json#1", uint64(2), checkers.Recovers, listed.First}, []any{all[1].Name, all[1].Test.Seed, all[1].Claims[0], all[1].First})

	require.NoError(t, os.WriteFile(filepath.Join(dir, ListFile), []byte(`{"schema":1,"runs":[null]}`), 0o644))
	_, err = ReadCorpus(dir)
	require.ErrorContains(t, err, "one of its runs is null")
}
