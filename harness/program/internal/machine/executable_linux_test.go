package machine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/evict"
)

func TestLoadEvictsAnotherProgramWithItsDerivedFiles(t *testing.T) {
	cache := t.TempDir()
	before, after := filepath.Join(cache, "before.wasm"), filepath.Join(cache, "after.wasm")
	require.NoError(t, os.WriteFile(before, []byte(oneEmptyFunction), 0o644))
	require.NoError(t, os.WriteFile(before+".pin", nil, 0o644)) // of a process that has ended
	_, err := Load(t.Context(), before, cache)
	require.NoError(t, err)
	require.NoError(t, os.Truncate(before, 3<<30)) // a sparse file that exceeds the limit

	require.NoError(t, evict.Pin(after))
	require.NoError(t, os.WriteFile(after, []byte(oneEmptyFunction), 0o644))
	_, err = Load(t.Context(), after, cache)
	require.NoError(t, err)

	require.DirExists(t, after+".compiled")
	files, err := filepath.Glob(filepath.Join(cache, "*.*"))
	require.NoError(t, err)
	for _, file := range files {
		require.Contains(t, file, after)
	}
}
