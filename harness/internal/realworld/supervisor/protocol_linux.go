package supervisor

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

// Spec is a container to make.
type Spec struct {
	// Process is what it runs. The supervisor sets Root and Tasks. The source of a bind is a path, or the
	// name of a volume, which gets what the container has at the target if it is empty.
	enter.Process
	Labels map[string]string
	Image  string // a directory, see [Unpack]
	Files  []byte // a tar archive of what it has beside the image

	Network, PID backend.Namespace
	Addr         netip.Addr // of a new network namespace on the bridge, if valid

	Groups bool    // it has control groups of its own, where they can be made
	CPUs   float64 // its quota; 0 is none
	Memory int64   // its limit in bytes; 0 is none

	AutoRemove bool // when its process ends
}

// State describes a container's main process.
type State struct {
	PID       int // as the supervisor numbers it; 0 if there is none
	Paused    bool
	Started   time.Time
	ExitCode  int // 128 plus the signal, if one has ended it
	OOMKilled bool
}

type op int

const (
	opHello op = iota
	opBridge
	opVolume
	opRemoveVolume
	opEvents
	opCreate
	opAttach
	opPublish
	opStart
	opSignal
	opPause
	opResume
	opState
	opWait
	opLog
	opRemove
	opExec
	opFindData
)

// A call has a connection of its own, for one request and one response in JSON. The supervisor
// gets it as the first file of a message on the control socket.
type request struct {
	Op           op
	Name         string
	Spec         *Spec
	Search       *stray.Search
	Args         []string
	Gateway      netip.Prefix
	Shared       bool
	Port, Seen   int
	Signal       unix.Signal
	Since, Until time.Time
}

type response struct {
	Error  string
	Path   string
	State  State
	Events []backend.Event
	Log    []byte
	Files  []string
}

func (r response) err() error {
	if r.Error == "" {
		return nil
	}
	for _, known := range []error{backend.ErrNotFound, backend.ErrNotRunning} {
		if r.Error == known.Error() {
			return known
		}
	}
	return errors.New(r.Error)
}

// socketPair returns a connection, and its other end for another process.
func socketPair(kind int) (*net.UnixConn, *os.File, error) {
	fds, err := unix.Socketpair(unix.AF_UNIX, kind|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	near, err := unixConn(os.NewFile(uintptr(fds[0]), "socket"))
	if err != nil {
		return nil, nil, errors.Join(err, unix.Close(fds[1]))
	}
	return near, os.NewFile(uintptr(fds[1]), "socket"), nil
}

// unixConn takes a Unix socket over from its file.
func unixConn(f *os.File) (*net.UnixConn, error) {
	defer f.Close()
	c, err := net.FileConn(f)
	if err != nil {
		return nil, err
	}
	return c.(*net.UnixConn), nil
}

// sendFiles hands files over to the other end, and closes them here.
func sendFiles(c *net.UnixConn, files []*os.File) error {
	defer closeAll(files)
	var fds []int
	for _, f := range files {
		fds = append(fds, int(f.Fd()))
	}
	_, _, err := c.WriteMsgUnix([]byte{0}, unix.UnixRights(fds...), nil)
	return err
}

// receiveFiles returns the files of one message: at least one.
func receiveFiles(c *net.UnixConn) (files []*os.File, err error) {
	const most = 4
	control := make([]byte, unix.CmsgSpace(4*most))
	_, n, _, _, err := c.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return nil, err
	}
	messages, err := unix.ParseSocketControlMessage(control[:n])
	if err != nil || len(messages) == 0 {
		return nil, errors.Join(io.ErrUnexpectedEOF, err)
	}
	fds, err := unix.ParseUnixRights(&messages[0])
	for _, fd := range fds {
		files = append(files, os.NewFile(uintptr(fd), "socket"))
	}
	return files, err
}

func closeAll(files []*os.File) {
	for _, f := range files {
		f.Close()
	}
}
