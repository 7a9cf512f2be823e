package harness

import "fmt"

// Addressable is a [World] whose nodes have network addresses. The worlds docker,
// local and program are addressable; the world sim is not.
type Addressable interface {
	// Addr returns the host:port at which clients reach a node's first port. The
	// address does not change when the node restarts.
	Addr(node int) string
}

// Addr returns the host:port at which clients reach a node's first port. It
// panics if w is not [Addressable]; a [System] that also runs in the world sim
// must test for the interface instead.
func Addr(w World, node int) string {
	a, ok := w.(Addressable)
	if !ok {
		panic(fmt.Sprintf("harness.Addr: the nodes of a %T have no network addresses: use the world docker, local or program", w))
	}
	return a.Addr(node)
}
