package agent

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

// processorTime returns the CPU time of a node's threads, in nanoseconds. The engine updates its own
// figure only once per second, which is too coarse to verify a pause.
func processorTime(proc string, tree []proctree.Process) (uint64, error) {
	var sum uint64
	for _, p := range tree {
		threads, err := filepath.Glob(filepath.Join(proc, strconv.Itoa(p.PID), "task", "*"))
		if err != nil {
			return 0, err
		}
		for _, t := range threads {
			ns, err := readSchedstat(filepath.Join(t, "schedstat"))
			if proctree.Gone(err) {
				continue // the thread has ended
			}
			if err != nil {
				return 0, err
			}
			sum += ns
		}
	}
	if sum == 0 {
		return 0, errors.New("the kernel reports no CPU time (kernel option SCHED_INFO)")
	}
	return sum, nil
}

// readSchedstat reads the first field of /proc/PID/task/TID/schedstat: time
// spent on the processor, in nanoseconds.
func readSchedstat(path string) (uint64, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	field, _, _ := bytes.Cut(b, []byte{' '})
	ns, err := strconv.ParseUint(string(field), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, err)
	}
	return ns, nil
}
