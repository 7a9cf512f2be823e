package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
)

// Membership says how nodes join and leave a running cluster, for the faults join, leave and replace.
//
// The target of a step is the node that joins or leaves. Among its nodes, a current member has the alias [MemberAlias].
// Steps are repeated with each member in turn, until List shows their effect.
type Membership struct {
	// List returns the target's view of the members.
	List func(ctx context.Context, t Target) (harness.Membership, error)
	// Join must start its target. Leave may have a target that is lost for good.
	Join, Leave Step
	// Replace, if not nil, takes the place of both for a lost node, which has the alias [LostAlias].
	Replace Step
}

// The aliases in the steps of a [Membership].
const (
	MemberAlias = "member"
	LostAlias   = "lost"
)

func (s *system) validateMembership() error {
	m := s.spec.Membership
	if m == nil {
		return nil
	}
	if m.List == nil || m.Join == nil || m.Leave == nil {
		return errors.New("membership needs steps that list the members, and that let a node join and leave")
	}
	if len(s.spec.Roles) > 1 {
		return errors.New("membership needs a system with one role: use actions instead")
	}
	return nil
}

// withSpares extends a layout to a size, with nodes that may join later.
func (s *Spec) withSpares(nodes driver.Cluster, size int) driver.Cluster {
	r := &s.Roles[0]
	for i := len(nodes); i < size; i++ {
		nodes = append(nodes, driver.Node{
			Name: r.Name + strconv.Itoa(i), Role: r.Name, Serves: true, Spare: true, IP: standIn(i),
			Aliases: numbered(r.Container.Aliases, i),
		})
	}
	return nodes
}

// FixedMembers is for [harness.CheckReconfigurable].
func (s *system) FixedMembers() bool { return s.spec.Membership == nil }

// Members implements [harness.Reconfigurable].
func (s *system) Members(ctx context.Context, w harness.World, node int) (harness.Membership, error) {
	t, err := s.target(w, node)
	if err := errors.Join(err, harness.CheckReconfigurable(s)); err != nil {
		return harness.Membership{}, err
	}
	return s.spec.Membership.List(ctx, t)
}

// Reconfigure implements [harness.Reconfigurable]. A call takes at most one step, and only a later one reports success.
func (s *system) Reconfigure(ctx context.Context, w harness.World, via int, c harness.Change) error {
	view, err := s.Members(ctx, w, via)
	if err != nil {
		return err
	}

	for _, added := range c.Add {
		if slices.Contains(view.Nodes, added) {
			err = errors.Join(err, s.checkJoined(ctx, w, added))
		}
	}
	step, node := s.spec.Membership.next(view, c)
	if err != nil || step == nil {
		return err
	}
	if view.Changing {
		return errors.New("a change is under way")
	}

	t, _ := s.target(w, via) // Members has checked it.
	t.Nodes[via].Aliases = append(t.Nodes[via].Aliases, MemberAlias)
	if c.Lost {
		t.Nodes[c.Remove[0]].Aliases = []string{LostAlias}
	}
	if _, err := step(ctx, t.At(node)); err != nil {
		return err
	}
	return fmt.Errorf("the steps for %s have succeeded, but the members were still %v", t.Nodes[node].Name, view.Nodes)
}

// checkJoined returns an error unless a new member runs and lists itself. Until then it may depend on the node that it
// replaces, or exit because its request to join has failed.
func (s *system) checkJoined(ctx context.Context, w harness.World, node int) error {
	if err := w.Start(ctx, node); err != nil {
		return err
	}

	own, err := s.Members(ctx, w, node)
	if err == nil && !slices.Contains(own.Nodes, node) {
		return fmt.Errorf("n%d does not list itself as a member yet", node)
	}
	return err
}

// next returns the step that a change needs next, and its target. It returns nil if a view shows the whole change.
func (m *Membership) next(view harness.Membership, c harness.Change) (Step, int) {
	listed := func(node int) bool { return slices.Contains(view.Nodes, node) }
	missing := slices.DeleteFunc(slices.Clone(c.Add), listed)
	remaining := slices.IndexFunc(c.Remove, listed)

	switch {
	case len(missing) == 0 && remaining < 0:
		return nil, 0
	case c.Lost && m.Replace != nil && len(c.Add) > 0:
		return m.Replace, c.Add[0]
	case remaining >= 0 && (c.Lost || len(missing) == 0): // A lost node would count against the larger quorum.
		return m.Leave, c.Remove[remaining]
	}
	return m.Join, missing[0]
}
