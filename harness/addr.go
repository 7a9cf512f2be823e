package harness

import "fmt"

// Addressable is a [World] whose nodes have network addresses. The docker, local and program worlds
// are addressable; the sim world is not.
type Addressable interface {
	// Addr returns the host:port at which clients reach a node's first port. The
	// address does not change when the node restarts, unless it is an adopted container.
	Addr(node int) string
}

// Addr returns the host:port at which clients reach a node's first port. It panics if w is not
// [Addressable]; a [System] that also runs in the sim world must test for the interface instead.
func Addr(w World, node int) string {
	a, ok := w.(Addressable)
	if !ok {
		panic(fmt.Sprintf("harness.Addr: the nodes of a %T have no network addresses: use the docker, local or program world", w))
	}
	return a.Addr(node)
}
