//go:build !wasip1

package docker

import (
	"context"
	"io"
	"net/netip"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/api/types/volume"
)

// A containerRuntime is all that a [World] needs of whatever runs its nodes and agents. The
// exported methods are those of the engine's API, with its meanings and its classes of errors.
type containerRuntime interface {
	ensureImage(ctx context.Context, name string, img Image, logf func(string, ...any)) (string, error)
	createNetwork(ctx context.Context, name string, labels map[string]string) (netip.Prefix, error)
	publicHost() (name string, loopback bool)
	VolumeCreate(ctx context.Context, o volume.CreateOptions) (volume.Volume, error)
	VolumeRemove(ctx context.Context, name string, force bool) error

	create(ctx context.Context, s spec) (created, error)
	// attach returns a container's input, and a function that copies its outputs until they
	// end. It must come before the container's start, so that nothing is missed.
	attach(ctx context.Context, id string) (input, func(stdout, stderr io.Writer) error, error)
	ContainerKill(ctx context.Context, id, signal string) error
	ContainerWait(ctx context.Context, id string, until container.WaitCondition) (<-chan container.WaitResponse, <-chan error)
	ContainerPause(ctx context.Context, id string) error
	ContainerUnpause(ctx context.Context, id string) error
	ContainerUpdate(ctx context.Context, id string, c container.UpdateConfig) (container.UpdateResponse, error)
	ContainerRemove(ctx context.Context, id string, o container.RemoveOptions) error

	ContainerInspect(ctx context.Context, id string) (container.InspectResponse, error)
	ContainerStatsOneShot(ctx context.Context, id string) (container.StatsResponseReader, error)
	readLog(ctx context.Context, id string, o container.LogsOptions) ([]byte, error)
	Events(ctx context.Context, o events.ListOptions) (<-chan events.Message, <-chan error)

	// sweep removes all that belongs to a run, but for the container keep.
	sweep(ctx context.Context, run, keep string) error
	Close() error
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
	world string // its name
	arch  string // as Go names it
}

// daemon returns the runtime if it is an engine. Only that outlives this process, and so needs
// a reaper and has leftovers.
func (e backend) daemon() (*engine, bool) {
	d, ok := e.containerRuntime.(*engine)
	return d, ok
}
