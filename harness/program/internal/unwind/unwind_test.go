package unwind

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"github.com/assay-chaos/assay/harness/program/internal/symbols"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// waits runs the test program. It returns the process in its host call, and the runtime's traceback.
func waits(t testing.TB) (p *Program, process Process, traceback string) {
	file := filepath.Join(t.TempDir(), "waits.wasm")
	c := exec.Command("go", "build", "-trimpath", "-ldflags=-w", "-o", file, "./testdata/waits")
	c.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)
	p, err = Open(file, func(file string) (string, stacks.Origin) { return file, stacks.Own })
	require.NoError(t, err)

	ctx := t.Context()
	r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigInterpreter())
	defer r.Close(ctx)
	wasi_snapshot_preview1.MustInstantiate(ctx, r)
	_, err = r.NewHostModuleBuilder("test").NewFunctionBuilder().WithFunc(func(_ context.Context, m api.Module) {
		all, _ := m.Memory().Read(0, m.Memory().Size())
		globals := m.(experimental.InternalModule)
		process = Process{slices.Clone(all), globals.Global(GlobalSP).Get(), globals.Global(GlobalG).Get()}
	}).Export("look").Instantiate(ctx)
	require.NoError(t, err)
	module, err := os.ReadFile(file)
	require.NoError(t, err)
	var stderr strings.Builder
	_, err = r.InstantiateWithConfig(ctx, module, wazero.NewModuleConfig().WithStderr(&stderr))
	require.NoError(t, err, &stderr)
	return p, process, stderr.String()
}

func TestAgreesWithTraceback(t *testing.T) {
	p, process, traceback := waits(t)
	all, err := p.Goroutines(process)
	require.NoError(t, err)
	require.Len(t, all, 6)

	traceback = regexp.MustCompile(` \+0x[0-9a-f]+`).ReplaceAllString(traceback, "")
	traceback = regexp.MustCompile(`(?m)\([^()\n]*\)$`).ReplaceAllString(traceback, "(...)")
	traceback = strings.Replace(traceback, "main.go:46\n", "main.go:47\n", 1) // The main goroutine has moved on.
	var got []string
	for _, g := range all {
		got = append(got, strings.TrimSpace(g.String()))
	}
	require.ElementsMatch(t, strings.Split(strings.TrimSpace(traceback), "\n\n"), got)
	require.Equal(t, all[0].Stack, p.Running(process))

	t.Run("damaged stack", func(t *testing.T) {
		damaged := Process{slices.Clone(process.Memory), process.SP, process.G}
		clear(damaged.Memory[damaged.SP+8:][:512])
		all, err := p.Goroutines(damaged)
		require.NoError(t, err)
		require.Equal(t, "unknown return address 0x0", all[0].Incomplete)
		require.Nil(t, p.Running(damaged))
	})
	t.Run("other layout", func(t *testing.T) {
		other := *p
		other.id += 8
		_, err := other.Goroutines(process)
		require.ErrorIs(t, err, symbols.ErrLayout)

		renamed := memory(strings.ReplaceAll(string(p.image), "atomicstatus", "atomicstates"))
		_, err = readLayout(renamed, p.table, nil)
		require.ErrorContains(t, err, "runtime.g has no field [atomicstatus]")
	})
}

// FuzzGoroutines overwrites a part of a runtime.g or of its stack.
func FuzzGoroutines(f *testing.F) {
	p, process, _ := waits(f)
	f.Add(uint8(1), false, uint16(56), []byte{0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, goroutine uint8, inStack bool, offset uint16, damage []byte) {
		m := memory(slices.Clone(process.Memory))
		all := p.goroutines(m)
		at := all[int(goroutine)%len(all)]
		if inStack {
			at = m.word(at + p.sp)
		}
		copy(m.bytes(at+uint64(offset), uint64(len(damage))), damage)
		if _, err := p.Goroutines(Process{m, process.SP, process.G}); err != nil {
			require.ErrorIs(t, err, symbols.ErrLayout)
		}
	})
}
