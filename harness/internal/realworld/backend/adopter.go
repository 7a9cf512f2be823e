package backend

import (
	"context"
	"net/netip"

	"github.com/assay-chaos/assay/harness"
)

// An Adopter is a daemon whose nodes are existing containers of the user. It reports their events with the labels
// of the run's own nodes, and their logs from the adoption on. Its Sweep leaves them running.
type Adopter interface {
	Daemon

	// Adopt waits until no other run uses the containers, and reserves them for this one.
	Adopt(ctx context.Context, run string, logf Logf) (Adoption, error)
	// Supports returns an error if the containers' configuration rules out a capability.
	Supports(harness.Capability) error
}

// An Adoption is the result of [Adopter.Adopt].
type Adoption struct {
	Network Network // zero if links cannot be cut
	Nodes   []AdoptedNode
}

// An AdoptedNode keeps its address when it restarts, but gets a new network namespace and new published ports.
type AdoptedNode struct {
	Container
	Addr netip.Addr
}
