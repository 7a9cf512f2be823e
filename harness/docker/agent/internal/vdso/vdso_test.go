//go:build linux && amd64

package vdso

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const lease = time.Hour // longer than any test

var tellerProgram string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "teller")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	tellerProgram = filepath.Join(dir, "teller")
	if out, err := exec.Command("go", "build", "-buildvcs=false", "-o", tellerProgram, "./testdata/teller").CombinedOutput(); err != nil {
		log.Panicf("%v: %s", err, out)
	}
	m.Run()
}

// teller is a process that answers as testdata/teller does.
type teller struct {
	t   testing.TB
	pid int
	in  io.Writer
	out *bufio.Reader
}

func startTeller(t testing.TB) *teller {
	t.Helper()
	self, err := open(os.Getpid())
	require.NoError(t, err)
	defer self.mem.Close()
	cmd := exec.Command(tellerProgram)
	for _, f := range self.functions {
		cmd.Args = append(cmd.Args, fmt.Sprint(f-self.vdso))
	}
	return start(t, cmd)
}

func start(t testing.TB, cmd *exec.Cmd) *teller {
	t.Helper()
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		in.Close()
		require.NoError(t, cmd.Wait(), "the program must outlive what was done to its clock")
	})
	p := &teller{t, cmd.Process.Pid, in, bufio.NewReader(out)}
	p.tell("go") // it runs
	if _, _, err := Read(p.pid); errors.Is(err, fs.ErrPermission) {
		t.Skipf("this system forbids a process to write to its child's memory, which needs CAP_SYS_PTRACE: %v", err)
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

// ways are those to read a clock through the vDSO, with what each cuts off.
var ways = map[string]time.Duration{
	"go": 0, "coarse": 0, "gettimeofday": time.Microsecond, "time": time.Second, "time by pointer": time.Second,
}

func (p *teller) requireAhead(way string, want time.Duration) {
	p.t.Helper()
	got, slack, _ := p.tell(way)
	require.GreaterOrEqual(p.t, got, want-ways[way], way)
	require.LessOrEqual(p.t, got, want+slack, way)
}

func (p *teller) set(s Setting) {
	p.t.Helper()
	require.NoError(p.t, Set(p.pid, s))
	got, _, err := Read(p.pid)
	require.NoError(p.t, err)
	require.Equal(p.t, s, got)
}

func (p *teller) readings() Readings {
	p.t.Helper()
	_, r, err := Read(p.pid)
	require.NoError(p.t, err)
	return r
}

func TestClockOfAChild(t *testing.T) {
	child, bystander := startTeller(t), startTeller(t)
	for _, offset := range []time.Duration{0, time.Minute, -time.Minute, 1500 * time.Microsecond, -48 * time.Hour} {
		child.set(NewSetting(offset, 0, lease))
		for way := range ways {
			before := child.readings()
			child.requireAhead(way, offset)
			r := child.readings()
			require.Equal(t, before.Count+1, r.Count, way)
			require.EqualValues(t, offset, r.Seen-r.True, way)
		}
		bystander.requireAhead("go", 0)
	}
	child.set(Setting{})
	child.requireAhead("go", 0)
}

// TestClockOfAShell is about a program in C, and the children that it forks.
func TestClockOfAShell(t *testing.T) {
	shell := start(t, exec.Command("bash", "-c", `while read; do (printf '%(%s)T000000000 0\n' -1); done`))
	shell.set(NewSetting(-time.Hour, 0, lease))
	shell.requireAhead("time", -time.Hour)
	shell.set(Setting{})
	shell.requireAhead("time", 0)
}

func TestSystemCallIsNeitherChangedNorCounted(t *testing.T) {
	child := startTeller(t)
	child.set(NewSetting(time.Hour, 0, lease))
	child.requireAhead("system call", 0)
	require.Zero(t, child.readings())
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
		require.InDelta(t, want, r.Seen-r.True, 1, "as recorded")
		require.InDelta(t, want, s.At(time.Unix(0, r.True)), 1, "as read back")
		require.InDelta(t, want, ahead, float64(slack), "as told")
		require.GreaterOrEqual(t, mono-mono0, ask.Sub(told), "the monotonic clock goes on as before")
		require.LessOrEqual(t, mono-mono0, end.Sub(start), "the monotonic clock goes on as before")
	}
}

// TestThreadInTheWay leads a thread that reads the clock all the time out of the vDSO.
func TestThreadInTheWay(t *testing.T) {
	child := startTeller(t)
	child.set(NewSetting(time.Hour, 0, lease))
	child.tell("spin")
	p, err := open(child.pid)
	require.NoError(t, err)
	defer p.mem.Close()
	for steps := 0; steps < 100; {
		require.NoError(t, whileStopped(child.pid, func(pc uint64) bool {
			in := pc-p.vdso < uint64(len(p.image))
			if in {
				steps++
			}
			return in
		}, func() error { return nil }))
		child.requireAhead("go", time.Hour)
	}
}

func TestClockThatIsBeingRead(t *testing.T) {
	child := startTeller(t)
	child.tell("spin")
	child.set(NewSetting(time.Hour, 0, lease))
	child.requireAhead("go", time.Hour)
}

func TestSetRefuses(t *testing.T) {
	s := NewSetting(time.Hour, 0, lease)
	require.True(t, Gone(Set(1<<30, s)))

	child := startTeller(t)
	err := whileStopped(child.pid, func(uint64) bool { return false }, func() error { return Set(child.pid, s) })
	require.ErrorContains(t, err, "does a debugger trace it?")
	require.False(t, Gone(err))
	child.requireAhead("go", 0)
}

// BenchmarkSet is a change of a clock that is changed already.
func BenchmarkSet(b *testing.B) {
	child := startTeller(b)
	for b.Loop() {
		require.NoError(b, Set(child.pid, NewSetting(time.Second, 0, lease)))
	}
}
