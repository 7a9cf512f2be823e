package cover

import (
	"crypto/sha256"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

// run executes a module, and returns the memory before its area, and the area.
func run(t *testing.T, module []byte, areaSize int, watch Watch) ([]byte, wasm.Area) {
	ctx := t.Context()
	r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigInterpreter())
	t.Cleanup(func() { _ = r.Close(ctx) })
	wasi_snapshot_preview1.MustInstantiate(ctx, r)
	instance, err := r.InstantiateWithConfig(ctx, module, wazero.NewModuleConfig().WithStartFunctions())
	require.NoError(t, err)
	instance.ExportedGlobal(wasm.Fuel).(api.MutableGlobal).Set(math.MaxInt64)
	split := func() ([]byte, wasm.Area) {
		all, _ := instance.Memory().Read(0, instance.Memory().Size())
		return all[:len(all)-areaSize], all[len(all)-areaSize:]
	}
	_, area := split()
	for counter := range watch {
		area.Watch(counter)
	}
	_, err = instance.ExportedFunction("_start").Call(ctx)
	require.ErrorContains(t, err, "exit_code(0)")
	return split()
}

func TestCountedProgram(t *testing.T) {
	const source = "testdata/counted/main.go"
	cache := t.TempDir()
	file := filepath.Join(cache, "counted.wasm")
	c := exec.Command("go", "build", "-trimpath", "-ldflags=-w", "-o", file, "./"+filepath.Dir(source))
	c.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)
	module, table, err := AdaptFile(file, cache)
	require.NoError(t, err)
	watches, err := Match([]*Table{table}, regexp.MustCompile(`^main\.(add|twice|grow|receive)$`))
	require.NoError(t, err)

	memory, area := run(t, module, table.AreaSize(), watches[0])
	counters := make([]uint64, table.Counters())
	area.TakeCounts(counters, true)
	counts := table.AppendCounts(nil, counters)

	t.Run("same memory", func(t *testing.T) {
		plain, err := wasm.AdaptFile(file, cache)
		require.NoError(t, err)
		want, _ := run(t, plain, 0, nil)
		require.Equal(t, len(want), len(memory))
		require.Equal(t, sha256.Sum256(want), sha256.Sum256(memory))
	})

	t.Run("calls", func(t *testing.T) {
		calls := map[string]uint64{}
		for i, b := range table.Blocks {
			require.Equal(t, "main", b.Package)
			require.True(t, strings.HasSuffix(b.File, source), "%+v", b)
			if b.Entry {
				calls[b.Function] += counts[i]
			}
		}
		require.Equal(t, map[string]uint64{
			"main.main": 1, "main.descend": 5005, "main.receive": 1, "main.twice": 30, "main.add": 70,
			"main.survive": 4, "main.survive.func1": 4, "main.grow": 6, "main.mark": 5, "main.never": 0,
		}, calls)
	})

	t.Run("lines", func(t *testing.T) {
		text, err := os.ReadFile(source)
		require.NoError(t, err)
		checked := 0
		for i, line := range strings.Split(string(text), "\n") {
			_, want, ok := strings.Cut(line, "// count ")
			if !ok {
				continue
			}
			var got uint64
			require.True(t, slices.ContainsFunc(table.Blocks, func(b Block) bool { return b.Line <= i+1 && i+1 <= b.EndLine }), line)
			for j, b := range table.Blocks {
				if b.Line <= i+1 && i+1 <= b.EndLine {
					got = max(got, counts[j])
				}
			}
			require.Equal(t, want, strconv.FormatUint(got, 10), line)
			checked++
		}
		require.Equal(t, 4, checked)
	})

	t.Run("notes", func(t *testing.T) {
		notes, lost := area.TakeNotes()
		require.Zero(t, lost)
		calls := map[string]int{}
		for n := range notes {
			for _, block := range watches[0][n.Counter] {
				f, from := table.Call(block, n)
				calls[fmt.Sprintf("%s:%d from %s:%d", f.Function, f.Line, from.Function, from.Line)]++
			}
		}
		require.Equal(t, map[string]int{
			"main.add:58 from main.main:22": 10, "main.add:58 from main.twice:61": 30, "main.add:58 from main.twice:62": 30,
			"main.twice:60 from main.receive:53": 30, "main.receive:51 from :0": 1, "main.grow:75 from main.main:30": 6,
		}, calls)
		require.False(t, area.HasNotes())
	})

	t.Run("too many notes", func(t *testing.T) {
		all := Watch{}
		for i, b := range table.Blocks {
			if b.Entry && b.Function == "main.descend" {
				all[table.origins[i].counter] = nil
			}
		}
		_, area := run(t, module, table.AreaSize(), all)
		notes, lost := area.TakeNotes()
		require.Positive(t, lost)
		require.Equal(t, 5005, len(slices.Collect(notes))+lost)
	})

	t.Run("kept", func(t *testing.T) {
		_, again, err := AdaptFile(file, cache)
		require.NoError(t, err)
		require.Equal(t, table.Blocks, again.Blocks)
	})

	t.Run("no match", func(t *testing.T) {
		for pattern, want := range map[string]string{
			"main.*decsend": "similar names:\n  main.descend", "Survive": "similar names:\n  main.survive",
			"runtime.GC": "the standard library", "^$": "regular expression",
		} {
			_, err := Match([]*Table{table}, regexp.MustCompile(pattern))
			require.ErrorContains(t, err, want)
		}
	})
}
