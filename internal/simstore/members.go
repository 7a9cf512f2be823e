package simstore

import (
	"context"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

var _ harness.Reconfigurable = (*System)(nil)

// Reconfigure changes the members of a cluster whose profile has Gossip.
func (s *System) Reconfigure(ctx context.Context, world harness.World, via int, c harness.Change) error {
	w, ok := world.(*sim.World)
	if !ok {
		return unknownWorld(world)
	}

	change := &replica.Change{Lost: c.Lost}
	for _, n := range c.Add {
		if err := w.Start(ctx, n); err != nil {
			return err
		}
		change.Add = append(change.Add, replica.Member{ID: replica.NodeID(n)})
	}
	for _, n := range c.Remove {
		change.Remove = append(change.Remove, replica.NodeID(n))
	}

	reply, err := call[replica.Reply](ctx, w, via, replica.Request{Op: replica.Reconfigure, Change: change})
	if reply.Err != nil {
		return reply.Err
	}
	return err
}

// Members returns the members in a node's view.
func (s *System) Members(_ context.Context, world harness.World, id int) (harness.Membership, error) {
	w, ok := world.(*sim.World)
	if !ok {
		return harness.Membership{}, unknownWorld(world)
	}
	n, ok := w.Node(id).(*node)
	if !ok {
		return harness.Membership{}, fmt.Errorf("node %d: %w", id, errDown)
	}

	v := n.core.View()
	m := harness.Membership{Changing: v.Before != nil}
	for _, member := range v.Members {
		m.Nodes = append(m.Nodes, int(member.ID))
	}
	return m, nil
}
