package machine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/build"
)

func runUnsupported(t *testing.T, what string) (m *Machine, failure error) {
	c, clock := newCluster(t, 1, 1)
	c.cfg.Fail = func(err error) { failure = err }
	x := load(t, build.Program{Package: "./testdata/probe"})
	require.NoError(t, c.Machine(0).Start(x, Program{Args: []string{"probe", "unsupported", what}}))
	clock.run(time.Second)
	return c.Machine(0), failure
}

func TestRefusedCallsAreNamed(t *testing.T) {
	m, failure := runUnsupported(t, "calls")
	require.NoError(t, failure)
	require.Equal(t, []string{"system call 206 of linux/amd64", "unix.EpollCreate1"}, m.Refused())
	require.Contains(t, string(m.Log()), "not implemented")

	m, failure = runUnsupported(t, "library")
	require.NoError(t, failure)
	require.Equal(t, []string{"exec.LookPath", "syscall.Fallocate", "os.Pipe"}, m.Refused())
	require.Contains(t, string(m.Log()), "operation not supported")
}

func TestLimitsOfTheSimulatorAreNotCrashes(t *testing.T) {
	for what, want := range map[string]string{
		"sync":      "has called unix.Sync, which the simulator lacks",
		"growth":    "/file has outgrown the 192 MiB that its mapping of 1024 MiB has",
		"anonymous": "cannot map 2048 MiB of anonymous memory",
	} {
		m, failure := runUnsupported(t, what)
		require.ErrorContains(t, failure, want)
		require.Empty(t, m.Log(), what)
	}
}
