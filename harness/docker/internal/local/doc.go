// Package local runs containers without an engine, as plain processes in Linux namespaces.
//
//	harness ── calls over a socket ──▶ supervisor: process 1 of a process namespace,
//	   │                                  │        with mounts and a network of its own
//	   └─ 127.0.0.1:PORT ─ forwarded ─▶ bridge ── veth ── container, container, …
//
// The supervisor is a program that calls [MaybeMain]. It ends when its socket does, and the
// kernel then removes every process, mount and interface. For an ordinary user all of it is in a
// user namespace, whose root is that user.
//
// The package knows nothing of nodes or faults: harness/docker uses it in place of an engine.
// It keeps programs out of each other's way, and is no defence against a hostile one.
package local
