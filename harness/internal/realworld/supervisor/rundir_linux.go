package supervisor

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// dirPrefix begins the name of a run's directory, which holds its volumes and logs.
const dirPrefix = "assay-local-"

// groupLink begins the names of the links in it to the control groups of the run.
const groupLink = "group-"

// claimRun makes a run's directory, and locks it until the result is closed. It removes those
// beside it whose supervisors were killed together with their harnesses.
func claimRun(dir string) (*os.File, error) {
	others, _ := filepath.Glob(filepath.Join(filepath.Dir(dir), dirPrefix+"*"))
	for _, other := range others {
		// A new one may not be locked yet.
		if info, err := os.Lstat(other); err != nil || !info.IsDir() || time.Since(info.ModTime()) < time.Minute || int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid() {
			continue
		}
		if f, err := lock(other); err == nil {
			_ = removeRun(other) // the next run tries again
			f.Close()
		}
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	return lock(dir)
}

func lock(dir string) (*os.File, error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(os.NewSyscallError("flock", err), f.Close())
	}
	return f, nil
}

// removeRun removes what is left of a run without processes.
func removeRun(dir string) error {
	links, _ := filepath.Glob(filepath.Join(dir, groupLink+"*"))
	for _, link := range links {
		group, err := os.Readlink(link)
		if err != nil {
			return err
		}
		if _, err := os.Stat(group); err != nil {
			continue
		}
		if err := unix.Rmdir(group); err != nil {
			return &os.PathError{Op: "remove the control group", Path: group, Err: err}
		}
	}
	return os.RemoveAll(dir)
}
