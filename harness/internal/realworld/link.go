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
func (w *World) startLinks() error {
	l := &w.links
	l.start.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), w.cfg.StartTimeout)
		defer cancel()
		l.byNode = make([]*channel, len(w.nodes))
		errs := make([]error, len(w.nodes))
		var wg sync.WaitGroup
		for i, n := range w.nodes {
			wg.Go(func() { l.byNode[i], errs[i] = w.startLink(ctx, n) })
		}
		wg.Wait()
		if err := cmp.Or(errs...); err != nil { // one is enough: they share a kernel
			l.err = fmt.Errorf("link faults are not supported here: %w", err)
		}
	})
	return l.err
}

func (w *World) startLink(ctx context.Context, n *member) (*channel, error) {
	l := w.nodeLabels(agent.RoleLink, n)
	c, _, err := w.startAgent(ctx, backend.Spec{
		Name: fmt.Sprintf("%s-link%d", w.prefix, n.number), Image: w.agentImage, Labels: l,
		Env:     map[string]string{agent.EnvNetwork: w.network.Subnet.String()},
		Network: backend.Namespace(w.holderName(n)), Caps: []string{"NET_ADMIN", "NET_RAW"},
	}, agent.RoleLink, nil)
	if err != nil {
		return nil, err
	}
	go w.mind(c, agent.RoleLink, l[agent.LabelNode])
	return c, nil
}

// receiver returns the agent at the end of a link.
func (w *World) receiver(l harness.Link) (*channel, error) {
	if err := cmp.Or(refuse.Link(l, len(w.nodes)), w.check(l.To)); err != nil {
		return nil, err
	}
	if w.closing.Load() {
		return nil, harness.ErrClosed
	}
	if err := w.startLinks(); err != nil {
		return nil, err
	}
	return w.links.byNode[l.To], nil
}

// SetLink implements [harness.World]. A message is an IPv4 packet.
func (w *World) SetLink(ctx context.Context, l harness.Link, i harness.Impairment, lease time.Duration) error {
	if err := refuse.Impairment(l, i, lease); err != nil {
		return err
	}
	c, err := w.receiver(l)
	if err != nil {
		return err
	}
	return c.call(ctx, agent.OpImpair, agent.ImpairArgs{From: w.endAddr(l.From), Impairment: i, Now: w.Now(), Lease: lease}, nil)
}

// Carried implements [harness.World]. Packets are counted at the receiver, so those that met
// a cut are left out. Transit is how long they were held there, and Resets and Rejected are those that the
// receiver's kernel has acted on.
func (w *World) Carried(ctx context.Context, l harness.Link) (carried harness.Carried, err error) {
	c, err := w.receiver(l)
	if err == nil {
		err = c.call(ctx, agent.OpCarried, w.endAddr(l.From), &carried)
	}
	return carried, err
}
