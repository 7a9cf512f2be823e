//go:build !wasip1

package realworld

import (
	"net/netip"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// A member is one node of the cluster. Its address lasts as long as the world, across restarts.
type member struct {
	number    int
	name      string
	addr      netip.Addr
	ports     atomic.Pointer[map[int]string] // container port to address for clients
	holder    *channel
	prober    netip.Addr // the holder's address, if it is not addr
	probePort int
	run       node.Container
	container atomic.Pointer[backend.Container] // nil: the node is a spare
	suspended atomic.Int64                      // the main process that has got SIGSTOP; 0: none
	turns     turns

	mu nodeLock // held over every change of the node, in any part

	started  bool     // since its disk was empty
	upgraded bool     // it has been started with [harness.Upgraded]
	variants []string // with which its container was created
}

// id returns the container's ID. Without a container, it returns a name that the runtime does not know.
func (n *member) id() string {
	if c := n.container.Load(); c != nil {
		return c.ID
	}
	return n.name
}

// clientAddr returns the host:port at which clients reach a port of the node, or "".
func (n *member) clientAddr(port int) string {
	if ports := n.ports.Load(); ports != nil {
		return (*ports)[port]
	}
	return ""
}

// first returns the client address of the node's first port.
func (n *member) first() string { return n.clientAddr(n.run.Ports[0]) }

// perNode is a part's state for each node, including the spares. The node's lock guards it.
type perNode[T any] []T

func (p perNode[T]) of(n *member) *T { return &p[n.number] }
