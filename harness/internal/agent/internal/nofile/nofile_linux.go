package nofile

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

// Limited is a node that is short of descriptors.
type Limited struct {
	main     proctree.Process
	failures *counter
	changes  map[int]change // by process
}

// change is a soft limit before and after.
type change struct{ original, set uint64 }

// Limit restricts each process of a node to a number of descriptors beyond those that it has open.
func Limit(main proctree.Process, spare int) (*Limited, error) {
	failures, err := count(main.Path("ns/pid"), unix.EMFILE)
	if err != nil {
		return nil, fmt.Errorf("counting failed calls requires Linux 5.8, CAP_BPF and CAP_PERFMON: %w", err)
	}
	l := &Limited{main: main, failures: failures, changes: map[int]change{}}
	err = l.each(func(p proctree.Process, now unix.Rlimit) error {
		room, err := roomFor(p, spare)
		if err != nil {
			return err
		}
		c := change{original: now.Cur, set: min(room, now.Cur)}
		l.changes[p.PID] = c
		return prlimit(p, &unix.Rlimit{Cur: c.set, Max: now.Max}, nil)
	})
	if err != nil {
		return nil, errors.Join(err, l.Lift())
	}
	return l, nil
}

// each calls f for the node's processes with their limits, parents first.
func (l *Limited) each(f func(proctree.Process, unix.Rlimit) error) error {
	var failed []error
	for _, p := range l.main.Tree() {
		var now unix.Rlimit
		err := prlimit(p, nil, &now)
		if err == nil {
			err = f(p, now)
		}
		if err != nil && !proctree.Gone(err) {
			failed = append(failed, fmt.Errorf("descriptors of process %d: %w", p.PID, err))
		}
	}
	return errors.Join(failed...)
}

// roomFor returns the limit under which a process has so many spare descriptors. A limit bounds
// their numbers, among which there may be gaps.
func roomFor(p proctree.Process, spare int) (uint64, error) {
	entries, err := os.ReadDir(p.Path("fd"))
	if err != nil {
		return 0, err
	}
	open := map[string]bool{}
	for _, e := range entries {
		open[e.Name()] = true
	}
	fd := 0
	for left := len(open); left > 0; fd++ {
		switch {
		case open[strconv.Itoa(fd)]:
			left--
		case spare == 0:
			return uint64(fd), nil
		default:
			spare--
		}
	}
	return uint64(fd + spare), nil
}

// Pressure returns how many calls have failed. It fails if a process has another limit now.
func (l *Limited) Pressure() (harness.Pressure, error) {
	return harness.Pressure{Hits: l.failures.value()}, l.each(func(p proctree.Process, now unix.Rlimit) error {
		if c, ok := l.changes[p.PID]; ok && now.Cur != c.set {
			return fmt.Errorf("the limit is %d, but was set to %d", now.Cur, c.set)
		}
		return nil
	})
}

// Lift restores the original limits, and verifies them.
func (l *Limited) Lift() error {
	l.failures.close()
	if err := l.restore(); err != nil {
		return err
	}
	return l.each(func(p proctree.Process, now unix.Rlimit) error {
		if c := l.changes[p.PID]; now.Cur == c.set && c.set < min(c.original, now.Max) {
			return fmt.Errorf("the limit is still %d, but was originally %d", now.Cur, c.original)
		}
		return nil
	})
}

// restore puts the original limits back, also where a new process has inherited a low one. A limit
// that a process has chosen meanwhile stays.
func (l *Limited) restore() error {
	inherited := map[uint64]uint64{} // not by parent: that may be gone
	for _, c := range l.changes {
		inherited[c.set] = max(inherited[c.set], c.original)
	}
	return l.each(func(p proctree.Process, now unix.Rlimit) error {
		original, low := inherited[now.Cur]
		if c, ok := l.changes[p.PID]; ok {
			original, low = c.original, now.Cur == c.set
		}
		if !low {
			return nil
		}
		return prlimit(p, &unix.Rlimit{Cur: min(original, now.Max), Max: now.Max}, nil)
	})
}

// prlimit gets or sets the limit of a process. For another user's process, a thread assumes that user's
// real IDs, which containers may do by default, whereas they lack CAP_SYS_RESOURCE.
func prlimit(p proctree.Process, set, get *unix.Rlimit) error {
	call := func() error { return unix.Prlimit(p.PID, unix.RLIMIT_NOFILE, set, get) }
	if err := call(); !errors.Is(err, unix.EPERM) {
		return err
	}
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so that no other goroutine uses the thread
		err := impersonate(p)
		if err == nil {
			err = call()
		}
		done <- err
	}()
	return <-done
}

// impersonate gives the calling thread alone the real user and group of a process.
func impersonate(p proctree.Process) error {
	status, err := os.ReadFile(p.Path("status"))
	if err != nil {
		return err
	}
	const unchanged = ^uintptr(0)
	for name, call := range map[string]uintptr{"\nUid:": unix.SYS_SETRESUID, "\nGid:": unix.SYS_SETRESGID} {
		var id uintptr
		_, ids, _ := strings.Cut(string(status), name)
		if _, err := fmt.Sscan(ids, &id); err != nil {
			return fmt.Errorf("find its owner: %w", err)
		}
		if _, _, errno := unix.RawSyscall(call, id, unchanged, unchanged); errno != 0 {
			return fmt.Errorf("switch to its owner: %w", errno)
		}
	}
	return nil
}
