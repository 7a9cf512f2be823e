package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/clientnet"
)

// role returns the role or the job with a name, or nil.
func (s *system) role(name string) *Role {
	for _, roles := range [][]Role{s.spec.Roles, s.spec.Jobs} {
		for i := range roles {
			if roles[i].Name == name {
				return &roles[i]
			}
		}
	}
	return nil
}

func (s *system) roleNames() (names []string) {
	for _, r := range slices.Concat(s.spec.Roles, s.spec.Jobs) {
		names = append(names, r.Name)
	}
	return names
}

// numbered returns the aliases of the node that has an index within its role.
func numbered(aliases []string, index int) (own []string) {
	for _, alias := range aliases {
		own = append(own, strings.ReplaceAll(alias, "{number}", strconv.Itoa(index+1)))
	}
	return own
}

// Layout returns the nodes of a cluster of the default size. Their IP addresses are stand-ins.
func (s *Spec) Layout() (driver.Cluster, error) { return s.layout(s.Nodes()) }

// standIn returns an address from the range that is reserved for documentation.
func standIn(node int) netip.Addr { return netip.AddrFrom4([4]byte{192, 0, 2, byte(node)}) }

// layout returns the nodes of a cluster of the given size.
func (s *Spec) layout(size int) (driver.Cluster, error) {
	var nodes driver.Cluster
	for i := range s.Roles {
		r := &s.Roles[i]
		count := r.count()
		if r.Count < 0 || r.Count > maxNodes {
			return nil, &RoleError{r.Name, fmt.Errorf("the count is %d: use 1 to %d", r.Count, maxNodes)}
		}
		if r.Scales {
			if count += size - s.Nodes(); count < 1 {
				return nil, fmt.Errorf("the system needs at least %d nodes for its roles, not %d", size-count+1, size)
			}
		}
		if len(nodes)+count > maxNodes {
			return nil, fmt.Errorf("the roles have %d nodes in total: use at most %d", size, maxNodes)
		}
		aliases := r.Container.Aliases
		if r.Container.Hostname != "" {
			aliases = append([]string{r.Container.Hostname}, aliases...)
		}
		for index := range count {
			name := r.Name
			if r.count() > 1 || r.Scales {
				name += strconv.Itoa(index)
			}
			if other := nodes.Find(name); other >= 0 {
				return nil, fmt.Errorf("nodes of the roles %s and %s are both named %s: rename one role", nodes[other].Role, r.Name, name)
			}
			nodes = append(nodes, driver.Node{Name: name, Role: r.Name, Serves: !r.NoClients, IP: standIn(len(nodes)),
				Aliases: numbered(aliases, index)})
		}
	}
	if len(nodes) != size {
		return nil, fmt.Errorf("the roles have %d nodes in total, not %d: change a role's count, or let a role scale", len(nodes), size)
	}
	return nodes, nil
}

// Roles implements [harness.RoleSystem]. It also checks that every node can be configured, because
// Container cannot return an error.
func (s *system) Roles(size int) ([]harness.Role, error) {
	nodes, err := s.spec.layout(size)
	if err != nil {
		return nil, err
	}
	_, checked := s.validSizes.Load(size)
	for i := 0; i < len(nodes) && !checked; i++ {
		c, err := s.container(i, nodes)
		if err == nil {
			err = c.Validate()
		}
		if err != nil {
			return nil, &RoleError{nodes[i].Role, err}
		}
	}
	s.validSizes.Store(size, true)
	roles := make([]harness.Role, len(s.spec.Roles))
	for i, r := range s.spec.Roles {
		roles[i] = harness.Role{Name: r.Name, Nodes: nodes.InRole(r.Name), NoClients: r.NoClients}
	}
	return roles, nil
}

// Container implements [docker.System]. For a size that Roles rejects, the result has no port, which
// every world refuses.
func (s *system) Container(node int, peers []docker.Peer) docker.Container {
	nodes, err := s.layoutOf(peers)
	if err != nil {
		return docker.Container{}
	}
	c, err := s.container(node, nodes)
	if err != nil {
		return docker.Container{}
	}
	return c
}

// layoutOf returns the nodes with their real addresses.
func (s *system) layoutOf(peers []docker.Peer) (driver.Cluster, error) {
	initial := slices.DeleteFunc(slices.Clone(peers), func(p docker.Peer) bool { return p.Spare })
	nodes, err := s.spec.layout(len(initial))
	for i := range nodes {
		nodes[i].IP = initial[i].Addr
	}

	for _, spare := range peers[len(initial):] {
		nodes = s.spec.withSpares(nodes, spare.Node+1)
		nodes[spare.Node].IP = spare.Addr
	}
	return nodes, err
}

// upgradeSuffix distinguishes the name of a role's next version. No role name contains it.
const upgradeSuffix = " " + harness.Upgraded

func (s *system) container(node int, nodes driver.Cluster) (docker.Container, error) {
	r := s.role(nodes[node].Role)
	c := r.Container
	if r.Configure != nil {
		if err := r.Configure(&c, node, nodes); err != nil {
			return c, err
		}
	}
	if r.Software.isGo() && len(c.Init) > 0 && len(c.Entrypoint) == 0 { // Init has only the arguments
		c.Entrypoint, c.Init = []string{programPath}, append([]string{programPath}, c.Init...)
	}
	c.Aliases = numbered(c.Aliases, node-nodes.InRole(r.Name)[0])
	if c.Hostname != "" {
		c.Aliases = append([]string{nodes[node].Name}, c.Aliases...)
	}
	c.Image, c.Hostname = r.Name, cmp.Or(c.Hostname, nodes[node].Name)
	c.After, c.Until = s.order(r, nodes)
	if (r.Sequential || r.Bootstrap) && node > 0 && !nodes[node].Spare && nodes[node-1].Role == r.Name {
		c.After = append(c.After, node-1)
	}
	switch {
	case len(c.Ports) > 0:
	case r.NoClients:
		c.Ports = []int{docker.NoPort}
	default:
		c.Ports = []int{s.info.Port}
	}
	if r.Upgrade != nil {
		next := c.Variants[harness.Upgraded]
		next.Image = r.Name + upgradeSuffix
		variants := map[string]docker.Variant{}
		maps.Copy(variants, c.Variants)
		variants[harness.Upgraded] = next
		c.Variants = variants
	}
	return c, nil
}

// addressed is a world in which nodes have addresses among themselves.
type addressed interface {
	harness.Addressable
	NodeAddr(node int) netip.Addr
	PortAddr(node, port int) string
}

// target returns a node of a running cluster.
func (s *system) target(w harness.World, node int) (Target, error) {
	network, ok := w.(addressed)
	if !ok {
		return Target{}, fmt.Errorf("%s cannot run in the %s world, whose nodes have no addresses", s.spec.Name, w.Name())
	}
	var clients clientnet.Network
	if simulated, ok := w.(interface{ ClientNetwork() clientnet.Network }); ok {
		if s.needsClientProgram() {
			return Target{}, fmt.Errorf("the clients of %s must run in a client program: use program.Clients", s.Name())
		}
		clients = simulated.ClientNetwork()
	}
	nodes, err := s.spec.layout(w.Nodes())
	if !s.FixedMembers() {
		nodes = s.spec.withSpares(nodes, w.Nodes()+w.Spares())
	}
	for i := range nodes {
		nodes[i].IP, nodes[i].Addr = network.NodeAddr(i), network.Addr(i)
		nodes[i].Network = clients
		nodes[i].Port = cmp.Or(cmp.Or(s.role(nodes[i].Role).Container.Ports...), s.info.Port)
	}
	return Target{World: w, Nodes: nodes, Node: node, system: s}, err
}
