//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// cluster is what all parts of a world share: the configuration, the runtime and the nodes.
type cluster struct {
	cfg     Config
	name    string
	exec    *harness.RealExecutor
	runtime backend.Runtime
	daemon  backend.Daemon  // the same as runtime, or nil
	adopter backend.Adopter // likewise
	traits  backend.Traits
	run     string // label of everything that belongs to this run
	prefix  string // of the names of this world's own resources
	shared  string // the prefix for resources that a warm cluster would keep

	warm *warmCluster // nil if nothing outlives this world
	use  string       // the value of [agent.LabelUse], with a warm cluster

	// These are set before the first node starts.
	bridge backend.Network
	nodes  []*member
	jobs   []node.Job

	closing atomic.Bool
	closed  chan struct{} // when Close has begun
}

// Run returns the value of the label [agent.LabelRun] on all of this world's resources.
func (cl *cluster) Run() string { return cl.run }

// Name implements [harness.World].
func (cl *cluster) Name() string { return cl.name }

// System implements [harness.World].
func (cl *cluster) System() harness.System { return cl.cfg.declared() }

// Nodes implements [harness.World].
func (cl *cluster) Nodes() int { return cl.cfg.Nodes }

// Spares implements [harness.World].
func (cl *cluster) Spares() int { return cl.cfg.Spares }

// Addr returns the host:port at which clients in this process reach a node's first port. The
// address does not change when the node restarts, unless its container is adopted.
func (cl *cluster) Addr(node int) string { return cl.nodes[node].first() }

// PortAddr returns the client address of a port in [node.Container.Ports], or "" for any other port.
func (cl *cluster) PortAddr(node, port int) string { return cl.nodes[node].clientAddr(port) }

// NodeAddr returns the address at which other nodes reach a node on the cluster's network.
func (cl *cluster) NodeAddr(node int) netip.Addr { return cl.nodes[node].addr }

// adoptedAddrs returns the value of [agent.EnvNodes], which is "" unless the nodes are adopted.
func (cl *cluster) adoptedAddrs() (list string) {
	for _, n := range cl.nodes {
		if cl.adopter != nil {
			list += n.addr.String() + " "
		}
	}
	return list
}

// findPorts determines where clients reach a node, given the container that publishes its ports.
func (cl *cluster) findPorts(ctx context.Context, n *member, publisher string) error {
	ports := map[int]string{}
	if cl.bridge.Direct {
		for _, port := range n.run.Ports {
			ports[port] = net.JoinHostPort(n.addr.String(), strconv.Itoa(port))
		}
		n.ports.Store(&ports)
		return nil
	}
	state, err := cl.runtime.Inspect(ctx, publisher)
	if err != nil {
		return fmt.Errorf("published ports of node %d: %w", n.number, err)
	}
	for _, port := range n.run.Ports {
		ports[port] = state.Published[port]
		if ports[port] == "" {
			return fmt.Errorf("the engine did not publish port %d of node %d", port, n.number)
		}
	}
	n.ports.Store(&ports)
	return nil
}

// refusal returns an error if the nodes are adopted containers that rule out a capability.
func (cl *cluster) refusal(c harness.Capability) error {
	if cl.adopter == nil {
		return nil
	}
	return cl.adopter.Supports(c)
}

// exited reports whether a node is known to have no process.
func (cl *cluster) exited(ctx context.Context, n *member) bool {
	s, _, err := cl.inspect(ctx, n)
	return err == nil && !s.Up
}

func (cl *cluster) check(node int) error {
	if most := cl.cfg.Nodes + cl.cfg.Spares - 1; node < 0 || node > most {
		return fmt.Errorf("no node %d: the cluster has nodes 0 to %d", node, most)
	}
	return nil
}

func (cl *cluster) node(number int) (*member, error) {
	if err := cl.check(number); err != nil {
		return nil, err
	}
	if cl.closing.Load() {
		return nil, harness.ErrClosed
	}
	return cl.nodes[number], nil
}

// lock locks a node for a change. It fails if the world is closed, also during the wait.
func (cl *cluster) lock(number int) (n *member, unlock func(), err error) {
	if n, err = cl.node(number); err != nil {
		return nil, nil, err
	}
	n.mu.Lock()
	if cl.closing.Load() {
		n.mu.Unlock()
		return nil, nil, harness.ErrClosed
	}
	return n, n.mu.Unlock, nil
}

// nodeLabels returns the labels of a resource that serves one node.
func (cl *cluster) nodeLabels(role string, n *member) map[string]string {
	l := labels(cl.run, role)
	l[agent.LabelNode] = strconv.Itoa(n.number)
	if cl.warm != nil {
		l[agent.LabelUse] = cl.use
	}
	return l
}

func (cl *cluster) holderName(n *member) string {
	return fmt.Sprintf("%s-holder%d", cl.shared, n.number)
}

func (cl *cluster) withStartTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, cl.cfg.StartTimeout,
		fmt.Errorf("the cluster was not ready within %s (--start-timeout, or the key start-timeout)",
			textfmt.Span(cl.cfg.StartTimeout)))
}

// inspect returns a node's status without Work, and the PID of its main process on the runtime's host.
func (cl *cluster) inspect(ctx context.Context, n *member) (s harness.Status, pid int, err error) {
	before := n.container.Load()
	if before == nil {
		return s, 0, nil
	}
	c, err := cl.state(ctx, n)
	if errors.Is(err, backend.ErrNotFound) && n.container.Load() != before {
		return s, 0, nil // it is being wiped or replaced
	}
	if err != nil {
		return s, 0, fmt.Errorf("status of node %d: %w", n.number, err)
	}
	return harness.Status{
		Up: c.Running, Paused: c.Paused || c.Running && n.suspended.Load() == int64(c.PID),
		Incarnation: uint64(c.Started.UnixNano()),
	}, c.PID, nil
}

// state returns the state of a node's container, corrected for a possible echo. It does not wait for the
// echo to end: a real change shows in the node's CPU time.
func (cl *cluster) state(ctx context.Context, n *member) (backend.State, error) {
	asked := time.Now()
	c, err := cl.runtime.Inspect(ctx, n.id())
	if err != nil {
		return c, err
	}
	if c.Running && n.turns.echo(c.Paused, asked) {
		c.Paused = n.turns.last()
	}
	return c, nil
}

// mainProcess returns the number of a node's main process on the engine's machine.
func (cl *cluster) mainProcess(ctx context.Context, n *member) (int, error) {
	s, pid, err := cl.inspect(ctx, n)
	if err == nil && !s.Up {
		err = errors.New("it has no process")
	}
	return pid, err
}

func lastBytes(b []byte, n int) []byte {
	return b[max(0, len(b)-n):]
}

// all runs tasks concurrently, and joins their errors in order.
func all(tasks ...func() error) error {
	return errors.Join(parallel.All(len(tasks), func(i int) error { return tasks[i]() })...)
}

// detached returns a context with a timeout of its own, which the end of ctx does not cancel.
func detached(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), timeout)
}
