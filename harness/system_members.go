package harness

import (
	"context"
	"fmt"
)

// Reconfigurable is a System whose nodes can join and leave while it serves requests. Membership
// faults require it. See also [World.Spares] and [World.Wipe].
type Reconfigurable interface {
	System
	// Reconfigure requests a membership change at the node via. It returns nil once the change is
	// committed, even if it is not complete. Added nodes are spares, which Reconfigure must start
	// with [World.Start]. After an error it is called again, possibly with a different via, so it
	// must be idempotent. A removed node may exit, and so may an added one that Reconfigure starts
	// again or never manages to add; unless it panics, that does not count as a crash.
	Reconfigure(ctx context.Context, w World, via int, c Change) error
	// Members returns one node's view of the membership. It must not contact other nodes.
	Members(ctx context.Context, w World, node int) (Membership, error)
}

// Change is one atomic membership change.
type Change struct {
	Add, Remove []int
	// Lost reports that the removed nodes and their disks are gone, so the system should not wait
	// for their data.
	Lost bool
}

// Membership lists the members of a cluster.
type Membership struct {
	// Nodes are the members in ascending order; during a change, the new members. It is nil if the
	// node knows of none.
	Nodes []int
	// Changing reports that a change is in progress, so new members may not have their data yet.
	Changing bool
}

// CheckReconfigurable returns the result of World.Supports for [CanReconfigure].
func CheckReconfigurable(s System) error {
	described, optional := s.(interface{ FixedMembers() bool })
	if _, ok := s.(Reconfigurable); !ok || (optional && described.FixedMembers()) {
		return fmt.Errorf("the membership of %q cannot be changed: omit the join, leave and replace faults, "+
			"or add the key membership to the subject file; in Go, implement harness.Reconfigurable", s.Name())
	}
	return nil
}
