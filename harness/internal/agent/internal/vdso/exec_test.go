//go:build linux && (amd64 || arm64)

package vdso

import (
	"bytes"
	"fmt"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

func TestProgramsStartWithTheSetting(t *testing.T) {
	need.Program(t, "date")
	startTeller(t) // It skips the test if processes cannot be changed.
	shell := exec.Command("sh", "-c", "read line; date +%s; exec date +%s")
	in, err := shell.StdinPipe()
	require.NoError(t, err)
	out, err := shell.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, shell.Start())

	const offset = 1000 * time.Hour
	skewed := time.Now().Add(offset).Unix()
	ended := make(chan error, 1)
	go func() { ended <- SetAtExec(t.Context(), shell.Process.Pid, NewSetting(offset, 0, lease)) }()
	require.Eventually(t, func() bool {
		status, _ := liveStatus(shell.Process.Pid)
		return !bytes.Contains(status, []byte("\nTracerPid:\t0\n"))
	}, lease, time.Millisecond)
	require.NoError(t, in.Close())

	var ofChild, afterExec int64
	_, err = fmt.Fscan(out, &ofChild, &afterExec)
	require.NoError(t, err)
	require.GreaterOrEqual(t, ofChild, skewed)
	require.GreaterOrEqual(t, afterExec, skewed)
	require.NoError(t, <-ended) // It has collected the shell.
}
