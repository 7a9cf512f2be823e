package wasm

import (
	"crypto/sha256"
	"flag"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

var packages = flag.String("packages", "", "TestSameToTheByte also runs the tests of these packages, separated by spaces")

// built returns the file that a go command makes for wasip1.
func built(t testing.TB, command, pkg string) (file string, module []byte) {
	file = filepath.Join(t.TempDir(), "program.wasm")
	c := exec.Command("go", append(strings.Fields(command), "-o", file, pkg)...)
	c.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)
	module, err = os.ReadFile(file)
	require.NoError(t, err)
	return file, module
}

// run returns what a program prints, and a hash of the memory that it knows of when it ends.
// Clocks and random numbers are wazero's, which are the same every time.
func run(t *testing.T, module []byte) (printed string, memory [32]byte) {
	ctx := t.Context()
	r := wazero.NewRuntime(ctx)
	defer r.Close(ctx)
	wasi_snapshot_preview1.MustInstantiate(ctx, r)
	var out strings.Builder
	instance, err := r.InstantiateWithConfig(ctx, module, wazero.NewModuleConfig().
		WithStartFunctions().WithStdout(&out).WithStderr(&out).WithArgs("program", "-test.short", "-test.run=^Test"))
	require.NoError(t, err)
	hidden := uint32(0)
	if fuel := instance.ExportedGlobal(Fuel); fuel != nil {
		fuel.(api.MutableGlobal).Set(math.MaxInt64)
		hidden = pageSize
	}
	_, err = instance.ExportedFunction("_start").Call(ctx)
	require.ErrorContains(t, err, "exit_code(0)", &out)
	all, _ := instance.Memory().Read(0, instance.Memory().Size()-hidden)
	require.NotEmpty(t, all)
	return out.String(), sha256.Sum256(all)
}

func TestSameToTheByte(t *testing.T) {
	testsize.Long(t)
	same := func(command, pkg string) {
		t.Run(pkg, func(t *testing.T) {
			_, module := built(t, command, pkg)
			adapted, err := Adapt(module)
			require.NoError(t, err)
			want, wantMemory := run(t, module)
			got, gotMemory := run(t, adapted)
			require.Contains(t, want, "PASS")
			require.Equal(t, want, got)
			require.Equal(t, wantMemory, gotMemory)
		})
	}
	same("build -trimpath", "./testdata/language")
	for pkg := range strings.FieldsSeq(*packages) {
		same("test -c -vet=off", pkg)
	}
}

// A release of Go whose functions have another shape would be right, and slow.
func TestShapeIsKnown(t *testing.T) {
	_, module := built(t, "build -trimpath", "./testdata/language")
	r := &reader{b: module[len(wasmHeader):]}
	for r.take(1)[0] != codeSection {
		r.take(int(r.uint()))
	}
	r.uint()
	var known, outlined uint64
	functions := r.uint()
	for range functions {
		f := readFunction(&reader{b: r.take(int(r.uint()))})
		if parts := split(f.code); parts != nil {
			known++
			if len(outline(&f, parts)) > len(parts) {
				outlined++
			}
		}
	}
	require.Less(t, functions-known, uint64(40), "those written in assembly")
	require.Greater(t, outlined, functions/2)
}

func TestAdaptedFileIsKept(t *testing.T) {
	file, _ := built(t, "build -trimpath", "./testdata/language")
	cache := t.TempDir()
	first, err := AdaptFile(file, cache)
	require.NoError(t, err)
	require.NoError(t, os.Remove(file))
	again, err := AdaptFile(file, cache)
	require.NoError(t, err)
	require.Equal(t, sha256.Sum256(first), sha256.Sum256(again))
	_, err = AdaptFile(file+"2", cache)
	require.ErrorIs(t, err, os.ErrNotExist)
}

func BenchmarkAdapt(b *testing.B) {
	_, module := built(b, "build -trimpath", "./testdata/language")
	b.SetBytes(int64(len(module)))
	for b.Loop() {
		_, err := Adapt(module)
		require.NoError(b, err)
	}
}
