package linked

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// RealWorld runs the nodes of a node.System as real processes.
type RealWorld interface {
	// Start wraps node.ErrNoEngine or node.ErrNoNamespaces if this machine cannot run the world.
	Start(context.Context, RealConfig) (harness.World, error)
	// ProbeDisks returns an error unless this machine can give any system faulty disks.
	ProbeDisks(context.Context) error
}

// RealConfig describes a cluster of real processes; docker.Config documents the fields.
type RealConfig struct {
	Cluster
	Name        string
	FaultyDisks bool
	Logf        func(format string, args ...any)
}

// ContainerWorld is a [RealWorld] whose resources can outlive a killed run.
type ContainerWorld interface {
	RealWorld
	// Cleanup removes the resources of dead runs. If dry is set, it only lists them.
	Cleanup(ctx context.Context, dry bool) (Leftovers, error)
	// Examine describes existing containers for an [AdoptedSystem], given their port for clients.
	Examine(ctx context.Context, ids []string, port int) (*Adopted, error)
}

// Leftovers is the result of [ContainerWorld.Cleanup].
type Leftovers struct {
	Dead  []Leftover
	Alive int // the number of runs that are live, or ended less than Lease ago
	Lease time.Duration
}

// Leftover has the resources of one dead run; docker.Leftover documents the fields.
type Leftover struct {
	fmt.Stringer `json:"-"`
	Run          string `json:"run"`
	Containers   int    `json:"containers"`
	Networks     int    `json:"networks"`
	Volumes      int    `json:"volumes"`
}
