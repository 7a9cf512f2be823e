// Package linked is the registry of the worlds that a program has linked.
//
// The program, docker and local worlds have large dependencies, so the code that runs tests does not
// import them. Each registers itself here when its package is initialized, and a system links the
// worlds whose packages it imports. The sim world is small, and is always linked.
package linked

import (
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
)

// The worlds. Each is nil unless its package is linked, and only that package's init sets it.
var (
	Program ProgramWorld
	Docker  ContainerWorld
	Local   RealWorld
)

// AgentMain runs this process as an agent of a real world and exits, if it was started as one.
var AgentMain = func() {}

// Cluster has the fields that the configurations of all these worlds share.
type Cluster struct {
	// System must implement the System interface of the world.
	System        harness.System
	Nodes, Spares int
	Seed          uint64
	StartTimeout  time.Duration
	Override      node.Override
}

// Containers describes a system's nodes without starting a world, so the peers have placeholder
// addresses. It returns nil if the nodes are not programs, or if the system cannot have that size.
func Containers(system harness.System, nodes int) []node.Container {
	s, ok := system.(interface {
		Container(int, []node.Peer) node.Container
	})
	if _, err := harness.RolesOf(system, nodes); !ok || err != nil {
		return nil
	}
	peers, addr := make([]node.Peer, nodes), netip.AddrFrom4([4]byte{127})
	for n := range peers {
		addr = addr.Next()
		peers[n] = node.Peer{Node: n, Addr: addr}
	}
	containers := make([]node.Container, nodes)
	for n := range containers {
		containers[n] = s.Container(n, peers)
	}
	return containers
}
