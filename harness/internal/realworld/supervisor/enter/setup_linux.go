package enter

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Rlimit is a resource limit.
type Rlimit struct {
	Name     string // for messages
	Resource int
	syscall.Rlimit
}

// openJoined opens the mount namespace to join. A nested process may not enter it, and uses its root directory.
func (p *Process) openJoined() (*os.File, error) {
	if p.Nested {
		return os.Open(p.Join + "/root")
	}
	return os.Open(p.Join + "/ns/mnt")
}

// join moves the calling thread, which alone outlives exec, into an existing root.
func (p *Process) join() error {
	defer unix.Close(joinFD)
	if p.Nested {
		if err := unix.Fchdir(joinFD); err != nil {
			return os.NewSyscallError("fchdir", err)
		}
		return os.NewSyscallError("chroot", unix.Chroot("."))
	}
	// A thread that shares its root with others cannot change its mount namespace.
	if err := unix.Unshare(unix.CLONE_FS); err != nil {
		return os.NewSyscallError("unshare", err)
	}
	return os.NewSyscallError("setns", unix.Setns(joinFD, unix.CLONE_NEWNS))
}

// writeEtc replaces files in /etc, as an engine does. A bind at the same path has precedence.
func (p *Process) writeEtc() error {
	for name, content := range p.Etc {
		name = "/etc/" + name
		// The image may have a symbolic link there.
		if err := os.Remove(name); errors.Is(err, unix.EBUSY) || errors.Is(err, unix.EROFS) {
			continue
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := cmp.Or(os.MkdirAll("/etc", 0o755), os.WriteFile(name, []byte(content), 0o644)); err != nil {
			return err
		}
	}
	return nil
}

func (p *Process) setRlimits() error {
	for _, l := range p.Rlimits {
		if err := syscall.Setrlimit(l.Resource, &l.Rlimit); err != nil {
			return fmt.Errorf("set the ulimit %s: "+
				"%w (a hard limit above the current one requires CAP_SYS_RESOURCE, "+
				"and nofile is bounded by fs.nr_open)", l.Name, err)
		}
	}
	return nil
}

// enterWorkDir changes to the working directory, and creates it if it is missing.
func (p *Process) enterWorkDir() error {
	dir := cmp.Or(p.WorkDir, "/")
	if err := cmp.Or(os.MkdirAll(dir, 0o755), os.Chdir(dir)); err != nil {
		return fmt.Errorf("working directory: %w", err)
	}
	return nil
}

// ownOutputs gives a user the pipes of the outputs, so that it can open /dev/stdout and /dev/stderr.
func ownOutputs(uid int) {
	for _, fd := range []int{unix.Stdout, unix.Stderr} {
		var st unix.Stat_t
		if unix.Fstat(fd, &st) == nil && st.Mode&unix.S_IFMT == unix.S_IFIFO {
			_ = unix.Fchown(fd, uid, -1) // the inherited descriptor works regardless
		}
	}
}
