//go:build chaos

package docker_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/nemesis"
)

// requireTells asks the node itself for the time.
func requireTells(t *testing.T, w *docker.World, node int, offset time.Duration) {
	t.Helper()
	before := time.Now()
	text, err := get(t.Context(), w.Addr(node), "/wall", nil)
	require.NoError(t, err)
	ns, err := strconv.ParseInt(text, 10, 64)
	require.NoError(t, err)
	require.WithinRange(t, time.Unix(0, ns).Add(-offset), before, time.Now(), "what node %d tells", node)
}

func clockPaused(t *testing.T, w *docker.World) {
	ctx := t.Context()
	require.NoError(t, w.Pause(ctx, 1, lease))
	require.NoError(t, w.SetClock(ctx, 1, harness.Clock{Offset: time.Hour}, lease))
	require.NoError(t, w.Resume(ctx, 1))
	requireOffset(t, w, 1, time.Hour)
	require.NoError(t, w.Pause(ctx, 1, lease))
	require.NoError(t, w.SetClock(ctx, 1, harness.Clock{}, 0))
	require.NoError(t, w.Resume(ctx, 1))
	requireOffset(t, w, 1, 0)
}

func clockKeepsItsDrift(t *testing.T, w *docker.World) {
	ctx := t.Context()
	began := time.Now()
	require.NoError(t, w.SetClock(ctx, 1, harness.Clock{Drift: 1}, lease))
	set := time.Now()
	require.NoError(t, w.Pause(ctx, 1, lease))
	time.Sleep(100 * time.Millisecond)
	gained := time.Since(set)
	require.NoError(t, w.Resume(ctx, 1)) // sets it anew, as a restart does
	got, _, err := w.ClockOffset(ctx, 1)
	require.NoError(t, err)
	require.GreaterOrEqual(t, got, gained)
	require.LessOrEqual(t, got, time.Since(began))
	require.NoError(t, w.SetClock(ctx, 1, harness.Clock{}, 0))
}

// shellSystem's server is the child of a shell, which starts it again when it ends.
// Neither is root.
type shellSystem struct{ notRoot }

func (s shellSystem) Image(ctx context.Context, arch string) (docker.Image, error) {
	libraries, err := exec.CommandContext(ctx, "ldd", "/bin/sh").Output()
	if err != nil {
		return docker.Image{}, err
	}
	img, err := s.testSystem.Image(ctx, arch)
	for _, path := range append(regexp.MustCompile(`/\S+`).FindAllString(string(libraries), -1), "/bin/sh") {
		img.Files = append(img.Files, docker.File{Path: path, Source: path})
	}
	img.Entrypoint = []string{"/bin/sh", "-c", `while :; do /testnode "$@"; done`, "sh"}
	return img, err
}

func TestClockBehindAShell(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Program(t, "ldd")
	ctx := t.Context()
	w := start(t, docker.Config{Nodes: 1, System: shellSystem{}})
	require.NoError(t, w.Supports(harness.CanClock))
	requireTells(t, w, 0, 0)

	fault := &nemesis.Clock{Targets: []int{0}, Offset: time.Hour}
	require.NoError(t, fault.Apply(ctx, w, lease))
	evidence, err := fault.ProveInForce(ctx, asked{w, func() { requireTells(t, w, 0, time.Hour) }})
	require.NoError(t, err)
	require.Contains(t, evidence, "as it reads it itself")

	_, err = get(ctx, w.Addr(0), "/end", map[string][]string{"how": {"exit"}})
	require.Error(t, err)
	eventually(t, "the next server gets the wrong clock", func() bool {
		text, err := get(ctx, w.Addr(0), "/wall", nil)
		return err == nil && number(t, text) > float64(time.Now().Add(time.Minute).UnixNano())
	})
	requireTells(t, w, 0, time.Hour)

	require.NoError(t, fault.Heal(ctx, w))
	_, err = fault.ProveHealed(ctx, asked{w, func() { requireTells(t, w, 0, 0) }})
	require.NoError(t, err)
	require.Empty(t, w.Losses())
}

// asked is a world whose node has had a client whenever somebody looks at what it felt.
type asked struct {
	harness.World
	client func()
}

func (a asked) Felt(ctx context.Context, node int) (harness.Felt, error) {
	a.client()
	return a.World.Felt(ctx, node)
}

// bareSystem's nodes are a few instructions for Linux on amd64, without any library.
type bareSystem struct {
	testSystem
	code []byte
}

func (s bareSystem) Image(context.Context, string) (docker.Image, error) {
	return docker.Image{Files: []docker.File{{Path: "/bare", Data: executable(s.code)}}, Entrypoint: []string{"/bare"}}, nil
}

func (bareSystem) Ready(context.Context, string) error { return nil }

// An executable is loaded at base, and its instructions follow its headers.
const base, headers = 0x400000, 64 + 56

// executable makes a program of instructions.
func executable(code []byte) []byte {
	size := uint64(headers + len(code))
	b := []byte("\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00")
	le := binary.LittleEndian
	b = le.AppendUint16(b, 2)  // executable
	b = le.AppendUint16(b, 62) // x86-64
	b = le.AppendUint32(b, 1)
	for _, v := range []uint64{base + headers, 64, 0} { // entry, program headers, no sections
		b = le.AppendUint64(b, v)
	}
	b = le.AppendUint32(b, 0)
	for _, v := range []uint16{64, 56, 1, 64, 0, 0} {
		b = le.AppendUint16(b, v)
	}
	b = le.AppendUint32(b, 1) // to be loaded
	b = le.AppendUint32(b, 5) // read, execute
	for _, v := range []uint64{0, base, base, size, size, 0x1000} {
		b = le.AppendUint64(b, v)
	}
	return append(b, code...)
}

// systemCall returns the instructions of one.
func systemCall(number, a, b, c uint32) (code []byte) {
	mov := []byte{0xb8, 0xbf, 0xbe, 0xba} // to eax, edi, esi, edx
	for i, v := range []uint32{number, a, b, c} {
		code = binary.LittleEndian.AppendUint32(append(code, mov[i]), v)
	}
	return append(code, 0x0f, 0x05)
}

// forever returns a loop of instructions.
func forever(code ...[]byte) []byte {
	body := slices.Concat(code...)
	return append(body, 0xeb, byte(-len(body)-2))
}

const sysWrite, sysPoll, sysPause, sysFork, sysPtrace, sysTime = 1, 7, 34, 57, 101, 201

// TestClockBySystemCall is about a program that asks the kernel itself for the time.
func TestClockBySystemCall(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	ctx := t.Context()
	code := forever(systemCall(sysTime, 0, 0, 0), systemCall(sysPoll, 0, 0, 3))
	w := start(t, docker.Config{Nodes: 1, System: bareSystem{code: code}})
	require.NoError(t, w.Supports(harness.CanClock))
	for _, period := range []time.Duration{0, 23 * time.Millisecond} {
		fault := &nemesis.Clock{Targets: []int{0}, Offset: time.Hour, Period: period}
		require.NoError(t, fault.Apply(ctx, w, lease))
		_, err := fault.ProveInForce(ctx, w)
		require.NoError(t, err)

		require.NoError(t, w.Pause(ctx, 0, lease))
		require.NoError(t, fault.Heal(ctx, w), "healing does not wait for the process")
		require.NoError(t, w.Resume(ctx, 0))
		_, err = fault.ProveHealed(ctx, w)
		require.NoError(t, err)
	}
	require.NoError(t, w.SetClock(ctx, 0, harness.Clock{Offset: time.Hour}, lease))
	require.NoError(t, w.Kill(ctx, 0, lease), "a process that is traced can be killed")
}

// TestClockThatDoesNotBite is unproved: the program never asks for the time.
func TestClockThatDoesNotBite(t *testing.T) {
	t.Parallel()
	code := forever(systemCall(sysPoll, 0, 0, 10))
	w := start(t, docker.Config{Nodes: 1, System: bareSystem{code: code}})
	require.NoError(t, w.Supports(harness.CanClock))
	fault := &nemesis.Clock{Targets: []int{0}, Offset: time.Hour}
	require.NoError(t, fault.Apply(t.Context(), w, lease))
	_, err := fault.ProveInForce(t.Context(), w)
	require.ErrorContains(t, err, "has not read its clock")
}

// TestClockOfATracedProgram is refused before a run, and not found out in the middle.
func TestClockOfATracedProgram(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	newline := []byte{0xb0, '\n'}                                                                      // mov al: it is only there to be printed
	child := slices.Concat(systemCall(sysPtrace, 0, 0, 0), systemCall(sysWrite, 1, base+headers+1, 1)) // PTRACE_TRACEME
	parentSkips := []byte{0x85, 0xc0, 0x75, byte(len(child))}                                          // test eax, eax; jnz
	code := slices.Concat(newline, systemCall(sysFork, 0, 0, 0), parentSkips, child, forever(systemCall(sysPause, 0, 0, 0)))
	w := start(t, docker.Config{Nodes: 1, System: bareSystem{code: code}})
	eventually(t, "the child is traced", func() bool {
		log, err := w.Log(t.Context(), 0)
		return err == nil && bytes.Contains(log, []byte("\n"))
	})
	err := w.Supports(harness.CanClock)
	require.ErrorContains(t, err, "clock faults are not tested: the clock of node 0 cannot be changed from outside")
	require.ErrorContains(t, err, "is a debugger attached?")
	require.Equal(t, err, w.Supports(harness.CanClock), "it is tried once")
	require.NoError(t, w.Supports(harness.CanKill))
}
