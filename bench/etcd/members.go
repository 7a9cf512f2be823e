package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/assay-chaos/assay/harness"
)

// joining is the variant of a spare's first start. Its value is the list of members.
const joining = "joining"

type member struct {
	node    int
	id      uint64
	learner bool
}

func peerURLOf(w harness.World, node int) string {
	return peerURL(w.(interface{ NodeAddr(int) netip.Addr }).NodeAddr(node))
}

// members returns the members in the order of their nodes. They are identified by their URLs,
// because a member has no name until it has started.
func (c client) members(ctx context.Context, w harness.World, opts ...clientv3.OpOption) (all []member, err error) {
	list, err := c.MemberList(ctx, opts...)
	if err != nil {
		return nil, err
	}
	for node := range w.Nodes() + w.Spares() {
		for _, m := range list.Members {
			if slices.Contains(m.PeerURLs, peerURLOf(w, node)) {
				all = append(all, member{node, m.ID, m.IsLearner})
			}
		}
	}
	return all, nil
}

// localMembers returns the members according to one node.
func localMembers(ctx context.Context, w harness.World, node int) ([]member, error) {
	return ask(w, node, func(c client) ([]member, error) { return c.members(ctx, w, clientv3.WithSerializable()) })
}

// Members implements harness.Reconfigurable.
func (System) Members(ctx context.Context, w harness.World, node int) (v harness.Membership, err error) {
	members, err := localMembers(ctx, w, node)
	for _, m := range members {
		v.Nodes, v.Changing = append(v.Nodes, m.node), v.Changing || m.learner
	}
	return v, pauseAfter(ctx, w, err)
}

// Reconfigure changes one member at a time, in the order that etcd recommends. A lost member is
// removed first. A new one joins as a learner, and is promoted when it has caught up. A live member is
// removed last. Each call continues from the current membership.
func (System) Reconfigure(ctx context.Context, w harness.World, via int, change harness.Change) error {
	_, err := ask(w, via, func(c client) (any, error) {
		if change.Lost {
			if err := c.remove(ctx, w, change.Remove); err != nil {
				return nil, err
			}
		}
		for _, node := range change.Add {
			if err := c.add(ctx, w, node); err != nil {
				return nil, err
			}
		}
		return nil, c.remove(ctx, w, change.Remove)
	})
	return pauseAfter(ctx, w, err)
}

func (c client) remove(ctx context.Context, w harness.World, nodes []int) error {
	members, err := c.members(ctx, w)
	for _, m := range members {
		if err == nil && slices.Contains(nodes, m.node) {
			_, err = c.MemberRemove(ctx, m.id)
		}
	}
	return err
}

func (c client) add(ctx context.Context, w harness.World, node int) error {
	members, err := c.members(ctx, w)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(members, func(m member) bool { return m.node == node })
	if i < 0 {
		if _, err := c.MemberAddAsLearner(ctx, []string{peerURLOf(w, node)}); err != nil {
			return err
		}
		return c.add(ctx, w, node)
	}
	if !members[i].learner {
		return nil
	}
	if err := startLearner(ctx, w, node, members); err != nil {
		return err
	}
	_, err = c.MemberPromote(ctx, members[i].id)
	return err
}

// startLearner starts a node unless it is running, and returns nil once it serves. The node exits if
// it reaches no member, or one that does not know of it yet. The next call then starts it again.
func startLearner(ctx context.Context, w harness.World, node int, members []member) error {
	status, err := w.Status(ctx, node)
	if err != nil {
		return err
	}
	if status.Up {
		_, err := System{}.Inspect(ctx, w, node, []string{"ready"})
		return err
	}
	var cluster []string
	for _, m := range members {
		cluster = append(cluster, name(m.node)+"="+peerURLOf(w, m.node))
	}
	// A container may need longer to start than one call of Reconfigure is given.
	if err := w.(harness.VariantStarter).StartVariant(context.WithoutCancel(ctx), node, joining+"="+strings.Join(cluster, ",")); err != nil {
		return fmt.Errorf("starting n%d: %w", node, err)
	}
	return errors.New("the new member is starting")
}
