package build

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// The go command must accept an overlay for a module that go install left in the module cache.
func TestOverlayForAModuleInTheModuleCache(t *testing.T) {
	modules := t.TempDir()
	t.Setenv("GOMODCACHE", modules)
	root := filepath.Join(modules, "example.org", "kv@v1.0.0")
	dir := filepath.Join(root, "server")
	require.NoError(t, os.MkdirAll(dir, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(root, "go.mod"), []byte("module example.org/kv\n"), 0o444))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte("package main\n"), 0o444))

	c := cache{t.TempDir()}
	for range 2 { // The second build finds the link of the first.
		env := &goEnv{dir: dir, tmp: t.TempDir()}
		require.NoError(t, env.load(t.Context(), c))
		over := newOverlay(t.TempDir())
		require.NoError(t, over.put(env.GOMOD, []byte("module example.org/overlaid\n")))
		list, err := over.write()
		require.NoError(t, err)
		out, err := env.output(t.Context(), "list", "-overlay="+list, ".")
		require.NoError(t, err)
		require.Equal(t, "example.org/overlaid/server\n", string(out))
	}
}

func TestInModuleCache(t *testing.T) {
	env := &goEnv{GOMODCACHE: filepath.FromSlash("/go/mod")}
	for file, want := range map[string]bool{"/go/mod/a@v1/go.mod": true, "/go/models/go.mod": false, "/go": false, os.DevNull: false, "": false} {
		require.Equal(t, want, env.inModuleCache(filepath.FromSlash(file)), file)
	}
}
