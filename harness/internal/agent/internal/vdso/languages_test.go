//go:build chaos && nightly && linux && amd64

package vdso

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// run runs a command of Debian's gcc, musl-tools, rustc or binutils-aarch64-linux-gnu.
func run(t *testing.T, command string, more ...string) {
	t.Helper()
	args := append(strings.Fields(command), more...)
	out, err := exec.Command(need.Program(t, args[0]), args[1:]...).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func compile(t *testing.T, command string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "teller")
	run(t, command, "-o", program)
	return program
}

func TestLanguages(t *testing.T) {
	ofC := []string{"clock_gettime", "gettimeofday", "time", "raw", "raw gettimeofday", "raw time"}
	for _, c := range []struct {
		name, command string
		ways          []string
	}{
		{"glibc", "gcc testdata/teller.c", ofC},
		{"static glibc", "gcc -static testdata/teller.c", ofC},
		{"musl", "musl-gcc testdata/teller.c", ofC},
		{"static musl", "musl-gcc -static testdata/teller.c", ofC},
		{"rust", "rustc testdata/teller.rs", ofC[:1]},
	} {
		t.Run(c.name, func(t *testing.T) {
			program := compile(t, c.command)
			for _, way := range c.ways {
				child := start(t, exec.Command(program))
				for _, offset := range []time.Duration{time.Hour, -time.Minute} {
					child.set(NewSetting(offset, 0, lease))
					child.requireCounted(way, offset)
				}
				require.Equal(t, strings.HasPrefix(way, "raw"), child.isTraced(), way)
				child.set(Setting{})
				require.False(t, child.isTraced())
				ahead, slack, _ := child.tell(way)
				require.InDelta(t, 0, ahead, float64(2*time.Second+slack), way) // the kernel's time lags by a tick
			}
		})
	}
}

// TestSignalHandlerInTheWay has a handler wait that will return into the bytes of a jump.
func TestSignalHandlerInTheWay(t *testing.T) {
	program := compile(t, "gcc testdata/teller.c")
	t.Run("on the thread's stack", func(t *testing.T) { handlerInTheWay(t, program, "clock_gettime") })
	// There its frame stays when it has returned, and is in nobody's way.
	t.Run("on a stack of its own", func(t *testing.T) { handlerInTheWay(t, program, "sigaltstack") })
}

func handlerInTheWay(t *testing.T, program, first string) {
	child := start(t, exec.Command(program))
	child.tell(first)
	p, err := open(child.pid)
	require.NoError(t, err)
	defer p.mem.Close()
	for _, f := range p.functions {
		fmt.Fprintln(child.in, "step through", p.vdso+f)
		line, err := child.out.ReadString('\n')
		require.NoError(t, err)
		if line != "inside\n" {
			continue // its first instruction is as long as a jump
		}
		require.ErrorIs(t, whileStopped(child.pid, p.writeJumps), errInTheWay)

		time.AfterFunc(50*time.Millisecond, func() { fmt.Fprintln(child.in) })
		child.set(NewSetting(time.Hour, 0, lease))
		_, err = child.out.ReadString('\n')
		require.NoError(t, err)
		child.requireAhead("clock_gettime", time.Hour)
		return
	}
	t.Skip("in this kernel's vDSO each jump replaces one instruction, so nothing can return into it")
}

func TestStubsAreTheirSources(t *testing.T) {
	dir := t.TempDir()
	run(t, "stub/assemble", dir)
	for _, name := range []string{"stub_amd64.bin", "stub_arm64.bin"} {
		want, err := os.ReadFile(filepath.Join(dir, name))
		require.NoError(t, err)
		got, err := os.ReadFile(name)
		require.NoError(t, err)
		require.Equal(t, want, got, "run stub/assemble")
	}
}
