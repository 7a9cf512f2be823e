// Package proctree finds the processes of a node in /proc, and stops and continues them.
//
// A node is known by its main process. That is process 1 of a namespace, which adopts all
// orphans, so its descendants are all that the node has started.
package proctree

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// Process is a snapshot of a process or a thread.
type Process struct {
	PID, Parent int
	state       string
	started     string // distinguishes it from a later process with the same PID
	faults      uint64 // minor page faults
}

// Gone reports whether an error means that a process or its control group no longer exists.
func Gone(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) || errors.Is(err, syscall.ENODEV)
}

// Find returns the process with a PID.
func Find(pid int) (Process, error) { return read(Process{PID: pid}.Path("stat")) }

// Path returns the name of one of its files in /proc.
func (p Process) Path(name string) string { return fmt.Sprintf("/proc/%d/%s", p.PID, name) }

// read parses a file of the form of proc_pid_stat(5).
func read(path string) (Process, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return Process{}, err
	}
	number, rest, _ := strings.Cut(string(data), " ")
	fields := strings.Fields(rest[strings.LastIndexByte(rest, ')')+1:]) // a name may hold anything
	if len(fields) < 20 {
		return Process{}, fmt.Errorf("%s has too few fields", path)
	}
	pid, errPID := strconv.Atoi(number)
	parent, errParent := strconv.Atoi(fields[1])
	faults, errFaults := strconv.ParseUint(fields[7], 10, 64)
	p := Process{PID: pid, Parent: parent, state: fields[0], started: fields[19], faults: faults}
	return p, cmp.Or(errPID, errParent, errFaults)
}

// readAll reads the processes or threads whose directories match a pattern, unless they are gone or hidden. A pattern
// for the files themselves would list each directory, which takes longer than all the rest.
func readAll(pattern string) (all []Process) {
	paths, _ := filepath.Glob(pattern) // the patterns are well-formed
	for _, path := range paths {
		if p, err := read(path + "/stat"); err == nil {
			all = append(all, p)
		}
	}
	return all
}

// Exists reports whether the process is still there.
func (p Process) Exists() bool {
	now, err := Find(p.PID)
	return err == nil && now.started == p.started
}

// Tree returns the process and its descendants, parents first; nothing if it is gone.
func (p Process) Tree() []Process {
	if !p.Exists() {
		return nil
	}
	children := map[int][]Process{}
	for _, c := range readAll("/proc/[0-9]*") {
		children[c.Parent] = append(children[c.Parent], c)
	}
	tree := []Process{p}
	for i := 0; i < len(tree); i++ {
		tree = append(tree, children[tree[i].PID]...)
	}
	return tree
}

// OldestChild returns the child that was started first. Those of process 1 include orphans.
func (p Process) OldestChild() (oldest Process, found bool) {
	for _, c := range readAll("/proc/[0-9]*") {
		// The times are decimal numbers, so the shorter one is the earlier.
		earlier := cmp.Or(cmp.Compare(len(c.started), len(oldest.started)), cmp.Compare(c.started, oldest.started), cmp.Compare(c.PID, oldest.PID)) < 0
		if c.Parent == p.PID && (!found || earlier) {
			oldest, found = c, true
		}
	}
	return oldest, found
}

// Stopped reports whether each of its threads is stopped, or has ended.
func (p Process) Stopped() bool {
	for _, thread := range readAll(p.Path("task/*")) {
		if !strings.Contains("TtZX", thread.state) {
			return false
		}
	}
	return true
}
