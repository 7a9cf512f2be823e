package proctree

import (
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUserWorkIncreasesOnlyWhileAProcessRuns(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the context kills it
	p, err := Find(cmd.Process.Pid)
	require.NoError(t, err)
	require.NoError(t, p.Stop(t.Context()))
	stopped := UserWork(p.Tree())
	require.Equal(t, stopped, UserWork(p.Tree()))
	require.NoError(t, p.Continue())
	require.Eventually(t, func() bool { return UserWork(p.Tree()) > stopped }, time.Minute, time.Millisecond)
}
