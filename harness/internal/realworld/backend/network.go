package backend

import "net/netip"

// A Network is the bridge of one run.
type Network struct {
	Name   string
	Subnet netip.Prefix // a /24, unless it is the user's
	Direct bool         // this process reaches the subnet, and needs no published ports
	Remedy string       // for a published port that accepts no connections; may be empty
}

// Numbers of addresses in a [Network], for [HostIn].
const (
	ClientsHost = 1  // the source of the clients' connections
	FirstHost   = 10 // node 0
	LastHost    = 254
)

// HostIn returns the n-th address of a /24.
func HostIn(p netip.Prefix, n int) netip.Addr {
	a := p.Addr().As4()
	a[3] = byte(n)
	return netip.AddrFrom4(a)
}

// NoNameServer is the nodes' name server. It is their own loopback address, so no lookup leaves the run.
var NoNameServer = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// A HostEntry is a line of /etc/hosts.
type HostEntry struct {
	Addr  netip.Addr
	Names []string // the first is the result of a reverse lookup
}
