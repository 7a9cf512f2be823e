package vdso

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"unsafe"

	"golang.org/x/sys/unix"
)

// whileStopped calls f while all threads of a process are stopped, none of them at an
// address to avoid. Neither the process nor its parent gets a signal for that, and if
// the caller dies the kernel lets the threads go on.
func whileStopped(pid int, avoid func(pc uint64) bool, f func() error) error {
	runtime.LockOSThread() // a tracer is a thread
	defer runtime.UnlockOSThread()
	// Until the last thread is stopped there may be new ones. The main thread is the
	// first to stop and the last to go: its end is only reported after the others'.
	seen := map[int]bool{}
	for running := []int{pid}; len(running) > 0; {
		for _, id := range running {
			seen[id] = true
			t := &thread{id: id}
			err := t.seize()
			if err == nil {
				defer t.release()
				err = t.stop(avoid)
			}
			if err != nil && !Gone(err) {
				return fmt.Errorf("stop thread %d with ptrace: %w", id, err)
			}
		}
		all, err := threads(pid)
		if err != nil {
			return err
		}
		running = slices.DeleteFunc(all, func(id int) bool { return seen[id] })
	}
	return f()
}

func threads(pid int) ([]int, error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if err != nil {
		return nil, err
	}
	ids := make([]int, len(entries))
	for i, e := range entries {
		if ids[i], err = strconv.Atoi(e.Name()); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// thread is a thread that is traced.
type thread struct {
	id     int
	signal unix.Signal // what it was about to get when it stopped
}

func (t *thread) seize() error {
	refusal := unix.PtraceSeize(t.id)
	if !errors.Is(refusal, unix.EPERM) {
		return refusal
	}
	// That is also the answer for a thread that has just ended, and has no memory.
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", t.id))
	if err != nil {
		return err
	}
	if !bytes.Contains(status, []byte("\nVmSize:")) {
		return unix.ESRCH
	}
	return fmt.Errorf("%w (does a debugger trace it?)", refusal)
}

func (t *thread) stop(avoid func(pc uint64) bool) error {
	if err := unix.PtraceInterrupt(t.id); err != nil {
		return err
	}
	if err := t.wait(); err != nil {
		return err
	}
	for {
		var regs unix.PtraceRegs
		if err := unix.PtraceGetRegs(t.id, &regs); err != nil || !avoid(regs.Rip) {
			return err
		}
		if err := t.step(); err != nil {
			return err
		}
	}
}

// step runs one instruction. Signals are held back meanwhile, since a handler would
// return to where the thread is now.
func (t *thread) step() error {
	own, held := uint64(0), ^uint64(1<<(unix.SIGTRAP-1))
	if err := t.mask(unix.PTRACE_GETSIGMASK, &own); err != nil {
		return err
	}
	if err := t.mask(unix.PTRACE_SETSIGMASK, &held); err != nil {
		return err
	}
	if err := t.resume(unix.PTRACE_SINGLESTEP); err != nil {
		return err
	}
	if err := t.wait(); err != nil {
		return err
	}
	if t.signal == unix.SIGTRAP {
		t.signal = 0 // the step's own
	}
	return t.mask(unix.PTRACE_SETSIGMASK, &own)
}

func (t *thread) release() {
	if t.resume(unix.PTRACE_DETACH) != nil {
		_ = t.wait() // it was killed, and its parent learns that only after its tracer
	}
}

func (t *thread) wait() error {
	var status unix.WaitStatus
	_, err := unix.Wait4(t.id, &status, unix.WALL, nil)
	switch {
	case errors.Is(err, unix.ECHILD), err == nil && !status.Stopped():
		return unix.ESRCH
	case err != nil:
		return err
	case status>>16 == unix.PTRACE_EVENT_STOP:
		t.signal = 0
	default:
		t.signal = status.StopSignal()
	}
	return nil
}

func (t *thread) resume(request uintptr) error {
	if _, _, errno := unix.Syscall6(unix.SYS_PTRACE, request, uintptr(t.id), 0, uintptr(t.signal), 0, 0); errno != 0 {
		return errno
	}
	return nil
}

func (t *thread) mask(request uintptr, set *uint64) error {
	if _, _, errno := unix.Syscall6(unix.SYS_PTRACE, request, uintptr(t.id), unsafe.Sizeof(*set), uintptr(unsafe.Pointer(set)), 0, 0); errno != 0 {
		return errno
	}
	return nil
}
