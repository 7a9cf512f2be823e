//go:build amd64 || arm64

package vdso

import (
	"context"
	"time"

	"golang.org/x/sys/unix"
)

// SetAtExec gives a setting to each program that a process or its new descendants execute, before the program's first
// instruction. It returns when ctx is done or they have all ended. No [Clock] can change them until then.
func SetAtExec(ctx context.Context, pid int, s Setting) error {
	const options = unix.PTRACE_O_TRACEEXEC | unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK
	return asTracer(func() error {
		// Container runtimes call exec from the main thread.
		if err := ptrace(unix.PTRACE_SEIZE, pid, options); err != nil {
			return err
		}
		for ctx.Err() == nil {
			var status unix.WaitStatus
			tid, err := unix.Wait4(-1, &status, unix.WALL|unix.WNOHANG|unix.WNOTHREAD, nil)
			if err != nil {
				return nil // No tracee is left.
			}
			if tid == 0 {
				time.Sleep(pollInterval)
			} else if err := resume(tid, status, s); err != nil && !Gone(err) {
				return err
			}
		}
		return nil
	})
}

// resume continues a thread that has stopped for an event or a signal.
func resume(tid int, status unix.WaitStatus, s Setting) error {
	event := status >> 16
	if event == 0 {
		return unix.PtraceCont(tid, int(status.StopSignal()))
	}
	if event == unix.PTRACE_EVENT_EXEC {
		if err := setStopped(tid, s); err != nil {
			return err
		}
	}
	return unix.PtraceCont(tid, 0)
}

// setStopped gives a setting to a program that has not begun, so that no thread can be inside the vDSO.
func setStopped(pid int, s Setting) error {
	p, err := open(pid)
	if err != nil {
		return err
	}
	defer p.mem.Close()
	if err := p.writeStub(); err != nil {
		return err
	}
	if err := p.writeJumps(nil); err != nil {
		return err
	}
	return p.set(s)
}
