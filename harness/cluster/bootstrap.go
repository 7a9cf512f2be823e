package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// checkBootstrapped returns an error while the first node of a role runs alone, and does not lead yet.
func (s *system) checkBootstrapped(ctx context.Context, t Target) error {
	nodes := t.Nodes.InRole(t.Nodes[t.Node].Role)
	runs := func(node int) bool {
		status, err := t.World.Status(ctx, node)
		return err == nil && status.Up
	}
	if t.Node != nodes[0] || slices.ContainsFunc(nodes[1:], runs) {
		return nil
	}

	if err := s.checkLeads(ctx, t); err != nil {
		return fmt.Errorf("the first node does not lead yet: %w", err)
	}
	return nil
}

// checkLeads asks a node whether it leads. If the system has no such request, the node must accept a write.
func (s *system) checkLeads(ctx context.Context, t Target) error {
	if s.leads() {
		leader, err := s.leader(ctx, t.World, t.Node)
		if ids, ok := errors.AsType[harness.LeaderIDs](err); ok && ids.Own == ids.Leader {
			return nil
		}
		if err == nil && leader != t.Node {
			return errors.New("it does not name itself")
		}
		return err
	}

	client, err := s.spec.Driver.Open(ctx, t.Nodes, t.Node)
	if err != nil {
		return err
	}
	defer client.Close()
	return client.Invoke(ctx, "bootstrap", &history.Op{F: history.Write, Arg: 1})
}

// awaitFormed waits until the nodes are one cluster, as far as the system can show that.
func (s *system) awaitFormed(ctx context.Context, t Target) error {
	for {
		err := errors.Join(s.checkListed(ctx, t), s.checkOneLeader(ctx, t))
		if err == nil || t.World.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

func (s *system) checkListed(ctx context.Context, t Target) error {
	if s.FixedMembers() {
		return nil
	}

	view, err := s.spec.Membership.List(ctx, t)
	if err == nil && !slices.Equal(view.Nodes, t.Nodes.Serving()) {
		return fmt.Errorf("membership.list shows the nodes %v of %v: check that step, and how nodes join",
			view.Nodes, t.Nodes.Serving())
	}
	return err
}

func (s *system) checkOneLeader(ctx context.Context, t Target) error {
	for _, r := range s.spec.Roles {
		follows := func(node int) bool { return !r.Bootstrap || !s.leads() || s.checkLeads(ctx, t.At(node)) != nil }
		if leaders := slices.DeleteFunc(t.Nodes.InRole(r.Name), follows); len(leaders) > 1 {
			return fmt.Errorf("each of the nodes %v leads a cluster of its own: "+
				"pass the arguments for joining as {{if joining}}…{{end}}", leaders)
		}
	}
	return nil
}

// adviseOnOrder adds to a driver's advice if the node may need peers that are waiting for it.
func (s *system) adviseOnOrder(ctx context.Context, t Target) {
	entry := replylog.From(ctx)
	if entry == nil || entry.Option == "" {
		return
	}

	waits := func(node int) bool {
		status, err := t.World.Status(ctx, node)
		return node > t.Node && (err != nil || !status.Up)
	}
	if !slices.ContainsFunc(t.Nodes.InRole(t.Nodes[t.Node].Role), waits) {
		return
	}

	const order = "The role is sequential, so its other nodes have not started yet, and a read that needs a quorum " +
		"cannot succeed.\n  If the nodes can start together, remove sequential."
	if entry.Rejected { // The request itself is the likelier cause.
		entry.Advice = append(entry.Advice, order)
	} else {
		entry.Advice = slices.Insert(entry.Advice, 0, order)
	}
}
