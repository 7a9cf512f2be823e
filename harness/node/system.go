package node

import (
	"context"
	"net/netip"

	"github.com/assay-chaos/assay/harness"
)

// A System is a system under test whose nodes run in containers.
type System interface {
	harness.System
	// Image returns the nodes' image for the engine's architecture, a GOARCH value such as amd64.
	Image(ctx context.Context, arch string) (Image, error)
	// Container describes how to run one node. Peers lists the initial nodes by number, followed by
	// this node if it is a spare.
	Container(node int, peers []Peer) Container
	// Ready returns nil when the node serves at addr, its first port as seen from this process. It is
	// polled after every start, and a restarted node counts as faulty until it passes.
	Ready(ctx context.Context, addr string) error
}

// An ImageSet is a [System] whose nodes use several images, for roles or for an upgrade.
type ImageSet interface {
	System
	// NamedImage is like Image, for a name in [Container.Image] or [Variant.Image].
	NamedImage(ctx context.Context, arch, name string) (Image, error)
}

// A HealthChecker is a [System] with a check that a node can pass before the cluster has formed.
type HealthChecker interface {
	NodeHealthy(ctx context.Context, w harness.World, node int) error
}

// A JobSystem is a [System] with jobs. In [Container.After], their numbers follow those of the initial
// nodes, and a job is ready when it has exited with status 0. The program world runs no jobs.
type JobSystem interface {
	Jobs(peers []Peer) ([]Job, error)
}

// A Job is a container that runs to completion while the cluster starts, for example to form it. It
// is not a node: it has no disk, and no fault targets it. It uses the network address of node 0.
type Job struct {
	Name      string
	Container Container
	// Retry repeats a job that fails, until the start timeout.
	Retry bool
}

// Peer is a node as the other nodes see it.
type Peer struct {
	Node int
	Addr netip.Addr
	// Spare is true for a node that starts later, with an empty disk, to join the cluster (see
	// [harness.Reconfigurable]).
	Spare bool
}
