//go:build linux && (amd64 || arm64)

package vdso

import (
	"bufio"
	"debug/elf"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	program "github.com/assay-chaos/assay/harness/internal/agent/internal/vdso/testdata/teller"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

const lease = time.Hour // longer than any test

// TestMain lets the test binary play the other processes, so that it runs without a compiler.
func TestMain(m *testing.M) {
	switch os.Args[len(os.Args)-1] {
	case "as-teller":
		playTeller()
	case "as-agent":
		playAgent()
	default:
		m.Run()
	}
}

// playTeller gets the offsets of the functions as JSON: its own vDSO may be changed already.
func playTeller() {
	var functions []uintptr
	aux, err := readAuxv(os.Getpid())
	if err := errors.Join(err, json.Unmarshal([]byte(os.Args[1]), &functions)); err != nil {
		log.Fatal(err)
	}
	for i := range functions {
		functions[i] += uintptr(aux.vdso)
	}
	_ = unix.Prctl(unix.PR_SET_PTRACER, uintptr(os.Getppid()), 0, 0, 0) // Yama, if it is there, must let playAgent in
	program.Main(functions)
}

// teller is a process that answers as testdata/teller does.
type teller struct {
	t testing.TB
	*Clock
	in  io.Writer
	out *bufio.Reader
}

func startTeller(t testing.TB) *teller {
	t.Helper()
	l, err := kernelLayout()
	require.NoError(t, err)
	functions, err := json.Marshal(l.functions)
	require.NoError(t, err)
	return start(t, exec.Command(os.Args[0], string(functions), "as-teller"))
}

func start(t testing.TB, cmd *exec.Cmd) *teller {
	t.Helper()
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	p := &teller{t, NewClock(cmd.Process.Pid), in, bufio.NewReader(out)}
	t.Cleanup(func() {
		p.tracer.stop()
		in.Close()
		require.NoError(t, cmd.Wait(), "the program must outlive what was done to its clock")
	})
	p.tell("go") // it runs
	if _, _, err := p.Read(); errors.Is(err, fs.ErrPermission) {
		need.Facility(t, "access to the memory of a child process (CAP_SYS_PTRACE)", err)
	}
	return p
}

// tell returns how far its wall clock is from ours, at most slack too much, and
// its monotonic time.
func (p *teller) tell(way string) (ahead, slack, monotonic time.Duration) {
	p.t.Helper()
	before := time.Now().UnixNano()
	_, err := fmt.Fprintln(p.in, way)
	require.NoError(p.t, err)
	var wall int64
	_, err = fmt.Fscanln(p.out, &wall, &monotonic)
	require.NoError(p.t, err)
	return time.Duration(wall - before), time.Duration(time.Now().UnixNano() - before), monotonic
}

// cutOff is the unit of those ways to read a clock that do not tell nanoseconds.
var cutOff = map[string]time.Duration{"gettimeofday": time.Microsecond, "time": time.Second, "time by pointer": time.Second}

// ways returns more, and the ways to read a clock with the functions other than clock_gettime.
func ways(prefix string, more ...string) []string {
	if runtime.GOARCH == "amd64" {
		more = append(more, prefix+"time", prefix+"time by pointer")
	}
	return append(more, prefix+"gettimeofday")
}

// requireCounted also requires that the reading is recorded, once.
func (p *teller) requireCounted(way string, want time.Duration) {
	p.t.Helper()
	before := p.readings()
	p.requireAhead(way, want)
	r := p.readings()
	require.Equal(p.t, before.Count+1, r.Count, way)
	require.Equal(p.t, want, r.Offset, way)
}

func (p *teller) requireAhead(way string, want time.Duration) {
	p.t.Helper()
	got, slack, _ := p.tell(way)
	require.GreaterOrEqual(p.t, got, want-cutOff[strings.TrimPrefix(way, "raw ")], way)
	require.LessOrEqual(p.t, got, want+slack, way)
}

func (p *teller) set(s Setting) {
	p.t.Helper()
	require.NoError(p.t, p.Set(s, false))
	got, _, err := p.Read()
	require.NoError(p.t, err)
	require.Equal(p.t, s, got)
}

func (p *teller) readings() Readings {
	p.t.Helper()
	_, r, err := p.Read()
	require.NoError(p.t, err)
	return r
}

func TestClockOfAChild(t *testing.T) {
	child, bystander := startTeller(t), startTeller(t)
	for _, offset := range []time.Duration{0, time.Minute, -time.Minute, 1500 * time.Microsecond, -48 * time.Hour} {
		child.set(NewSetting(offset, 0, lease))
		for _, way := range ways("", "go", "coarse") {
			child.requireCounted(way, offset)
		}
		bystander.requireAhead("go", 0)
	}
	child.set(Setting{})
	child.requireAhead("go", 0)
}

// TestClockOfAShell is about a program in C, and the children that it forks.
func TestClockOfAShell(t *testing.T) {
	shell := start(t, exec.Command(need.Program(t, "bash"), "-c", `while read; do (printf '%(%s)T000000000 0\n' -1); done`))
	shell.set(NewSetting(-time.Hour, 0, lease))
	shell.requireAhead("time", -time.Hour)
	shell.set(Setting{})
	shell.requireAhead("time", 0)
}

func TestStrobeOfAChild(t *testing.T) {
	child := startTeller(t)
	for periods, want := range []time.Duration{-time.Minute, 0, -time.Minute, 0} {
		s := NewSetting(-time.Minute, 0, lease)
		s.Period = lease
		s.Since -= int64(periods) * int64(lease)
		child.set(s)
		child.requireCounted("raw", want)
		child.requireCounted("go", want)
	}
}

// TestStubOverSectionHeaders is for kernels whose vDSO nearly fills its pages.
func TestStubOverSectionHeaders(t *testing.T) {
	l := layout{original: make([]byte, 4096)}
	h := elf.Header64{Shoff: 3200, Shnum: 13, Shentsize: 64}
	loaded := &elf.Prog{ProgHeader: elf.ProgHeader{Memsz: 3000}}
	f := &elf.File{Progs: []*elf.Prog{loaded}}
	require.NoError(t, l.placeStub(f, h))
	_, err := binary.Decode(l.elfHeader.bytes, binary.LittleEndian, &h)
	require.NoError(t, err)
	require.Zero(t, h.Shnum)

	loaded.Memsz = 4000
	require.ErrorContains(t, l.placeStub(f, h), "unused bytes")
}

func TestProcessKeepsTheLease(t *testing.T) {
	child := startTeller(t)
	child.set(NewSetting(time.Hour, 0, lease))
	over := NewSetting(time.Hour, 0, time.Nanosecond)
	child.set(over)
	child.requireAhead("go", 0)
	require.Zero(t, over.At(time.Now()))
}

func TestDriftOfAChild(t *testing.T) {
	child := startTeller(t)
	for _, drift := range []float64{0.5, -0.5, 9} {
		start := time.Now()
		_, _, mono0 := child.tell("go")
		told := time.Now()
		s := NewSetting(time.Second, drift, lease)
		s.Since -= int64(time.Hour) // it has had time to drift
		child.set(s)
		ask := time.Now()
		ahead, slack, mono := child.tell("go")
		end := time.Now()

		r := child.readings()
		require.WithinRange(t, time.Unix(0, r.True), ask, end)
		want := float64(time.Second) + drift*float64(r.True-s.Since)
		require.InDelta(t, want, r.Offset, 1, "as recorded")
		require.InDelta(t, want, s.At(time.Unix(0, r.True)), 1, "as read back")
		require.InDelta(t, want, ahead, float64(slack), "as told")
		require.GreaterOrEqual(t, mono-mono0, ask.Sub(told), "the monotonic clock goes on as before")
		require.LessOrEqual(t, mono-mono0, end.Sub(start), "the monotonic clock goes on as before")
	}
}

// TestExecWhileThreadsAreSeized has a thread that is not seized yet start another program.
// That waits for the tracer, which waits for it.
func TestExecWhileThreadsAreSeized(t *testing.T) {
	child := startTeller(t)
	var last int
	fmt.Fprintln(child.in, "exec")
	_, err := fmt.Fscanln(child.out, &last)
	require.NoError(t, err)
	p, err := open(child.pid)
	require.NoError(t, err)
	defer p.mem.Close()
	all, err := threads(child.pid)
	require.NoError(t, err)
	others := slices.DeleteFunc(all, func(tid int) bool { return tid == last })

	err = p.explain(asTracer(func() error {
		for _, tid := range others {
			if err := seize(tid); err != nil {
				return err
			}
		}
		fmt.Fprintln(child.in)
		for killed := error(nil); killed == nil; time.Sleep(pollInterval) {
			_, killed = liveStatus(child.pid)
		}
		_, err := seizeAll(child.pid)
		return err
	}))
	require.True(t, err == nil || Gone(err), err)
	child.requireAhead("go", 0)
	child.set(NewSetting(time.Hour, 0, lease))
	child.requireAhead("go", time.Hour)
}

func TestClockThatIsBeingRead(t *testing.T) {
	child := startTeller(t)
	child.tell("spin")
	child.set(NewSetting(time.Hour, 0, lease))
	child.requireAhead("go", time.Hour)
}

func TestSetRefuses(t *testing.T) {
	s := NewSetting(time.Hour, 0, lease)
	require.True(t, Gone(NewClock(1<<30).Set(s, false)))

	child := startTeller(t)
	err := whileStopped(child.pid, func([]int) error { return child.Set(s, false) })
	require.ErrorContains(t, err, "is a debugger attached?")
	require.False(t, Gone(err))
	child.requireAhead("go", 0)
}

// BenchmarkSet is a change of a clock that is changed already.
func BenchmarkSet(b *testing.B) {
	child := startTeller(b)
	for b.Loop() {
		require.NoError(b, child.Set(NewSetting(time.Second, 0, lease), false))
	}
}

// BenchmarkAccuracy holds what a process tells against the offset that was asked for. The
// errors are upper bounds: they include the time that the question takes to get there.
func BenchmarkAccuracy(b *testing.B) {
	for _, way := range []string{"go", "raw"} {
		b.Run(way, func(b *testing.B) {
			const offset = -3 * time.Second
			child := startTeller(b)
			var errs []time.Duration
			for b.Loop() {
				child.set(NewSetting(offset, 0, lease))
				ahead, _, _ := child.tell(way)
				errs = append(errs, (ahead - offset).Abs())
			}
			slices.Sort(errs)
			b.ReportMetric(errs[len(errs)/2].Seconds()*1e6, "p50-error-µs")
			b.ReportMetric(errs[len(errs)*99/100].Seconds()*1e6, "p99-error-µs")
		})
	}
}
