//go:build !wasip1

package realworld

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// hostNames returns the names of a node, beginning with its own host name.
func hostNames(nodes []node.Container, number int) []string {
	c, numbered := nodes[number], node.NumberedName(nodes, number)
	names := []string{cmp.Or(c.Hostname, numbered, "node"+strconv.Itoa(number))}
	for _, name := range append([]string{numbered}, c.Aliases...) {
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// named gives a container the host name of a node, and the names of all nodes. An engine takes these
// from the owner of the network namespace, which is the holder; the local runtime from each container.
func (ct *containers) named(s backend.Spec, n *member) backend.Spec {
	nodes := make([]node.Container, len(ct.nodes))
	for i, peer := range ct.nodes {
		nodes[i] = peer.run
	}
	s.Names, s.OwnNamesOnly = hostNames(nodes, n.number), n.run.Hostname != ""
	for _, peer := range ct.nodes {
		s.Hosts = append(s.Hosts, backend.HostEntry{Addr: peer.addr, Names: hostNames(nodes, peer.number)})
	}
	// Servers look up the name of each client, and an unknown address can take a second.
	clients := agent.ClientsAddr(ct.bridge.Subnet)
	s.Hosts = append(s.Hosts, backend.HostEntry{Addr: clients, Names: []string{"clients.invalid"}})
	return s
}
