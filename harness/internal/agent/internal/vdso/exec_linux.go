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

		live := tracees{pid: true}
		for ctx.Err() == nil && len(live) > 0 {
			tid, status := live.nextStop()
			if tid == 0 {
				time.Sleep(pollInterval)
			} else if err := live.resume(tid, status, s); err != nil && !Gone(err) {
				return err
			}
		}
		return nil
	})
}

// tracees is a set of traced threads. Each is awaited by its id, because the tracer's thread may also be the parent of
// unrelated processes, which other goroutines have started on it.
type tracees map[int]bool

// nextStop returns a thread that has stopped, or 0. It removes those that have ended.
func (t tracees) nextStop() (int, unix.WaitStatus) {
	for tid := range t {
		var status unix.WaitStatus
		changed, err := unix.Wait4(tid, &status, unix.WALL|unix.WNOHANG, nil)
		if changed == tid && status.Stopped() {
			return tid, status
		}
		if changed == tid || err != nil {
			delete(t, tid)
		}
	}
	return 0, 0
}

// resume continues a thread that has stopped for an event or a signal.
func (t tracees) resume(tid int, status unix.WaitStatus, s Setting) error {
	switch status >> 16 {
	case 0:
		return unix.PtraceCont(tid, int(status.StopSignal()))
	case unix.PTRACE_EVENT_EXEC:
		if err := setStopped(tid, s); err != nil {
			return err
		}
	case unix.PTRACE_EVENT_CLONE, unix.PTRACE_EVENT_FORK, unix.PTRACE_EVENT_VFORK:
		child, err := unix.PtraceGetEventMsg(tid)
		if err != nil {
			return err
		}
		t[int(child)] = true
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
