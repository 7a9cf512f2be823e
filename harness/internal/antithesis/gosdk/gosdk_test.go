package gosdk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

func TestRequired(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "server"), 0o755))
	file := func(name, text string) string {
		name = filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		return name
	}
	plain, work := file("go.mod", "module plain\n"), file("go.work", "use .\nuse ./server\n")
	server := file("server/go.mod", "module server\nrequire "+antithesis.GoModule+" v0.5.0-default-no-op // indirect\n")
	require.Empty(t, Required(plain, ""))
	require.Equal(t, "v0.5.0-default-no-op", Required(server, "off"))
	require.Equal(t, "v0.5.0-default-no-op", Required(plain, work))
}

func TestVersionsAndTags(t *testing.T) {
	for version, want := range map[string]bool{"v0.3.8": true, "v0.4.3": true, "v0.4.4": false, "v0.5.0": false} {
		require.Equal(t, want, NeedsCgo(version), version)
		require.Equal(t, want, NeedsCgo(version+"-default-no-op"), version)
	}
	require.Equal(t, []string{"own", enable}, Enable([]string{"own"}))
	require.Equal(t, []string{disable}, Enable([]string{disable}))
}
