package supervisor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// lingering is how long a command's outputs are read after its end: a child may have inherited them.
const lingering = 2 * time.Second

// Exec runs a command in a running container, with the namespaces, control groups, user and environment of
// its main process, and returns the exit status. The command is killed when ctx is done.
func (r *Runtime) Exec(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (status int, err error) {
	var readers, writers [3]*os.File // the two outputs, and a pipe whose end cancels the command
	for i := range readers {
		if readers[i], writers[i], err = os.Pipe(); err != nil {
			closeAll(append(readers[:i:i], writers[:i]...))
			return 0, err
		}
	}
	defer closeAll([]*os.File{readers[0], readers[1], writers[2]})
	var copying sync.WaitGroup
	for i, to := range []io.Writer{stdout, stderr} {
		copying.Go(func() { _, _ = io.Copy(to, readers[i]) }) // it ends at the deadline at the latest
	}
	a, err := r.call(ctx, request{Op: opExec, Name: name, Args: argv}, writers[0], writers[1], readers[2])
	deadline := time.Now()
	if err == nil {
		deadline = deadline.Add(lingering)
	}
	err = errors.Join(err, readers[0].SetReadDeadline(deadline), readers[1].SetReadDeadline(deadline))
	copying.Wait()
	return a.State.ExitCode, err
}

// exec serves [Runtime.Exec]. It does not hold the container's lock while the command runs.
func (c *container) exec(argv []string, stdout, stderr, cancel *os.File) (status int, err error) {
	defer closeAll([]*os.File{stdout, stderr, cancel})
	cmd := &exec.Cmd{Stdout: stdout, Stderr: stderr, SysProcAttr: &syscall.SysProcAttr{Setsid: true}}
	if err := onOwnThread(func() error { return c.spawnBeside(cmd, argv) }); err != nil {
		return 0, err
	}
	go func() {
		_, _ = cancel.Read(make([]byte, 1)) // nothing is ever written
		if cmd.Process.Signal(syscall.Signal(0)) == nil {
			_ = unix.Kill(-cmd.Process.Pid, unix.SIGKILL) // it may just have ended
		}
	}()
	_ = cmd.Wait() // the status is in ProcessState
	if end := cmd.ProcessState.Sys().(syscall.WaitStatus); end.Signaled() {
		return 128 + int(end.Signal()), nil
	}
	return cmd.ProcessState.ExitCode(), nil
}

// spawnBeside starts a command beside the main process. It changes the calling thread.
func (c *container) spawnBeside(cmd *exec.Cmd, argv []string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.process == nil:
		return backend.ErrNotRunning
	case c.state.Paused:
		return errors.New("the container is paused")
	}
	for _, kind := range []string{"net", "ipc", "uts", "pid"} {
		ns, err := os.Open(fmt.Sprintf("/proc/%d/ns/%s", c.state.PID, kind))
		if err != nil {
			return backend.ErrNotRunning
		}
		if err := errors.Join(os.NewSyscallError("setns", unix.Setns(int(ns.Fd()), 0)), ns.Close()); err != nil {
			return err
		}
	}
	p := c.spec.Process
	p.Env = append(slices.Clip(p.Env), antithesis.EnvOutput+"=") // or the command might truncate the server's file
	p.Args, p.Join = argv, fmt.Sprintf("/proc/%d", c.state.PID)
	return c.spawnInGroups(cmd, p)
}
