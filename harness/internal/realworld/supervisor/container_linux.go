package supervisor

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

type container struct {
	super *supervisor
	name  string
	spec  Spec
	log   *os.File // stamped with Unix times
	net   *network // its own, if it has one

	mu       sync.Mutex
	ended    sync.Cond
	state    State
	process  *os.Process
	attached []*os.File // for the next process: input and output, errors
	groups   groups
	pauser   pauser
	ends     []logMark
}

// logMark is how long the log was when a process had ended.
type logMark struct {
	at   time.Time
	size int64
}

func (s *supervisor) create(name string, spec Spec) (err error) {
	c := &container{super: s, name: name, spec: spec}
	c.ended.L = &c.mu
	if err := c.mountRoot(); err != nil {
		return err
	}
	if spec.Network == "" {
		if c.net, err = s.bridge.newNetwork(spec.Addr); err != nil {
			return fmt.Errorf("network: %w", err)
		}
	}
	if c.log, err = os.Create(filepath.Join(s.dir, logsDir, name)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.containers[name] = c
	return nil
}

// handle acquires the lock that all other methods require, except for reap, kill and exec.
func (c *container) handle(q request, files []*os.File) (a response, err error) {
	switch q.Op {
	case opRemove:
		c.kill()
	case opExec:
		a.State.ExitCode, err = c.exec(q.Args, files[0], files[1], files[2])
		return a, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch q.Op {
	case opState:
		if c.process != nil && c.process.Signal(syscall.Signal(0)) != nil {
			c.wait() // it has exited, and reap is about to record the status
		}
	case opAttach:
		c.attached = files
	case opPublish:
		c.net.publish(files[0], q.Port)
	case opStart:
		err = c.start()
	case opSignal:
		err = c.signal(q.Signal)
	case opPause:
		err = c.pause()
	case opResume:
		err = c.resume()
	case opWait:
		c.wait()
	case opFindData:
		a.Files, err = c.findData(*q.Search)
	case opLog:
		a.Log, err = c.readLog(q.Since, q.Until)
	case opRemove:
		err = c.remove()
	default:
		err = fmt.Errorf("unknown operation %d", q.Op)
	}
	a.State = c.state
	return a, err
}

func (c *container) emit(action backend.Action) time.Time {
	now := time.Now()
	c.super.events.add(backend.Event{
		Action: action, ID: c.name, Labels: c.spec.Labels, ExitCode: c.state.ExitCode, At: now.UnixNano(),
	})
	return now
}

func (c *container) start() error {
	if c.process != nil {
		return nil
	}
	// A pipe and not the file, which a program that opens /dev/stdout would truncate.
	log := &logWriter{file: c.log}
	cmd := &exec.Cmd{Stdout: log, Stderr: log, SysProcAttr: &syscall.SysProcAttr{Setsid: true}}
	if files := c.attached; files != nil {
		defer closeAll(files)
		cmd.Stdin, cmd.Stdout, cmd.Stderr, c.attached = files[0], files[0], files[1], nil
	}
	net, err := c.network()
	if err != nil {
		return err
	}
	if err := onOwnThread(func() error { return c.spawn(cmd, net) }); err != nil {
		return err
	}
	c.process = cmd.Process
	c.state = State{PID: cmd.Process.Pid, Started: c.emit(backend.Started)}
	net.changed()
	go c.reap(cmd, net, log)
	return nil
}

// spawn starts the process in its namespaces and groups. It changes the calling thread.
func (c *container) spawn(cmd *exec.Cmd, net *network) error {
	if err := errors.Join(c.makeGroups(), net.join(), c.joinPID(cmd.SysProcAttr)); err != nil {
		return err
	}
	return c.spawnInGroups(cmd, c.spec.Process)
}

// spawnInGroups starts a process in the container's control groups.
func (c *container) spawnInGroups(cmd *exec.Cmd, p enter.Process) error {
	if dir, ok := c.groups[unified]; ok {
		group, err := os.Open(dir)
		if err != nil {
			return err
		}
		defer group.Close()
		cmd.SysProcAttr.UseCgroupFD, cmd.SysProcAttr.CgroupFD = true, int(group.Fd())
	}
	p.Tasks, p.Binds = c.groups.tasks(), append(c.groups.binds(), p.Binds...)
	return enter.Start(cmd, p)
}

// onOwnThread runs f on a thread that ends with it, so that f may change its namespaces.
func onOwnThread(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		if unix.Gettid() != os.Getpid() {
			done <- f()
			return
		}
		// The main thread cannot exit, and represents the process in /proc.
		defer runtime.UnlockOSThread()
		done <- onOwnThread(f)
	}()
	return <-done
}

// network returns the network namespace of the container's processes.
func (c *container) network() (*network, error) {
	switch c.spec.Network {
	case "":
		return c.net, nil
	case backend.Host:
		return &network{}, nil
	}
	owner, err := c.super.container(string(c.spec.Network))
	if err != nil {
		return nil, fmt.Errorf("network of %s: %w", c.spec.Network, err)
	}
	return owner.network()
}

// joinPID chooses the process namespace of the calling thread's next child.
func (c *container) joinPID(attr *syscall.SysProcAttr) error {
	switch c.spec.PID {
	case "":
		attr.Cloneflags |= unix.CLONE_NEWPID
		return nil
	case backend.Host:
		return nil
	}
	owner, err := c.super.container(string(c.spec.PID))
	if err != nil {
		return fmt.Errorf("processes of %s: %w", c.spec.PID, err)
	}
	owner.mu.Lock()
	defer owner.mu.Unlock()
	ns, err := os.Open(fmt.Sprintf("/proc/%d/ns/pid", owner.state.PID))
	if err != nil {
		return fmt.Errorf("processes of %s: %w", c.spec.PID, backend.ErrNotRunning)
	}
	defer ns.Close()
	return os.NewSyscallError("setns", unix.Setns(int(ns.Fd()), unix.CLONE_NEWPID))
}

// reap records the exit of a process.
func (c *container) reap(cmd *exec.Cmd, net *network, log *logWriter) {
	_ = cmd.Wait() // its status tells
	log.endLine()
	net.changed()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.process, c.state = nil, State{Started: c.state.Started, ExitCode: cmd.ProcessState.ExitCode()}
	if status := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
		c.state.ExitCode = 128 + int(status.Signal())
		c.state.OOMKilled = c.groups.oomKilled()
	}
	c.groups.remove()
	size, _ := c.log.Seek(0, io.SeekCurrent) // cannot fail on an open file
	c.ends = append(c.ends, logMark{c.emit(backend.Exited), size})
	if c.spec.AutoRemove {
		_ = c.remove() // the rest goes with the run
	}
	c.ended.Broadcast()
}

func (c *container) signal(s unix.Signal) error {
	if c.process == nil || c.process.Signal(s) != nil {
		return backend.ErrNotRunning
	}
	c.emit(backend.Signalled)
	if c.state.Paused {
		return c.resume()
	}
	return nil
}

func (c *container) wait() {
	for p := c.process; p != nil && p == c.process; {
		c.ended.Wait()
	}
}

// kill returns when the container has no process.
func (c *container) kill() {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.signal(unix.SIGKILL) // there may be none
	c.wait()
}

func (c *container) readLog(since, until time.Time) ([]byte, error) {
	var from int64
	to, err := c.log.Seek(0, io.SeekCurrent)
	if err != nil {
		return nil, err
	}
	for _, end := range c.ends {
		if !end.at.After(since) {
			from = end.size
		}
		if !end.at.After(until) {
			to = end.size
		}
	}
	return io.ReadAll(io.NewSectionReader(c.log, from, to-from))
}

func (c *container) remove() error {
	c.super.mu.Lock()
	delete(c.super.containers, c.name)
	c.super.mu.Unlock()
	c.emit(backend.Removed)
	if c.net != nil {
		c.net.ns.Close()
	}
	return errors.Join(c.log.Close(), os.Remove(c.log.Name()), unix.Unmount(c.spec.Root, unix.MNT_DETACH),
		os.RemoveAll(c.layer()))
}
