package supervisor

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

// supervisorName is the name under which a program is started as a supervisor.
const supervisorName = "assay-supervisor"

// MaybeMain is the supervisor and exits, if the program was started as one by [Start].
func MaybeMain() {
	if len(os.Args) != 2 || os.Args[0] != supervisorName || os.Getpid() != 1 {
		return
	}
	if err := supervise(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

type supervisor struct {
	dir    string // of the run
	bridge bridge
	events journal
	// busy is read-locked by calls that create resources, and locked permanently at shutdown.
	busy sync.RWMutex

	mu         sync.Mutex
	containers map[string]*container
}

// The parts of a run's directory.
const (
	volumesDir = "volumes"
	logsDir    = "logs"
	// memoryDir is a tmpfs for the containers' own layers. To unmount a layer on a disk would
	// sync all of that disk, and not every file system can hold one.
	memoryDir = "memory"
)

// supervise answers calls until the harness is gone.
func supervise(dir string) (err error) {
	control, err := unixConn(os.NewFile(3, "control"))
	if err != nil {
		return err
	}
	unix.Umask(0o022)
	lock, err := claimRun(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	s := &supervisor{dir: dir, containers: map[string]*container{}}
	s.events.grown.L = &s.events.mu
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.mount(); err != nil {
		return err
	}
	for {
		files, err := receiveFiles(control)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		go s.answer(files[0], files[1:])
	}
}

func (s *supervisor) mount() error {
	if err := os.Mkdir(filepath.Join(s.dir, logsDir), 0o755); err != nil {
		return err
	}
	return enter.MountAll(
		enter.Mount{Target: "/", Flags: unix.MS_REC | unix.MS_SLAVE}, // no mount reaches the machine
		enter.Proc("/"),
		enter.Mount{Type: "tmpfs", Target: filepath.Join(s.dir, memoryDir)})
}

// close removes what the kernel does not when this process ends.
func (s *supervisor) close() error {
	s.busy.Lock()
	s.mu.Lock()
	all := slices.Collect(maps.Values(s.containers))
	s.mu.Unlock()
	// Concurrently, because one container may be blocked on a file system that another serves.
	var killed sync.WaitGroup
	for _, c := range all {
		killed.Go(c.kill)
	}
	killed.Wait()
	_ = unix.Unmount(filepath.Join(s.dir, memoryDir), unix.MNT_DETACH) // it may never have been mounted
	return removeRun(s.dir)
}

func (s *supervisor) answer(conn *os.File, files []*os.File) {
	defer conn.Close()
	var q request
	if err := json.NewDecoder(conn).Decode(&q); err != nil {
		closeAll(files) // the caller has given up
		return
	}
	a, err := s.handle(q, files)
	if err != nil {
		closeAll(files)
		a.Error = err.Error()
	}
	_ = json.NewEncoder(conn).Encode(a) // as above
}

func (s *supervisor) handle(q request, files []*os.File) (a response, err error) {
	if q.Op == opVolume || q.Op == opCreate || q.Op == opStart {
		s.busy.RLock()
		defer s.busy.RUnlock()
	}
	switch q.Op {
	case opHello:
	case opBridge:
		err = s.bridge.create(q.Gateway)
	case opVolume:
		a.Path, err = s.createVolume(q.Name, q.Shared)
	case opRemoveVolume:
		err = os.RemoveAll(s.volume(q.Name))
	case opEvents:
		a.Events = s.events.after(q.Seen)
	case opCreate:
		err = s.create(q.Name, *q.Spec)
	default:
		c, err := s.container(q.Name)
		if err != nil {
			return a, err
		}
		return c.handle(q, files)
	}
	return a, err
}

func (s *supervisor) container(name string) (*container, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.containers[name]; c != nil {
		return c, nil
	}
	return nil, backend.ErrNotFound
}

// journal is all events so far.
type journal struct {
	mu     sync.Mutex
	grown  sync.Cond
	events []backend.Event
}

func (j *journal) add(e backend.Event) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.events = append(j.events, e)
	j.grown.Broadcast()
}

func (j *journal) after(seen int) []backend.Event {
	j.mu.Lock()
	defer j.mu.Unlock()
	for len(j.events) <= seen {
		j.grown.Wait()
	}
	return j.events[seen:]
}
