package layout

import (
	"bytes"
	"encoding/hex"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"github.com/assay-chaos/assay/harness/program/internal/wasm"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func unhex(t testing.TB, text string) []byte {
	b, err := hex.DecodeString(strings.Join(strings.Fields(text), ""))
	require.NoError(t, err)
	return b
}

// Pieces of the functions in the tests.
const (
	trap     = " 488d2df9ffffff c3 " // lea rbp, [itself]; ret
	prologue = " 0f8700000000 "      // ja to the next instruction
)

func TestFunction(t *testing.T) {
	for name, c := range map[string]struct{ code, want string }{
		"a trap moves to the end": {
			prologue + "0f8308000000" + trap + "90 c3 0000",
			prologue + "0f8202000000 90 c3" + trap + "0000"},
		"a call keeps its target": {
			prologue + "0f8308000000" + trap + "e800010000 c3",
			prologue + "0f8206000000 e808010000 c3" + trap},
		"a loop keeps its target": {
			prologue + "0f8308000000" + trap + "e9edffffff",
			prologue + "0f8205000000 e9f5ffffff" + trap},
		"the stack check's slow path moves": {
			"0f8706000000 90 e901000000 90 c3",
			"0f8602000000 90 c3 90 e9f9ffffff"},
		"an ordinary branch":            {code: prologue + "0f8302000000 90 c3 c3"},
		"a reference to data":           {code: prologue + "0f8308000000" + trap + "488d0501000000 c3"},
		"an unknown instruction":        {code: prologue + "0f8308000000" + trap + "eb00 c3"},
		"a jump into an instruction":    {code: prologue + "0f8308000000" + trap + "e9fdffffff"},
		"the end is reachable":          {code: prologue + "0f8308000000" + trap + "90"},
		"the last instruction is short": {code: prologue + "0f8308000000" + trap + "e901"},
	} {
		code, want := unhex(t, c.code), unhex(t, c.want)
		if c.want == "" {
			want = slices.Clone(code)
		}
		require.Equal(t, c.want != "", new(arranger).function(code), name)
		require.Equal(t, hex.EncodeToString(want), hex.EncodeToString(code), name)
	}
}

func TestRearrangedProgramDoesTheSame(t *testing.T) {
	testsize.Long(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("only code for amd64 is rearranged")
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "program.wasm")
	build := exec.Command("go", "build", "-trimpath", "-o", file, "../wasm/testdata/language")
	build.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	module, err := os.ReadFile(file)
	require.NoError(t, err)
	module, err = wasm.Adapt(module)
	require.NoError(t, err)
	run := func() (printed string, memory, cached []byte) {
		ctx := t.Context()
		cache, err := wazero.NewCompilationCacheWithDir(dir)
		require.NoError(t, err)
		defer cache.Close(ctx)
		r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigCompiler().WithCompilationCache(cache))
		defer r.Close(ctx)
		wasi_snapshot_preview1.MustInstantiate(ctx, r)
		var out strings.Builder
		instance, err := r.InstantiateWithConfig(ctx, module, wazero.NewModuleConfig().WithStartFunctions().WithStdout(&out))
		require.NoError(t, err)
		instance.ExportedGlobal(wasm.Fuel).(api.MutableGlobal).Set(math.MaxInt64)
		_, err = instance.ExportedFunction("_start").Call(ctx)
		require.ErrorContains(t, err, "exit_code(0)")
		memory, _ = instance.Memory().Read(0, instance.Memory().Size())
		files, _ := filepath.Glob(filepath.Join(dir, "wazero-*", "*"))
		require.Len(t, files, 1)
		cached, err = os.ReadFile(files[0])
		require.NoError(t, err)
		return out.String(), slices.Clone(memory), cached
	}
	want, wantMemory, original := run()
	require.Contains(t, want, "PASS")
	for _, first := range []bool{true, false} {
		changed, err := Rearrange(dir)
		require.NoError(t, err)
		require.Equal(t, first, changed)
	}
	got, gotMemory, rearranged := run()
	require.Equal(t, want, got)
	require.True(t, bytes.Equal(wantMemory, gotMemory))
	require.True(t, bytes.HasSuffix(rearranged, []byte(mark)), "wazero accepts the file")
	require.False(t, bytes.HasPrefix(rearranged, original))

	// A release of wazero that emits other code would be correct, and slow.
	functions, _, _ := parse(original)
	var a arranger
	require.Less(t, len(slices.DeleteFunc(slices.Clone(functions), a.function)), len(functions)/100)

	require.False(t, rearrangeFile(original), "the checksum is wrong now")
}

func FuzzFunction(f *testing.F) {
	f.Add(unhex(f, prologue+"0f8308000000"+trap+"e800010000 c3 00"))
	f.Fuzz(func(t *testing.T, original []byte) {
		code := slices.Clone(original)
		var before, after arranger
		if !before.function(code) {
			require.True(t, bytes.Equal(original, code))
			return
		}
		require.True(t, after.decode(code))
		require.Len(t, after.instrs, len(before.instrs))
	})
}

func FuzzFile(f *testing.F) {
	f.Add([]byte(magic + "\x01v\x01" + strings.Repeat("\x00", 3+8+8+4) + noTables))
	f.Fuzz(func(t *testing.T, original []byte) {
		content := slices.Clone(original)
		if !rearrangeFile(content) {
			require.True(t, bytes.Equal(original, content))
			return
		}
		functions, _, _ := parse(content)
		require.NotNil(t, functions)
	})
}
