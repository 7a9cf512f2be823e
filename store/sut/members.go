package sut

import (
	"context"
	"net/netip"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/store/client"
	"github.com/assay-chaos/assay/store/httpapi"
)

var _ harness.Reconfigurable = (*System)(nil)

// Reconfigure changes the members of a cluster whose profile has Gossip.
func (s *System) Reconfigure(ctx context.Context, world harness.World, via int, c harness.Change) error {
	w, ok := world.(*docker.World)
	if !ok {
		return s.sim.Reconfigure(ctx, world, via, c)
	}

	change := httpapi.Change{Lost: c.Lost}
	for _, n := range c.Add {
		if err := w.Start(ctx, n); err != nil {
			return err
		}
		addr := netip.AddrPortFrom(w.NodeAddr(n), peerPort)
		change.Add = append(change.Add, httpapi.NewMember{ID: uint32(n), Addr: addr.String()})
	}
	for _, n := range c.Remove {
		change.Remove = append(change.Remove, uint32(n))
	}

	node := client.New(w.Addr(via))
	defer node.Close()
	return node.Change(ctx, change)
}

// Members returns the members in a node's view.
func (s *System) Members(ctx context.Context, world harness.World, node int) (harness.Membership, error) {
	w, ok := world.(*docker.World)
	if !ok {
		return s.sim.Members(ctx, world, node)
	}

	c := client.New(w.Addr(node))
	defer c.Close()
	view, err := c.Members(ctx)

	m := harness.Membership{Changing: view.Changing}
	for _, member := range view.Members {
		if member.State != httpapi.MemberLeaves {
			m.Nodes = append(m.Nodes, int(member.ID))
		}
	}
	return m, err
}
