package adopt

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/domain/runkey"
)

// system connects a driver to adopted containers.
type system struct {
	name    string
	driver  driver.Driver
	info    driver.Info
	adopted *linked.Adopted
}

var _ interface {
	linked.AdoptedSystem
	harness.FailoverSystem
	harness.NodeReadier
	harness.Preparer
	harness.RoleSystem
} = (*system)(nil)

// dockerWorld is what the system needs of the only world in which it runs.
type dockerWorld interface {
	Run() string
	NodeAddr(node int) netip.Addr
}

// keyPrefix separates the keys of a run from those of other runs and of the user.
func keyPrefix(w harness.World) string { return runkey.Prefix(w.(dockerWorld).Run()) }

// cluster returns the nodes at their current addresses.
func (s *system) cluster(w harness.World) (nodes driver.Cluster) {
	for i, c := range s.adopted.Containers {
		nodes = append(nodes, driver.Node{
			Name: c.Name, Aliases: c.Aliases, IP: w.(dockerWorld).NodeAddr(i), Addr: harness.Addr(w, i), Serves: true,
		})
	}
	return nodes
}

func (s *system) Name() string { return fmt.Sprintf("%s (%s)", s.name, s.info.Name) }

func (s *system) Adopted() *linked.Adopted { return s.adopted }

func (s *system) ClientsFailOver() bool { return s.info.ClientsFailOver }

// Roles only rejects the other sizes of the cluster.
func (s *system) Roles(nodes int) ([]harness.Role, error) {
	if have := len(s.adopted.Containers); nodes != have {
		return nil, fmt.Errorf("it consists of %s", textfmt.Plural(have, "adopted container"))
	}
	return nil, nil
}

func (s *system) Image(context.Context, string) (node.Image, error) {
	return node.Image{}, errors.New("adopted containers run only in the docker world")
}

func (s *system) Container(number int, _ []node.Peer) node.Container {
	return node.Container{Ports: s.adopted.Containers[number].Ports}
}

func (s *system) Ready(ctx context.Context, addr string) error {
	return s.driver.Ready(ctx, driver.Cluster{{Addr: addr, Serves: true}}, 0)
}

func (s *system) NodeReady(ctx context.Context, w harness.World, node int) error {
	err := s.driver.Ready(ctx, s.cluster(w), node)
	if errors.Is(err, errors.ErrUnsupported) { // waiting cannot help, and Setup or Open reports the same error
		return nil
	}
	return err
}

func (s *system) Setup(ctx context.Context, w harness.World) error {
	return s.driver.Setup(ctx, s.cluster(w))
}

func (s *system) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c := &client{
		prefix: keyPrefix(w),
		addr:   func() string { return harness.Addr(w, node) },
		open:   func(ctx context.Context) (harness.Client, error) { return s.driver.Open(ctx, s.cluster(w), node) },
	}
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	return c.withClock(), nil
}

// SessionTokens implements [harness.SessionSystem].
func (s *system) SessionTokens() bool { return s.info.SessionTokens }

func (s *system) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	prefix, stored := keyPrefix(w), make([]string, len(keys))
	for i, key := range keys {
		stored[i] = prefix + key
	}
	return s.driver.Inspect(ctx, s.cluster(w), node, stored)
}

// ledSystem is a system whose driver can find the leader.
type ledSystem struct {
	*system
	leader driver.Leader
}

func (s ledSystem) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return s.leader.Leader(ctx, s.cluster(w), node)
}
