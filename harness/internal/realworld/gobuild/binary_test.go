package gobuild

import (
	"bytes"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/prebuilt"
	"github.com/assay-chaos/assay/internal/dev/testutil/modproxy"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestGoBinary(t *testing.T) {
	testsize.Long(t)
	t.Chdir(t.TempDir()) // outside every module, as a program that was installed
	b, err := Program(t.Context(), "", prebuilt.Agent, "arm64", nil)
	require.NoError(t, err)
	require.NoError(t, checkStatic(b, "arm64"))
	require.ErrorContains(t, checkStatic(b, "amd64"), "the engine runs amd64")
	require.ErrorContains(t, checkStatic([]byte("MZ"), "amd64"), "not a Linux program")

	_, err = Program(t.Context(), "", prebuilt.Agent+"/nonexistent", "amd64", nil)
	require.ErrorContains(t, err, "nonexistent", "the go command says why")
}

func TestKeptProgramFollowsItsSources(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("go.mod", []byte("module kept\n"), 0o600))
	defer os.Remove(keptProgram("kept", runtime.GOARCH))
	for _, text := range []string{"the first version", "the other version"} {
		require.NoError(t, os.WriteFile("main.go", []byte(`package main; func main() { print("`+text+`") }`), 0o600))
		b, err := goBuild(t.Context(), "", "kept", runtime.GOARCH, nil)
		require.NoError(t, err)
		require.Contains(t, string(b), text)
	}
}

func TestCgoHasARemedy(t *testing.T) {
	for code, cgo := range map[string]bool{`import "C"`: true, `var _ = absent`: false} {
		dir := modproxy.Module(t, modproxy.Files{"go.mod": "module server\n", "main.go": "package main\n" + code})
		_, err := goBuild(t.Context(), dir, "server", runtime.GOARCH, nil)
		require.Error(t, err)
		require.Equal(t, cgo, strings.Contains(err.Error(), "image: {programs: [./server]}"), err)
	}
}

func TestGoBinaryWith(t *testing.T) {
	testsize.Long(t)
	const pkg = "example.org/program"
	dir := modproxy.Program(t)
	defer os.Remove(keptProgram(pkg, runtime.GOARCH))
	for _, version := range []string{"v1.0.0", "v1.2.0"} {
		b, err := Program(t.Context(), dir, pkg, runtime.GOARCH, []string{"example.org/lib@" + version})
		require.NoError(t, err)
		require.True(t, bytes.Contains(b, []byte("lib "+version+" with base")), version)
	}
	_, err := Program(t.Context(), dir, prebuilt.Agent, runtime.GOARCH, []string{"example.org/lib@v1.9.0"})
	require.ErrorContains(t, err, "v1.9.0.info", "the attempt in assay's own module must not hide the cause")
}
