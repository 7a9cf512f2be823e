//go:build unix

package usercache

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDir(t *testing.T) {
	home, temp := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("HOME", home)
	dir, err := Dir()
	require.NoError(t, err)
	require.Contains(t, dir, home)

	for _, unusable := range []string{"", os.DevNull} {
		t.Setenv("HOME", unusable)
		dir, err = Dir()
		require.NoError(t, err)
		require.Equal(t, temp, filepath.Dir(dir))
		require.DirExists(t, dir)
	}

	require.NoError(t, os.Chmod(dir, 0o777))
	_, err = Dir()
	require.ErrorContains(t, err, "not a private directory")

	require.NoError(t, os.Remove(dir))
	require.NoError(t, os.Symlink(home, dir))
	_, err = Dir()
	require.ErrorContains(t, err, "not a private directory")
}
