//go:build !wasip1

package docker

import (
	"context"
	"io"
	"net/netip"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/api/types/volume"

	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
)

// A containerRuntime is all that a [World] needs of whatever runs its nodes and agents. The
// exported methods are those of the engine's API, with its meanings and its classes of errors.
type containerRuntime interface {
	ensureImage(ctx context.Context, name string, img Image, logf func(string, ...any)) (string, error)
	createNetwork(ctx context.Context, name string, labels map[string]string, gateway int) (netip.Prefix, error)
	publishedRoute() route
	VolumeCreate(ctx context.Context, o volume.CreateOptions) (volume.Volume, error)
	VolumeRemove(ctx context.Context, name string, force bool) error

	create(ctx context.Context, s spec) (created, error)
	// attach returns a container's input, and a function that copies its outputs until they
	// end. It must come before the container's start, so that nothing is missed.
	attach(ctx context.Context, id string) (input, func(stdout, stderr io.Writer) error, error)
	// exec runs a command in a running container, and returns its exit status.
	exec(ctx context.Context, id string, argv []string, stdout, stderr io.Writer) (int, error)
	ContainerKill(ctx context.Context, id, signal string) error
	ContainerWait(ctx context.Context, id string, until container.WaitCondition) (<-chan container.WaitResponse, <-chan error)
	ContainerPause(ctx context.Context, id string) error
	ContainerUnpause(ctx context.Context, id string) error
	ContainerRemove(ctx context.Context, id string, o container.RemoveOptions) error

	ContainerInspect(ctx context.Context, id string) (container.InspectResponse, error)
	// readLog returns what a container has written to both outputs. Each line is stamped with the
	// runtime's Unix time; see package logline.
	readLog(ctx context.Context, id string, part logPart) ([]byte, error)
	// findData searches a container's writable layer and its writable mounts.
	findData(ctx context.Context, id string, s stray.Search) ([]string, error)
	// clockLead returns how far the runtime's clock is ahead of this machine's, or 0 if unknown.
	clockLead(ctx context.Context) time.Duration
	Events(ctx context.Context, o events.ListOptions) (<-chan events.Message, <-chan error)

	// sweep removes all that belongs to a run, but for the container keep.
	sweep(ctx context.Context, run, keep string) error
	Close() error
}

// logPart selects from a log. The zero value is all of it.
type logPart struct {
	since, until int64 // when two of the container's processes have ended, in Unix nanoseconds
	lines        int   // the last ones
}

// created is a container that can be started, and started again when it has ended.
type created interface {
	GetContainerID() string
	Start(ctx context.Context) error
}

// input is the standard input of a container. Close ends its outputs too.
type input interface {
	io.WriteCloser
	CloseWrite() error
}

// backend is a runtime, with what is done in the same way on all of them.
type backend struct {
	containerRuntime
	world  string // its name
	arch   string // as Go names it
	rtoMax bool   // the kernel is known to have net.ipv4.tcp_rto_max_ms
}

// daemon returns the runtime if it is an engine. Only that outlives this process, and so needs
// a reaper and has leftovers.
func (e backend) daemon() (*engine, bool) {
	d, ok := e.containerRuntime.(*engine)
	return d, ok
}

// openBackend connects to the engine, or starts what stands in for it.
func openBackend(ctx context.Context, local bool) (backend, error) {
	if local {
		return startLocal(ctx)
	}
	e, err := connect(ctx)
	if err != nil {
		return backend{}, err
	}
	return backend{containerRuntime: e, world: "docker", arch: e.arch}, nil
}

// agentPath is where the agents' image has their program.
const agentPath = "/assay-agent"

// ensureAgentImage finds or makes the agents' image.
func (e backend) ensureAgentImage(ctx context.Context, logf func(string, ...any)) (string, error) {
	program, err := agentBinary(ctx, e.arch)
	if err != nil {
		return "", err
	}
	return e.ensureImage(ctx, "agent", Image{Files: []File{{Path: agentPath, Data: program}}, Entrypoint: []string{agentPath}}, logf)
}
