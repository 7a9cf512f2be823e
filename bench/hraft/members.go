package main

import (
	"context"
	"net/http"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

var _ harness.Reconfigurable = System{}

// Reconfigure implements harness.Reconfigurable. The library changes one member at a time. A lost
// member is removed first, so that no quorum depends on its replacement.
func (System) Reconfigure(ctx context.Context, w harness.World, via int, c harness.Change) error {
	if c.Lost {
		if err := remove(ctx, w, via, c.Remove); err != nil {
			return err
		}
		return add(ctx, w, via, c.Add)
	}
	if err := add(ctx, w, via, c.Add); err != nil {
		return err
	}
	return remove(ctx, w, via, c.Remove)
}

func add(ctx context.Context, w harness.World, via int, nodes []int) error {
	for _, node := range nodes {
		process, err := w.Status(ctx, node)
		if err == nil && !process.Up {
			err = w.Start(ctx, node)
		}
		if err != nil {
			return err
		}
		s, err := get[status](ctx, w, node, "/status")
		if err != nil {
			return err
		}
		if _, err := call(ctx, w, via, http.MethodPut, "/members/"+idOf(node), s.Address); err != nil {
			return err
		}
	}
	return nil
}

func remove(ctx context.Context, w harness.World, via int, nodes []int) error {
	for _, node := range nodes {
		if _, err := call(ctx, w, via, http.MethodDelete, "/members/"+idOf(node), ""); err != nil {
			return err
		}
	}
	return nil
}

// Members implements harness.Reconfigurable.
func (System) Members(ctx context.Context, w harness.World, node int) (harness.Membership, error) {
	s, err := get[status](ctx, w, node, "/status")
	if err != nil {
		return harness.Membership{}, err
	}
	m := harness.Membership{Changing: s.Changing}
	for _, id := range s.Members {
		member, err := nodeOf(id)
		if err != nil {
			return m, err
		}
		m.Nodes = append(m.Nodes, member)
	}
	slices.Sort(m.Nodes)
	return m, nil
}
