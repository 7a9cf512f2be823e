//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/internal/base/parallel"
)

// linkAgents has one agent per node, which impairs the links to that node. They run in the holders'
// namespaces, so impairments survive restarts. An adopted node gets a new agent after each restart.
type linkAgents struct {
	start  sync.Once
	wanted atomic.Bool // start has begun
	byNode []linkAgent
	err    error // why links cannot be impaired
}

// close waits for a pending start, and stops the agents.
func (l *linkAgents) close() {
	l.start.Do(func() { l.err = harness.ErrClosed })
	for i := range l.byNode {
		l.byNode[i].close()
	}
}

// startLinks starts the agents on its first call. Each sets up its queue and rules before its greeting, so
// missing kernel features are detected here.
func (nw *network) startLinks() error {
	if err := nw.refusal(harness.CanImpair); err != nil {
		return err
	}
	l := &nw.links
	l.start.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), nw.cfg.StartTimeout)
		defer cancel()
		l.wanted.Store(true)
		errs := parallel.All(len(nw.nodes), func(i int) error { return nw.attachLink(ctx, nw.nodes[i]) })
		if err := cmp.Or(errs...); err != nil { // one is enough: they share a kernel
			l.err = fmt.Errorf("link faults are not supported here: %w", err)
		}
	})
	return l.err
}

// reattachLink moves the agent of a restarted adopted node, if the run uses link agents.
func (nw *network) reattachLink(ctx context.Context, n *member) error {
	if !nw.links.wanted.Load() || nw.startLinks() != nil {
		return nil
	}
	return nw.attachLink(ctx, n)
}

// attachLink gives a node's current network namespace an agent.
func (nw *network) attachLink(ctx context.Context, n *member) error {
	s := backend.Spec{
		Name: fmt.Sprintf("%s-link%d", nw.shared, n.number), Image: nw.agents.image,
		Labels:  nw.nodeLabels(agent.RoleLink, n),
		Env:     map[string]string{agent.EnvNetwork: nw.bridge.Subnet.String()},
		Network: backend.Namespace(nw.holderName(n)), Caps: []string{"NET_ADMIN", "NET_RAW"},
	}
	if nw.adopter != nil {
		status, _, err := nw.inspect(ctx, n)
		if err != nil || !status.Up {
			return err
		}
		s.Name = fmt.Sprintf("%s-%x", s.Name, status.Incarnation)
		s.Network, s.AutoRemove = backend.Namespace(n.id()), true
		s.Env[agent.EnvAdopted], s.Env[agent.EnvNodes] = "true", nw.adoptedAddrs()
	}
	start := func() (*channel, error) { return nw.startLink(ctx, s) }
	err := nw.links.byNode[n.number].replace(ctx, s.Name, start, nw.exec.Now)
	if err != nil && nw.adopter != nil && nw.exited(ctx, n) {
		return nil // its next start attaches an agent
	}
	return err
}

func (nw *network) startLink(ctx context.Context, s backend.Spec) (*channel, error) {
	c, _, err := nw.agents.startAgent(ctx, s, agent.RoleLink, nil)
	if err != nil {
		return nil, err
	}
	go nw.agents.mind(c, agent.RoleLink, s.Labels[agent.LabelNode])
	return c, nil
}

// senderAddr is the address by which its agent knows a link.
func (nw *network) senderAddr(l harness.Link) netip.Addr {
	if l.To == harness.Clients {
		return agent.RepliesAddr(nw.bridge.Subnet)
	}
	return nw.endAddr(l.From)
}

// receiver returns the agent at the end of a link. The clients have none, so their replies belong to the sender's.
func (nw *network) receiver(l harness.Link) (*linkAgent, error) {
	node := l.To
	if node == harness.Clients {
		node = l.From
	}
	if err := cmp.Or(refuse.Link(l, len(nw.nodes)), nw.check(node), nw.checkClientLink(l)); err != nil {
		return nil, err
	}
	if nw.closing.Load() {
		return nil, harness.ErrClosed
	}
	if err := nw.startLinks(); err != nil {
		return nil, err
	}
	return &nw.links.byNode[node], nil
}

// lastingReceiver returns the agent at the end of a link, provided that it is never replaced.
func (nw *network) lastingReceiver(l harness.Link) (*channel, error) {
	if nw.adopter != nil {
		return nil, errors.New("adopted containers cannot have zones, because a restart would end the delays")
	}
	a, err := nw.receiver(l)
	if err != nil {
		return nil, err
	}
	return a.channel, nil
}

// SetLink implements [harness.World]. A message is an IPv4 packet.
func (nw *network) SetLink(ctx context.Context, l harness.Link, i harness.Impairment, lease time.Duration) error {
	if err := refuse.Impairment(l, i, lease); err != nil {
		return err
	}
	c, err := nw.receiver(l)
	if err != nil {
		return err
	}
	args := agent.ImpairArgs{From: nw.senderAddr(l), Impairment: i, Now: nw.exec.Now(), Lease: lease}
	return c.impair(ctx, args)
}

// Carried implements [harness.World]. Packets are counted at the receiver, so those that met
// a cut are left out. Transit is how long they were held there, and Resets and Rejected are those that the
// receiver's kernel has acted on.
func (nw *network) Carried(ctx context.Context, l harness.Link) (carried harness.Carried, err error) {
	c, err := nw.receiver(l)
	if err != nil {
		return carried, err
	}
	return c.carried(ctx, nw.senderAddr(l))
}
