//go:build !wasip1

package docker

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/internal/agent"
)

// noNameServer is the nodes' name server. It is their own loopback address, so no lookup leaves the run.
var noNameServer = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// A host is a line of /etc/hosts.
type host struct {
	addr  netip.Addr
	names []string // the first is the result of a reverse lookup
}

// hostNames returns the names of a node, beginning with its own host name.
func hostNames(nodes []Container, number int) []string {
	c, numbered := nodes[number], NumberedName(nodes, number)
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
func (w *World) named(s spec, n *member) spec {
	nodes := make([]Container, len(w.nodes))
	for i, peer := range w.nodes {
		nodes[i] = peer.run
	}
	s.names, s.ownNamesOnly = hostNames(nodes, n.number), n.run.Hostname != ""
	for _, peer := range w.nodes {
		s.hosts = append(s.hosts, host{peer.addr, hostNames(nodes, peer.number)})
	}
	// Servers look up the name of each client, and an unknown address can take a second.
	s.hosts = append(s.hosts, host{agent.ClientsAddr(w.links.network), []string{"clients.invalid"}})
	return s
}
