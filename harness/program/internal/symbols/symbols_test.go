package symbols_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"github.com/assay-chaos/assay/harness/program/internal/symbols"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

func buildCalls(t testing.TB) (module, memory []byte) {
	file := filepath.Join(t.TempDir(), "calls.wasm")
	c := exec.Command("go", "build", "-trimpath", "-ldflags=-w", "-o", file, "./testdata/calls")
	c.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)
	module, err = os.ReadFile(file)
	require.NoError(t, err)
	image, err := wasm.ReadImage(module)
	require.NoError(t, err)
	return module, image.Memory
}

func TestAgreesWithRuntime(t *testing.T) {
	module, memory := buildCalls(t)
	table, err := symbols.Read(memory)
	require.NoError(t, err)

	r := wazero.NewRuntimeWithConfig(t.Context(), wazero.NewRuntimeConfigInterpreter())
	defer r.Close(t.Context())
	wasi_snapshot_preview1.MustInstantiate(t.Context(), r)
	var out strings.Builder
	_, err = r.InstantiateWithConfig(t.Context(), module, wazero.NewModuleConfig().WithStderr(&out))
	require.NoError(t, err)
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")

	var want, got []symbols.Frame
	var pc symbols.PC
	inlinedFrames := 0
	for _, line := range lines[:len(lines)-1] {
		var f symbols.Frame
		var inlined bool
		_, err := fmt.Sscan(line, &pc, &inlined, &f.Function, &f.File, &f.Line)
		require.NoError(t, err)
		if len(got) == len(want) {
			got = append(got, table.Frames(pc)...)
		}
		if want = append(want, f); inlined {
			inlinedFrames++
		}
	}
	require.Equal(t, want, got)
	require.GreaterOrEqual(t, inlinedFrames, 2)
	require.True(t, table.Outermost(pc))

	var distance int
	_, err = fmt.Sscan(lines[len(lines)-1], &pc, &distance)
	require.NoError(t, err)
	size, ok := table.FrameSize(pc)
	require.True(t, ok)
	require.Equal(t, distance, size+8)
	require.False(t, table.Outermost(pc))

	index, ok := table.Lookup("main.descend")
	require.True(t, ok)
	require.Equal(t, pc.Function(), index)
	declared, _ := table.Declaration(index)
	require.Equal(t, symbols.Frame{Function: "main.descend", File: want[0].File, Line: 34}, declared)

	require.Nil(t, table.Frames(0))
	require.Nil(t, table.Frames(symbols.At(index, 60000)))
	require.Nil(t, table.Frames(symbols.At(table.Functions(), 0)))

	_, err = symbols.Read(bytes.ReplaceAll(memory, []byte{0xf1, 0xff, 0xff, 0xff}, []byte{0xf2, 0xff, 0xff, 0xff}))
	require.ErrorIs(t, err, symbols.ErrLayout)
}

func TestPackage(t *testing.T) {
	for name, want := range map[string]string{
		"main.main":                        "main",
		"net/http.(*conn).serve.func1":     "net/http",
		"go.etcd.io/raft/v3.stepLeader":    "go.etcd.io/raft/v3",
		"gopkg.in/yaml%2ev3.Unmarshal":     "gopkg.in/yaml.v3",
		"slices.Sort[...]":                 "slices",
		"memeqbody":                        "",
		"type:.eq.example.com/a/b.Request": "",
	} {
		require.Equal(t, want, symbols.Frame{Function: name}.Package(), name)
	}
}

// FuzzRead overwrites a part of a program's memory.
func FuzzRead(f *testing.F) {
	_, memory := buildCalls(f)
	header := bytes.Index(memory, []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8})
	f.Add(uint32(40), []byte{0xff, 0xff})
	f.Fuzz(func(t *testing.T, at uint32, damage []byte) {
		damaged := slices.Clone(memory)
		copy(damaged[header+int(at)%(len(memory)-header):], damage)
		table, err := symbols.Read(damaged)
		if err != nil {
			require.ErrorIs(t, err, symbols.ErrLayout)
			return
		}
		for i := range table.Functions() {
			table.Declaration(i)
			table.Frames(symbols.At(i, 3))
			table.FrameSize(symbols.At(i, 3))
		}
	})
}
