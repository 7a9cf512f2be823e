//go:build amd64 || arm64

package vdso

import (
	"context"
	"os"
	"os/signal"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// tracer stops a process before and after each system call, and has a Clock answer those that
// read the time. A seccomp filter would be faster, but cannot be removed, and fails the calls
// once its tracer is gone.
type tracer struct {
	clock      *Clock
	vdso, size uint64             // calls from there are the stub's, which needs the true time
	calls      map[int]systemCall // under way, by thread

	cancel context.CancelFunc
	done   chan struct{}
}

// startTracer returns a tracer that runs until it is stopped, or the clock's setting or the
// process ends.
func startTracer(c *Clock, p *process) (*tracer, error) {
	ctx, cancel := context.WithCancel(context.Background())
	t := &tracer{
		clock: c, vdso: p.vdso, size: uint64(len(p.image)), calls: map[int]systemCall{},
		cancel: cancel, done: make(chan struct{}),
	}
	started := make(chan error, 2)
	go func() {
		defer close(t.done)
		started <- asTracer(func() error {
			_, err := seizeAll(c.pid)
			if err == nil {
				started <- nil
				t.run(ctx)
			}
			return err
		})
	}()
	return t, <-started
}

// stop returns when the process is not traced any more. Like running, it accepts nil.
func (t *tracer) stop() {
	if t != nil {
		t.cancel()
		<-t.done
	}
}

func (t *tracer) running() bool {
	if t == nil {
		return false
	}
	select {
	case <-t.done:
		return false
	default:
		return true
	}
}

func (t *tracer) run(ctx context.Context) {
	// A blocking wait could not be interrupted.
	stopped := make(chan os.Signal, 1)
	signal.Notify(stopped, unix.SIGCHLD)
	defer signal.Stop(stopped)
	tick := time.Tick(20 * time.Millisecond)
	for ctx.Err() == nil {
		// After an error Clock.Set starts anew, and reports what still fails.
		if s, _ := t.clock.shared(); !s.InForce(time.Now()) || t.serve(ctx) != nil {
			return
		}
		select {
		case <-stopped:
		case <-tick:
		case <-ctx.Done():
		}
	}
}

// Statuses of a stopped thread (ptrace(2)).
const (
	syscallStop   = int32(unix.SIGTRAP | 0x80)
	interruptStop = int32(unix.SIGTRAP | unix.PTRACE_EVENT_STOP<<8) // also a new thread's first
)

// serve resumes the threads that have stopped. A request for a thread only fails if that was
// killed, which its next report tells.
func (t *tracer) serve(ctx context.Context) error {
	stops, err := t.gather(ctx)
	if err != nil {
		return err
	}
	interrupted := false
	for _, r := range stops {
		tid, request := int(r.tid), uintptr(unix.PTRACE_SYSCALL)
		switch {
		case r.status == syscallStop:
			t.atSystemCall(tid)
		case !isThreadOf(t.clock.pid, tid): // clone has made a process
			request = unix.PTRACE_DETACH
		case r.status == interruptStop:
			interrupted = true
		case r.status>>8 == unix.PTRACE_EVENT_STOP: // by SIGSTOP, until SIGCONT
			request = unix.PTRACE_LISTEN
		}
		_ = ptrace(request, tid, 0)
	}
	if interrupted { // it may have been making a thread when it was seized
		_, err = seizeAll(t.clock.pid)
	}
	return err
}

// gather returns all stops, so that a busy thread cannot starve the others. A signal is passed
// on without collecting its report: it is then delivered even if the tracer dies.
func (t *tracer) gather(ctx context.Context) (stops []report, err error) {
	const cldTrapped = 4
	for ctx.Err() == nil {
		r, err := peek()
		switch tid := int(r.tid); {
		case err != nil || tid == 0:
			return stops, err
		case r.code != cldTrapped:
			collect(tid)
			delete(t.calls, tid)
		case r.status < syscallStop:
			_ = unix.PtraceSyscall(tid, int(r.status))
		default:
			collect(tid)
			stops = append(stops, r)
		}
	}
	return nil, ctx.Err()
}

// report is siginfo_t as waitid(2) fills it in.
type report struct {
	_, _, code, _  int32
	tid, _, status int32
	_              [100]byte
}

// peek returns the report of one of the calling thread's tracees, or the zero report. It fails
// if there is no tracee. WCLONE leaves out ordinary children.
func peek() (r report, err error) {
	const options = unix.WEXITED | unix.WSTOPPED | unix.WNOHANG | unix.WNOWAIT | unix.WCLONE | unix.WNOTHREAD
	err = unix.Waitid(unix.P_ALL, 0, (*unix.Siginfo)(unsafe.Pointer(&r)), options, nil)
	return r, err
}

// systemCall is struct ptrace_syscall_info.
type systemCall struct {
	op     uint8
	arch   uint32
	pc, _  uint64
	number int64 // at its exit, the result
	args   [6]uint64
}

func (t *tracer) atSystemCall(tid int) {
	entry, entered := t.calls[tid]
	delete(t.calls, tid)
	var c systemCall
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, unix.PTRACE_GET_SYSCALL_INFO, uintptr(tid), unsafe.Sizeof(c),
		uintptr(unsafe.Pointer(&c)), 0, 0)
	switch {
	case errno != 0 || c.arch != auditArch || c.pc-t.vdso < t.size:
	case c.op == unix.PTRACE_SYSCALL_INFO_ENTRY:
		t.calls[tid] = c
	case entered && c.pc == entry.pc && c.number >= 0: // after an exec the id may be another thread's
		t.clock.answer(tid, entry)
	}
}

// answer makes t the result of a call that has read the wall clock, and reports whether it did.
func (c systemCall) answer(tid int, t time.Time) bool {
	switch c.number {
	case unix.SYS_CLOCK_GETTIME:
		id := int32(c.args[0])
		return (id == unix.CLOCK_REALTIME || id == unix.CLOCK_REALTIME_COARSE) && store(tid, c.args[1], t.Unix(),
			int64(t.Nanosecond()))
	case unix.SYS_GETTIMEOFDAY:
		return c.args[0] != 0 && store(tid, c.args[0], t.Unix(), int64(t.Nanosecond()/1000))
	}
	return c.answerTime(tid, t)
}

// store writes words to a thread's memory, in one call so that the tracer's death cannot tear
// them, and reports whether it did.
func store(tid int, at uint64, words ...int64) bool {
	size := 8 * len(words)
	from := unix.Iovec{Base: (*byte)(unsafe.Pointer(&words[0])), Len: uint64(size)}
	n, err := unix.ProcessVMWritev(tid, []unix.Iovec{from}, []unix.RemoteIovec{{Base: uintptr(at), Len: size}}, 0)
	return err == nil && n == size
}
