//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// linkAgents has one agent per node, which impairs the links to that node. They run in the holders'
// namespaces, so impairments survive restarts.
type linkAgents struct {
	start  sync.Once
	byNode []*channel
	err    error // why links cannot be impaired
}

// close waits for a pending start, and stops the agents.
func (l *linkAgents) close() {
	l.start.Do(func() { l.err = harness.ErrClosed })
	for _, c := range l.byNode {
		if c != nil {
			c.close()
		}
	}
}

// startLinks starts the agents on its first call. Each sets up its queue and rules before its greeting, so
// missing kernel features are detected here.
func (nw *network) startLinks() error {
	l := &nw.links
	l.start.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), nw.cfg.StartTimeout)
		defer cancel()
		l.byNode = make([]*channel, len(nw.nodes))
		errs := make([]error, len(nw.nodes))
		var wg sync.WaitGroup
		for i, n := range nw.nodes {
			wg.Go(func() { l.byNode[i], errs[i] = nw.startLink(ctx, n) })
		}
		wg.Wait()
		if err := cmp.Or(errs...); err != nil { // one is enough: they share a kernel
			l.err = fmt.Errorf("link faults are not supported here: %w", err)
		}
	})
	return l.err
}

func (nw *network) startLink(ctx context.Context, n *member) (*channel, error) {
	l := nw.nodeLabels(agent.RoleLink, n)
	c, _, err := nw.agents.startAgent(ctx, backend.Spec{
		Name: fmt.Sprintf("%s-link%d", nw.prefix, n.number), Image: nw.agents.image, Labels: l,
		Env:     map[string]string{agent.EnvNetwork: nw.bridge.Subnet.String()},
		Network: backend.Namespace(nw.holderName(n)), Caps: []string{"NET_ADMIN", "NET_RAW"},
	}, agent.RoleLink, nil)
	if err != nil {
		return nil, err
	}
	go nw.agents.mind(c, agent.RoleLink, l[agent.LabelNode])
	return c, nil
}

// receiver returns the agent at the end of a link.
func (nw *network) receiver(l harness.Link) (*channel, error) {
	if err := cmp.Or(refuse.Link(l, len(nw.nodes)), nw.check(l.To)); err != nil {
		return nil, err
	}
	if nw.closing.Load() {
		return nil, harness.ErrClosed
	}
	if err := nw.startLinks(); err != nil {
		return nil, err
	}
	return nw.links.byNode[l.To], nil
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
	args := agent.ImpairArgs{From: nw.endAddr(l.From), Impairment: i, Now: nw.exec.Now(), Lease: lease}
	return c.call(ctx, agent.OpImpair, args, nil)
}

// Carried implements [harness.World]. Packets are counted at the receiver, so those that met
// a cut are left out. Transit is how long they were held there, and Resets and Rejected are those that the
// receiver's kernel has acted on.
func (nw *network) Carried(ctx context.Context, l harness.Link) (carried harness.Carried, err error) {
	c, err := nw.receiver(l)
	if err == nil {
		err = c.call(ctx, agent.OpCarried, nw.endAddr(l.From), &carried)
	}
	return carried, err
}
