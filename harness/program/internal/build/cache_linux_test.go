package build

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/evict"
)

func TestReturnedProgramsAreNotEvicted(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Cleanup(verified.Clear)
	c, err := openCache()
	require.NoError(t, err)
	l := latest{c, "key"}
	for _, content := range []string{"unchanged", "earlier", "unused"} {
		require.NoError(t, os.WriteFile(c.program(nameOf(content)), []byte(content), 0o644))
	}
	output := filepath.Join(c.dir, "output")
	require.NoError(t, os.WriteFile(output, []byte("new"), 0o644))

	fresh, _, err := l.keep(output, nil, nil)
	require.NoError(t, err)
	unchanged, _, ok := l.unchanged(note{Program: nameOf("unchanged"), Inputs: inputs{}})
	require.True(t, ok)
	earlier, err := Cached(nameOf("earlier"))
	require.NoError(t, err)

	require.NoError(t, os.Truncate(fresh, 3<<30)) // a sparse file that exceeds the limit
	files, err := filepath.Glob(filepath.Join(c.dir, "*"))
	require.NoError(t, err)
	yesterday := time.Now().AddDate(0, 0, -1)
	for _, file := range files {
		require.NoError(t, os.Chtimes(file, yesterday, yesterday))
	}
	require.NoError(t, evict.Trim(c.dir))

	programs, err := filepath.Glob(c.program("*"))
	require.NoError(t, err)
	require.ElementsMatch(t, []string{fresh, unchanged, earlier}, programs)
	_, err = Cached(nameOf("unused"))
	require.ErrorIs(t, err, ErrNotCached)
}
