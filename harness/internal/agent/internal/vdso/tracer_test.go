//go:build linux && (amd64 || arm64)

package vdso

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func (p *teller) statusHas(text string) bool {
	status, err := liveStatus(p.pid)
	require.NoError(p.t, err)
	return strings.Contains(string(status), text)
}

func (p *teller) isTraced() bool { return !p.statusHas("\nTracerPid:\t0\n") }

func TestSystemCalls(t *testing.T) {
	child := startTeller(t)
	for _, offset := range []time.Duration{time.Hour, -time.Minute} {
		child.set(NewSetting(offset, 0, lease))
		for _, way := range ways("raw ", "raw", "raw after a signal") {
			child.requireCounted(way, offset)
		}
		child.requireAhead("raw in a new thread", offset)
		child.requireCounted("go", offset) // not twice, though the stub makes a system call

		child.set(Setting{})
		require.False(t, child.isTraced())
		child.requireAhead("raw", 0)
	}
}

func TestUserOfTheVDSOIsTracedOnRequestOnly(t *testing.T) {
	child := startTeller(t)
	s := NewSetting(time.Hour, 0, lease)
	child.set(s)
	child.tell("go")
	child.set(s)
	require.False(t, child.isTraced())
	child.requireAhead("raw", 0)

	require.NoError(t, child.Set(s, true))
	child.requireCounted("raw", time.Hour)
}

func TestTracingEndsWithTheLease(t *testing.T) {
	child := startTeller(t)
	child.set(NewSetting(time.Hour, 0, lease))
	child.set(NewSetting(time.Hour, 0, 20*time.Millisecond))
	<-child.tracer.done
	require.False(t, child.isTraced())
	child.requireAhead("raw", 0)
}

func TestTracedProcessObeysSIGSTOP(t *testing.T) {
	child := startTeller(t)
	s := NewSetting(time.Hour, 0, lease)
	require.NoError(t, unix.Kill(child.pid, unix.SIGSTOP))
	defer unix.Kill(child.pid, unix.SIGCONT)
	require.NoError(t, unix.Waitid(unix.P_PID, child.pid, nil, unix.WSTOPPED, nil))
	child.set(s)
	fmt.Fprintln(child.in, "raw")
	time.Sleep(50 * time.Millisecond) // its chance to run
	require.Zero(t, child.readings())

	require.NoError(t, unix.Kill(child.pid, unix.SIGCONT))
	_, err := child.out.ReadString('\n')
	require.NoError(t, err)
	child.requireCounted("raw", time.Hour)
}

func TestExecOfATracedProcess(t *testing.T) {
	child := startTeller(t)
	s := NewSetting(time.Hour, 0, lease)
	child.set(s)
	fmt.Fprintln(child.in, "exec")
	_, err := child.out.ReadString('\n')
	require.NoError(t, err)
	fmt.Fprintln(child.in)
	child.tell("go")
	child.set(s)
	child.requireCounted("raw", time.Hour)
	child.requireCounted("go", time.Hour)
}

// playAgent sets the clock of a process an hour ahead, says so, and waits.
func playAgent() {
	pid, err := strconv.Atoi(os.Args[1])
	if err == nil {
		err = NewClock(pid).Set(NewSetting(time.Hour, 0, lease), true)
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println()
	time.Sleep(lease)
}

func TestProcessOutlivesItsTracer(t *testing.T) {
	child := startTeller(t)
	child.tell("raw spin")
	for range 3 {
		agent := exec.CommandContext(t.Context(), os.Args[0], fmt.Sprint(child.pid), "as-agent")
		agent.Stderr = os.Stderr
		out, err := agent.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, agent.Start())
		_, err = out.Read(make([]byte, 1))
		require.NoError(t, err)
		child.requireAhead("raw", time.Hour)

		require.NoError(t, agent.Process.Kill())
		require.Error(t, agent.Wait())
		require.False(t, child.isTraced())
		child.requireAhead("raw after a signal", 0)
	}
}
