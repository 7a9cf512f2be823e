package machine

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

const oneEmptyFunction = "\x00asm\x01\x00\x00\x00" + "\x01\x04\x01\x60\x00\x00" + "\x03\x02\x01\x00" + "\x0a\x04\x01\x02\x00\x0b"

func TestDamagedCacheIsMadeAnew(t *testing.T) {
	file, cache := filepath.Join(t.TempDir(), "program.wasm"), t.TempDir()
	require.NoError(t, os.WriteFile(file, []byte(oneEmptyFunction), 0o644))
	kept := func() map[string][]byte {
		_, err := compile(t.Context(), variant{file: file}, cache)
		require.NoError(t, err)
		files := map[string][]byte{}
		require.NoError(t, filepath.WalkDir(cache, func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				files[name], err = os.ReadFile(name)
			}
			return err
		}))
		return files
	}
	intact := kept()
	require.Len(t, intact, 2)
	for name, b := range intact {
		for _, damaged := range [][]byte{nil, b[:len(b)/2], make([]byte, len(b))} {
			require.NoError(t, os.WriteFile(name, damaged, 0o644))
			require.Equal(t, intact, kept())
		}
	}
}
