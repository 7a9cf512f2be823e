package atomicfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFailedWriteLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	require.NoError(t, Write(path, Bytes([]byte("first"))))
	require.ErrorIs(t, Write(path, func(w io.Writer) error {
		require.NoError(t, WriteSynced(path, Bytes([]byte("meanwhile"))))
		return errors.Join(Bytes(make([]byte, 1<<17))(w), io.ErrUnexpectedEOF)
	}), io.ErrUnexpectedEOF)

	content, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, "meanwhile", string(content))
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, entries, 1)
}
