package sources

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestProvider(t *testing.T) {
	const agent, clients = Module + "/agent", "example.org/kv/cmd/chaos"
	release := debug.Module{Path: Module, Version: "v1.2.0"}
	fork := debug.Module{Path: "example.org/fork", Version: "v1.2.1"}
	installed := debug.Module{Path: "example.org/kv", Version: "v0.3.0", Sum: "h1:x"}
	checkout := debug.Module{Path: "example.org/kv", Version: "v0.3.0"}
	deps := []*debug.Module{{Path: Module + "-other", Version: "v9.0.0"}, &release}
	for name, c := range map[string]struct {
		info debug.BuildInfo
		pkg  string
		want *debug.Module
	}{
		"a release of assay":            {debug.BuildInfo{Main: release}, agent, &release},
		"assay as a dependency":         {debug.BuildInfo{Main: checkout, Deps: deps}, agent, &release},
		"assay replaced":                {debug.BuildInfo{Main: checkout, Deps: []*debug.Module{{Path: Module, Replace: &fork}}}, agent, &fork},
		"an installed program":          {debug.BuildInfo{Main: installed, Deps: deps}, clients, &installed},
		"its root package":              {debug.BuildInfo{Main: installed, Deps: deps}, installed.Path, &installed},
		"a program from a checkout":     {debug.BuildInfo{Main: checkout, Deps: deps}, clients, nil},
		"a module with a similar path":  {debug.BuildInfo{Main: installed, Deps: deps}, Module + "-other/x", nil},
		"a program without information": {debug.BuildInfo{}, agent, nil},
	} {
		require.Equal(t, c.want, provider(&c.info, c.pkg), name)
	}
}

// skipIfTrimmed goes by the build's flags and not by compiledIn, so that a fault in that function fails a test.
func skipIfTrimmed(t *testing.T) {
	t.Helper()
	info, ok := debug.ReadBuildInfo()
	require.True(t, ok)

	if slices.Contains(info.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"}) {
		t.Skip("built with -trimpath, so the binary does not record where its sources are")
	}
}

func TestFind(t *testing.T) {
	skipIfTrimmed(t)
	t.Chdir(t.TempDir())
	dir, err := Find(t.Context(), Module+"/cmd/assay")
	require.NoError(t, err)
	require.FileExists(t, filepath.Join(dir, "cmd", "assay", "main.go"))

	dir, err = Find(t.Context(), "example.org/kv")
	require.NoError(t, err)
	require.Empty(t, dir)
}

func TestDownloadReportsTheCause(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	_, err := download(t.Context(), "example.org/absent@v1.0.0")
	require.ErrorContains(t, err, "example.org/absent@v1.0.0")
	require.ErrorContains(t, err, "GOPROXY=off")
}

func TestChdirOnlyForASeparateModule(t *testing.T) {
	root := t.TempDir()
	for dir, module := range map[string]string{"kv": "example.org/kv", "kv/chaos": "example.org/chaos", "alone": TestModule} {
		require.NoError(t, os.MkdirAll(filepath.Join(root, dir, "sub"), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(root, dir, "go.mod"), []byte("// A module.\nmodule "+module+"\n"), 0o600))
	}
	for _, c := range []struct {
		dir, pkg string
		want     []string
	}{
		{"kv/sub", "example.org/kv/sub", nil},
		{"kv/chaos/sub", "example.org/chaos/sub", []string{"-C", filepath.Join(root, "kv", "chaos")}},
		{"kv/chaos", "example.org/kv", nil}, // the test has changed its directory
		{"alone", TestModule, []string{"-C", filepath.Join(root, "alone")}},
	} {
		t.Chdir(filepath.Join(root, c.dir))
		require.Equal(t, c.want, Program{Package: c.pkg}.Chdir(), c.dir)
	}
}
