package backend

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
	"github.com/assay-chaos/assay/harness/node"
)

// Errors of the methods that take a container's ID.
var (
	ErrNotFound   = errors.New("no such container")
	ErrNotRunning = errors.New("the container is not running")
)

// Logf receives notices for the user.
type Logf = func(format string, args ...any)

// Open connects to a runtime, or starts one.
type Open func(context.Context) (Runtime, error)

// A Runtime runs the containers of one run. It is safe for concurrent use, and accepts a container's
// name in place of its ID.
type Runtime interface {
	Traits() Traits

	// EnsureImage makes an image available, and returns its reference for [Spec.Image].
	EnsureImage(ctx context.Context, name string, img node.Image, logf Logf) (ref string, err error)
	CreateNetwork(ctx context.Context, name string, labels map[string]string) (Network, error)
	// CreateVolume creates a volume unless it exists.
	CreateVolume(ctx context.Context, name string, labels map[string]string) error
	// CreateSharedVolume creates a volume in memory that propagates the mounts inside it. It returns
	// the volume's path on the runtime's host.
	CreateSharedVolume(ctx context.Context, name string, labels map[string]string) (dir string, err error)
	RemoveVolume(ctx context.Context, name string) error

	// Create creates a container without starting it.
	Create(ctx context.Context, s Spec) (*Container, error)
	// Attach connects to the standard streams of a container that has not started yet.
	Attach(ctx context.Context, id string) (Input, Output, error)
	// Exec runs a command in a running container, and returns its exit status.
	Exec(ctx context.Context, id string, argv []string, stdout, stderr io.Writer) (status int, err error)
	// Signal signals the main process, and resumes the container if it is paused.
	Signal(ctx context.Context, id string, s linuxsig.Signal) error
	// Wait waits until a container is not running, and returns its exit status.
	Wait(ctx context.Context, id string) (status int, err error)
	Pause(ctx context.Context, id string) error
	Resume(ctx context.Context, id string) error
	// Remove kills and removes a container. Named volumes remain.
	Remove(ctx context.Context, id string) error

	Inspect(ctx context.Context, id string) (State, error)
	// ReadLog returns what a container has written to both outputs. Each line is stamped with the
	// runtime's Unix time; see package logline.
	ReadLog(ctx context.Context, id string, part LogPart) ([]byte, error)
	// FindData searches a container's writable layer and its writable mounts.
	FindData(ctx context.Context, id string, s stray.Search) ([]string, error)
	// ClockLead returns how far the runtime's clock is ahead of this machine's, or 0 if unknown.
	ClockLead(ctx context.Context) time.Duration
	// Watch reports past and future events in order, which may include those of other runs. It returns
	// an error when ctx is done or the runtime is lost.
	Watch(ctx context.Context, report func(Event)) error

	// Sweep removes everything that belongs to a run, except for the container with the ID keep.
	Sweep(ctx context.Context, run, keep string) error
	Close() error
}

// A Daemon is a runtime that outlives this process. Its runs therefore need a reaper.
type Daemon interface {
	Runtime

	// Guard calls startReaper with the path of the daemon's socket on its host. If that fails, Guard
	// returns an error with a remedy, or logs it if the user permits an unguarded run.
	Guard(ctx context.Context, startReaper func(socket string) error, logf Logf) error
	// WatchRemoval returns a function that waits until a container no longer exists.
	WatchRemoval(ctx context.Context, id string) (wait func() error)
	// RemoveLeftovers removes the resources of dead runs, and logs the outcome.
	RemoveLeftovers(ctx context.Context, logf Logf)
	// RemoveLabelled removes the containers that have all of these labels, which include that of a run.
	RemoveLabelled(ctx context.Context, labels map[string]string) error
	// SweepUse removes the containers and volumes that one run has added to a warm cluster.
	SweepUse(ctx context.Context, use string) error
	// ImageVolumes returns the paths at which an image declares volumes, sorted.
	ImageVolumes(ctx context.Context, ref string) ([]string, error)
	// CPUTime returns the CPU time that a container has used since it started.
	CPUTime(ctx context.Context, id string) (time.Duration, error)
}

// Traits are the constant properties of a runtime.
type Traits struct {
	Arch   string // a GOARCH value
	RTOMax bool   // the kernel is known to have net.ipv4.tcp_rto_max_ms
	// StrictOwners means that a container must exist for as long as any that joins its namespaces, as in Podman.
	StrictOwners bool
	// ForwardsInside means that connections to a published port begin in the container's own network
	// namespace, as in rootless Podman.
	ForwardsInside bool
}

// A Container is the result of [Runtime.Create].
type Container struct {
	ID string
	// Start starts or restarts the main process. It does nothing if that is running.
	Start func(context.Context) error
}

// Input is the standard input of a container. Close also ends its [Output].
type Input interface {
	io.WriteCloser
	CloseWrite() error
}

// Output copies the outputs of a container until they end.
type Output func(stdout, stderr io.Writer) error

// LogPart selects a part of a log. The zero value selects all of it.
type LogPart struct {
	Since, Until int64 // the times of two [Exited] events
	Lines        int   // counted from the end
}
