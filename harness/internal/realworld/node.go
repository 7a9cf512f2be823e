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
	ports     map[int]string // container port to address for clients
	first     string         // address of the first port
	holder    *channel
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

// perNode is a part's state for each node, including the spares. The node's lock guards it.
type perNode[T any] []T

func (p perNode[T]) of(n *member) *T { return &p[n.number] }
