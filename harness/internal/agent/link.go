package agent

import (
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// The operations of [RoleLink]. A link is named by its sender's address.
const (
	OpImpair  = "impair"  // ImpairArgs → nil
	OpCarried = "carried" // netip.Addr → harness.Carried

	OpDelayRoutes = "delay-routes" // []Route → nil; at most once
	OpTransits    = "transits"     // nil → []harness.Transit, one for each of those routes
)

// A Route is a link between two zones.
type Route struct {
	From  netip.Addr    `json:"from"`
	To    netip.Addr    `json:"to"`
	Delay time.Duration `json:"delay_ns"`
}

// ImpairArgs changes what is wrong with a link, until the lease is over.
type ImpairArgs struct {
	From       netip.Addr         `json:"from"`
	Impairment harness.Impairment `json:"impairment"`
	Now        int64              `json:"now"` // by the run's clock, for Carried.Since
	Lease      time.Duration      `json:"lease_ns"`
}

// ClientsAddr stands for the clients at one end of a link. It is the network's gateway, from
// which they come directly or through a proxy. Through a published port they may keep an
// address of their own, so TCP from and to any address outside of the network is taken for theirs too.
func ClientsAddr(network netip.Prefix) netip.Addr { return network.Masked().Addr().Next() }

// RepliesAddr stands for the sender of the link from a node to the clients, which that node's own agent impairs. It
// is the network's address, which no host has.
func RepliesAddr(network netip.Prefix) netip.Addr { return network.Masked().Addr() }
