// Package supervisor runs containers without an engine, as processes in Linux namespaces.
//
//	harness ── calls over a socket ──▶ supervisor: process 1 of a process namespace,
//	   │                                  │        with mounts and a network of its own
//	   └─ 127.0.0.1:PORT ─ forwarded ─▶ bridge ── veth ── container, container, …
//
// The supervisor is a program that calls [MaybeMain]. It exits when its socket closes, and the
// kernel then removes every process, mount and interface. If the supervisor is killed with the
// harness, a later run removes the directory and the empty cgroups. A harness that is only stopped
// keeps its cluster.
//
// Each container has an overlay of its image as its root. Images are unpacked once, into
// assay/images in the user's cache directory, or into a private directory in $TMPDIR if there is
// none. DataDir is in $TMPDIR, and all other writes go to memory. For an ordinary user everything
// runs in a user namespace whose root is that user, and a burst of packets beyond net.core.rmem_max
// may be lost under a link fault.
//
// An ordinary user cannot connect the bridge to the machine's network, so the harness binds ports
// on 127.0.0.1 and the supervisor forwards them. A port listens only while the node's port does,
// with a lag of at most 50 ms, so a refused connection shows that nothing was sent. This also
// applies to a node without power. A client that is cut off can connect but receives nothing.
//
// The package knows nothing about nodes or faults: package namespaces adapts it to a world. It
// has no seccomp filter and does not contain a hostile program.
package supervisor
