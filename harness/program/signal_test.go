package program

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

// idle is a program in testdata that has no clients, and is ready at once.
type idle struct {
	kv
	program, argument, stopSignal string
}

func (s idle) Program() Program                        { return Program{Package: "./testdata/" + s.program} }
func (idle) Serves(context.Context, *World, int) error { return nil }

func (s idle) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: []string{s.argument}, Ports: []int{80}, StopSignal: s.stopSignal}
}

func TestSignals(t *testing.T) {
	const exited, dumped, killed = "exited with status 0", "exited with status 2", "was killed after 2 s"
	for _, x := range []struct {
		habit, signal, how, log string
		crashed                 bool
	}{
		{habit: "nothing", how: "ended by signal 15"},
		{habit: "nothing", signal: "hup", how: "ended by signal 1"},
		{habit: "nothing", signal: "SIGQUIT", how: dumped, log: `(?s)SIGQUIT: quit\n.*goroutine 1 .*main\.main`},
		{habit: "nothing", signal: "SIGUSR1", how: killed},
		{habit: "nothing", signal: "SIGTSTP", how: killed},
		{habit: "nothing", signal: "SIGRTMIN", how: "ended by signal 34"},
		{habit: "interrupt", how: "ended by signal 15"},
		{habit: "interrupt", signal: "2", how: exited, log: "received: interrupt"},
		{habit: "interrupt", signal: "ABRT", how: dumped, log: "SIGABRT: abort"},
		{habit: "all", signal: "QUIT", how: exited, log: "received: quit"},
		{habit: "all", signal: "RTMIN+3", how: exited, log: "received: signal 37"},
		{habit: "all", signal: "KILL", how: "ended by signal 9"},
		{habit: "winch", signal: "SIGWINCH", how: exited, log: "received: window changed"},
		{habit: "context", how: exited},
		{habit: "ignore", how: killed},
		{habit: "ignore-all", signal: "QUIT", how: killed},
		{habit: "ignore-then-notify", how: exited},
		{habit: "reset", how: "ended by signal 15"},
		{habit: "stop", how: "ended by signal 15"},
		{habit: "stop-other", how: exited},
		{habit: "forward", how: exited, log: "received: user defined signal 2"},
		{habit: "raise-again", how: "ended by signal 15"},
		{habit: "closed-channel", how: dumped, log: "panic: send on closed channel", crashed: true},
		{habit: "nil-mutex", signal: "QUIT", how: dumped, log: "nil pointer dereference", crashed: true},
	} {
		t.Run(x.habit+" "+x.signal, func(t *testing.T) {
			c := start(t, Config{Nodes: 1, Seed: 1, System: idle{program: "signals", argument: x.habit, stopSignal: x.signal}})
			c.pass(time.Second)

			ended, err := c.Terminate(t.Context(), 0, 2*time.Second, time.Minute)
			require.NoError(t, err)
			require.Equal(t, x.how, ended.How)
			require.True(t, ended.Signalled)
			require.Equal(t, x.signal == "", ended.Signal == "")

			log, err := harness.ReadLog(t.Context(), c.World, 0)
			require.NoError(t, err)
			require.Regexp(t, x.log, string(log))
			crashes, err := c.Crashes(t.Context())
			require.NoError(t, err)
			require.Equal(t, x.crashed, len(crashes) > 0)
		})
	}
}
