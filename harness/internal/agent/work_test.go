package agent

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

func TestProcessorTime(t *testing.T) {
	proc := t.TempDir()
	process := func(pid int, threads ...string) {
		dir := filepath.Join(proc, strconv.Itoa(pid))
		for i, schedstat := range threads {
			task := filepath.Join(dir, "task", strconv.Itoa(pid+i))
			require.NoError(t, os.MkdirAll(task, 0o755))
			require.NoError(t, os.WriteFile(filepath.Join(task, "schedstat"), []byte(schedstat), 0o644))
		}
	}
	process(10, "100 5 3\n", "20 1 1\n")
	process(20, "7000 1 1\n")
	process(30, "3 0 1\n") // a child
	process(40)

	got, err := processorTime(proc, []proctree.Process{{PID: 10}, {PID: 30}})
	require.NoError(t, err)
	require.EqualValues(t, 123, got)
	_, err = processorTime(proc, []proctree.Process{{PID: 40}})
	require.ErrorContains(t, err, "reports no CPU time")
	process(50, "garbage")
	_, err = processorTime(proc, []proctree.Process{{PID: 50}})
	require.ErrorContains(t, err, "schedstat")
}
