//go:build amd64 || arm64

package vdso

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// pollInterval is the pause between two looks at a thread that is about to stop or to end.
const pollInterval = 200 * time.Microsecond

// asTracer calls f on a thread that has ended when it returns. The kernel has then released
// all that f traced, with their pending signals. Unlike PTRACE_DETACH, that works for
// threads that run, are frozen, have died, or have changed their id in an exec.
func asTracer(f func() error) (err error) {
	ended := make(chan int)
	go func() {
		runtime.LockOSThread()
		defer close(ended)
		if unix.Gettid() == os.Getpid() { // Go never ends the main thread
			defer runtime.UnlockOSThread()
			err = asTracer(f)
			return
		}
		err = f()
		ended <- unix.Gettid()
	}()
	for tid, ok := <-ended; ok && isThreadOf(os.Getpid(), tid); {
		time.Sleep(pollInterval)
	}
	return err
}

// whileStopped calls f while all threads of a process are stopped. Neither the process nor
// its parent gets a signal for that.
func whileStopped(pid int, f func(stopped []int) error) error {
	return asTracer(func() error {
		// Until the last thread has stopped there may be new ones.
		for stopped := []int(nil); ; time.Sleep(pollInterval) {
			live, err := seizeAll(pid)
			if err != nil {
				return err
			}
			if slices.Equal(live, stopped) {
				return f(stopped)
			}
			stopped = slices.DeleteFunc(live, func(tid int) bool {
				_, err := unix.PtraceGetEventMsg(tid) // any request tells
				return err != nil
			})
		}
	})
}

// seizeAll traces those threads of a process that the caller does not trace yet, and asks
// them to stop. It returns all that are alive.
func seizeAll(pid int) (live []int, err error) {
	all, err := threads(pid)
	if err != nil {
		return nil, err
	}
	defer keepReaping(pid)()
	for _, tid := range all {
		switch err := seize(tid); {
		case err == nil:
			live = append(live, tid)
		case Gone(err):
			reap(pid, tid)
		default:
			return nil, fmt.Errorf("stop thread %d with ptrace: %w", tid, err)
		}
	}
	if live == nil {
		return nil, errReplaced
	}
	return live, nil
}

func seize(tid int) error {
	refusal := ptrace(unix.PTRACE_SEIZE, tid, unix.PTRACE_O_TRACESYSGOOD|unix.PTRACE_O_TRACECLONE)
	if refusal == nil {
		return unix.PtraceInterrupt(tid)
	}
	if !errors.Is(refusal, unix.EPERM) {
		return refusal
	}
	switch status, err := liveStatus(tid); {
	case err != nil:
		return err
	case bytes.Contains(status, fmt.Appendf(nil, "\nTracerPid:\t%d\n", unix.Gettid())):
		return nil
	}
	return fmt.Errorf("%w (is a debugger attached?)", refusal)
}

// keepReaping collects the dead threads of a process in the background. That prevents a
// deadlock: PTRACE_SEIZE waits for an exec to finish, and the exec waits until the tracer
// has collected the threads that it has killed.
func keepReaping(pid int) (stop func()) {
	quit := make(chan struct{})
	go func() {
		for {
			select {
			case <-quit:
				return
			case <-time.After(10 * time.Millisecond):
				all, _ := threads(pid) // none if it has ended
				for _, tid := range all {
					reap(pid, tid)
				}
			}
		}
	}()
	return func() { quit <- struct{}{} }
}

// reap collects a traced thread if it is dead. An exec does not wait for the main thread.
func reap(pid, tid int) {
	if _, err := liveStatus(tid); tid != pid && Gone(err) {
		collect(tid)
	}
}

// collect takes the report of a traced thread's stop or end, if there is one.
func collect(tid int) { _, _ = unix.Wait4(tid, nil, unix.WCLONE|unix.WNOHANG, nil) }

// liveStatus returns /proc/TID/status, or ESRCH for a thread that has no memory any more.
func liveStatus(tid int) ([]byte, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", tid))
	if err == nil && !bytes.Contains(status, []byte("\nVmSize:")) {
		return nil, unix.ESRCH
	}
	return status, err
}

func isThreadOf(pid, tid int) bool { return !errors.Is(unix.Tgkill(pid, tid, 0), unix.ESRCH) }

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

func ptrace(request uintptr, tid int, data uintptr) error {
	if _, _, errno := unix.Syscall6(unix.SYS_PTRACE, request, uintptr(tid), 0, data, 0, 0); errno != 0 {
		return errno
	}
	return nil
}
