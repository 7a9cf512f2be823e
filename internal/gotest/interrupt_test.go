//go:build unix

package gotest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestInterruptWaitsUntilRunsHaveRemovedTheirClusters(t *testing.T) {
	const variable = "ASSAY_TEST_INTERRUPTED"
	if os.Getenv(variable) != "" {
		runUntilInterrupted(t.Context())
	}

	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	c.Env = append(os.Environ(), variable+"=1")
	stdout, err := c.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, c.Start())

	lines := bufio.NewReader(stdout)
	for range 2 {
		line, err := lines.ReadString('\n')
		require.NoError(t, err)
		require.Equal(t, "started\n", line)
	}

	require.NoError(t, c.Process.Signal(os.Interrupt))
	rest, err := io.ReadAll(lines)
	require.NoError(t, err)
	require.Equal(t, "removed the first\nremoved the second\n", string(rest))
	require.ErrorContains(t, c.Wait(), "interrupt")
}

// runUntilInterrupted imitates two runs in real time. The second ends only after the first has passed the signal on.
func runUntilInterrupted(ctx context.Context) {
	run := func(name string, removable <-chan struct{}) {
		_ = removingOnSignal(ctx, experiment.Local, func(ctx context.Context) error {
			fmt.Println("started")
			<-ctx.Done()
			<-removable
			fmt.Println("removed the", name)
			return ctx.Err()
		})
	}

	now, afterFirst := make(chan struct{}), make(chan struct{})
	close(now)
	go run("second", afterFirst)
	run("first", now)
	close(afterFirst)
	select {}
}
