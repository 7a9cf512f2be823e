package supervisor

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// Runtime is the client of a supervisor. It is safe for concurrent use.
type Runtime struct {
	control *net.UnixConn
	close   func() error
}

// Start runs a program that calls [MaybeMain] as a supervisor. It fails where namespaces
// cannot be made.
func Start(ctx context.Context, program string) (*Runtime, error) {
	dir, err := filepath.Abs(filepath.Join(os.TempDir(), dirPrefix+rand.Text()))
	if err != nil {
		return nil, err
	}
	control, far, err := socketPair(unix.SOCK_SEQPACKET)
	if err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	cmd := &exec.Cmd{
		Path: program, Args: []string{supervisorName, dir}, Env: []string{EnvProc + "=" + NoProc},
		Stderr: &stderr, ExtraFiles: []*os.File{far}, SysProcAttr: isolated(),
	}
	if err := errors.Join(cmd.Start(), far.Close()); err != nil {
		control.Close()
		return nil, err
	}
	r := &Runtime{control: control, close: sync.OnceValue(func() error {
		control.Close()
		if err := cmd.Wait(); err != nil {
			return errors.Join(fmt.Errorf("supervisor: %w: %s", err, bytes.TrimSpace(stderr.Bytes())), removeRun(dir))
		}
		return nil
	})}
	if err := r.do(ctx, request{Op: opHello}); err != nil {
		return nil, cmp.Or(r.Close(), err)
	}
	return r, nil
}

// isolated returns the namespaces of a supervisor. Its own session shields it from Ctrl-C, after which the
// harness still heals faults and reads logs.
func isolated() *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Setsid: true, Cloneflags: unix.CLONE_NEWPID | unix.CLONE_NEWNS | unix.CLONE_NEWNET}
	if !privileged() {
		a.Cloneflags |= unix.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	return a
}

// privileged reports whether this process needs no user namespace. Root in a container may.
func privileged() bool {
	const needed = 1<<unix.CAP_SYS_ADMIN | 1<<unix.CAP_NET_ADMIN
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return err == nil && os.Geteuid() == 0 && sets[0].Effective&needed == needed
}

// Close removes everything, and waits for that. It may be called again.
func (r *Runtime) Close() error { return r.close() }

// call sends one request, and transfers the files to the supervisor.
func (r *Runtime) call(ctx context.Context, q request, files ...*os.File) (a response, err error) {
	conn, far, err := socketPair(unix.SOCK_STREAM)
	if err != nil {
		closeAll(files)
		return a, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	err = sendFiles(r.control, append([]*os.File{far}, files...))
	if err == nil {
		err = json.NewEncoder(conn).Encode(q)
	}
	if err == nil {
		err = json.NewDecoder(conn).Decode(&a)
	}
	if err != nil {
		return a, cmp.Or(ctx.Err(), fmt.Errorf("the supervisor of the local processes has exited: %w", err))
	}
	return a, a.err()
}

func (r *Runtime) do(ctx context.Context, q request, files ...*os.File) error {
	_, err := r.call(ctx, q, files...)
	return err
}

// Bridge makes the one network. Connections to published ports come from the gateway.
func (r *Runtime) Bridge(ctx context.Context, gateway netip.Prefix) error {
	return r.do(ctx, request{Op: opBridge, Gateway: gateway})
}

// Volume creates a volume unless it exists, and returns its path. A shared volume is in memory, and
// propagates mounts.
func (r *Runtime) Volume(ctx context.Context, name string, shared bool) (string, error) {
	a, err := r.call(ctx, request{Op: opVolume, Name: name, Shared: shared})
	return a.Path, err
}

// RemoveVolume removes a volume that is not shared.
func (r *Runtime) RemoveVolume(ctx context.Context, name string) error {
	return r.do(ctx, request{Op: opRemoveVolume, Name: name})
}

// Events waits until there were more events than seen, and returns the new ones in order.
func (r *Runtime) Events(ctx context.Context, seen int) ([]backend.Event, error) {
	a, err := r.call(ctx, request{Op: opEvents, Seen: seen})
	return a.Events, err
}

// Create makes a container, and does not start it.
func (r *Runtime) Create(ctx context.Context, name string, s Spec) error {
	return r.do(ctx, request{Op: opCreate, Name: name, Spec: &s})
}

// Attach returns the standard input and output of a container's next process, and its
// standard error. That process has no log.
func (r *Runtime) Attach(ctx context.Context, name string) (stdio, stderr *net.UnixConn, err error) {
	stdio, farIO, err := socketPair(unix.SOCK_STREAM)
	if err != nil {
		return nil, nil, err
	}
	stderr, farErr, err := socketPair(unix.SOCK_STREAM)
	if err != nil {
		return nil, nil, errors.Join(err, stdio.Close(), farIO.Close())
	}
	if err := r.do(ctx, request{Op: opAttach, Name: name}, farIO, farErr); err != nil {
		return nil, nil, errors.Join(err, stdio.Close(), stderr.Close())
	}
	return stdio, stderr, nil
}

// Publish returns a port of 127.0.0.1 that leads to a TCP port at a container's address.
// It refuses connections while that one does.
func (r *Runtime) Publish(ctx context.Context, name string, port int) (int, error) {
	socket, public, err := reservePort()
	if err != nil {
		return 0, fmt.Errorf("publish port %d: %w", port, err)
	}
	return public, r.do(ctx, request{Op: opPublish, Name: name, Port: port}, socket)
}

// Run starts a container's process, unless it has one.
func (r *Runtime) Run(ctx context.Context, name string) error {
	return r.do(ctx, request{Op: opStart, Name: name})
}

// Signal sends a signal to a container's main process, and ends a pause.
func (r *Runtime) Signal(ctx context.Context, name string, s unix.Signal) error {
	return r.do(ctx, request{Op: opSignal, Name: name, Signal: s})
}

// Pause returns when all of a container's processes stand still.
func (r *Runtime) Pause(ctx context.Context, name string) error {
	return r.do(ctx, request{Op: opPause, Name: name})
}

// Resume ends a pause. It is an error if there is none.
func (r *Runtime) Resume(ctx context.Context, name string) error {
	return r.do(ctx, request{Op: opResume, Name: name})
}

// State returns a container's state.
func (r *Runtime) State(ctx context.Context, name string) (State, error) {
	a, err := r.call(ctx, request{Op: opState, Name: name})
	return a.State, err
}

// Wait returns when a container has no process.
func (r *Runtime) Wait(ctx context.Context, name string) (State, error) {
	a, err := r.call(ctx, request{Op: opWait, Name: name})
	return a.State, err
}

// Log returns what a container has written between the ends of two of its processes, as
// their events date them. A time before the first end is no bound. Each line is stamped with the
// Unix time at which the supervisor received it; see package logline.
func (r *Runtime) Log(ctx context.Context, name string, since, until time.Time) ([]byte, error) {
	a, err := r.call(ctx, request{Op: opLog, Name: name, Since: since, Until: until})
	return a.Log, err
}

// Remove kills a container, and removes all of it but its volumes.
func (r *Runtime) Remove(ctx context.Context, name string) error {
	return r.do(ctx, request{Op: opRemove, Name: name})
}
