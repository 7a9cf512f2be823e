package main

import (
	"bytes"
	"errors"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
)

func appendTo(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

func syncFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func openMany(path string, n int) error {
	for range n {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
	}
	return nil
}

func allocate(size int) {
	runtime.KeepAlive(bytes.Repeat([]byte{1}, size))
	debug.FreeOSMemory()
}

func spin(d time.Duration) {
	for d > 0 {
		d -= cputime.Spent(func() {
			for began := time.Now(); time.Since(began) < time.Millisecond; {
			}
		})
	}
}

// limits returns the process's resource limits and those of its control group, in either
// version, as far as it can see them.
func limits() (text []byte) {
	const group = "/sys/fs/cgroup/"
	for _, path := range []string{
		"/proc/self/limits",
		group + "cpu.max", group + "memory.max", group + "memory.swap.max",
		group + "cpu/cpu.cfs_quota_us", group + "cpu/cpu.cfs_period_us",
		group + "memory/memory.limit_in_bytes", group + "memory/memory.memsw.limit_in_bytes",
	} {
		if value, err := os.ReadFile(path); err == nil {
			text = append(append(text, path+": "...), value...)
		}
	}
	return text
}
