package linked

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
)

// An AdoptedSystem runs in containers that the user has started, and therefore only in the docker world.
type AdoptedSystem interface {
	node.System
	Adopted() *Adopted
}

// Adopted is the result of [ContainerWorld.Examine].
type Adopted struct {
	Containers []AdoptedContainer // by node
	// NoClients means that only the test has clients.
	NoClients bool
	// Network is the network on which links are cut, or "" if that is not possible.
	Network string
	// Shared lists the networks on which a restarted container must keep its address.
	Shared []string
	// Supports returns an error if the containers' configuration rules out a capability.
	Supports func(harness.Capability) error
}

// AdoptedContainer identifies one of the user's containers.
type AdoptedContainer struct {
	ID, Name    string
	Aliases     []string // further names by which its peers may know it
	Ports       []int    // the published TCP ports, the one for clients first
	HostNetwork bool
}

// IsAdopted reports whether a system is an [AdoptedSystem].
func IsAdopted(system harness.System) bool {
	_, ok := system.(AdoptedSystem)
	return ok
}
