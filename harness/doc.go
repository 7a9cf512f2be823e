// Package harness runs a workload against a system under test while faults are injected, and
// records every operation in a history.
//
// Most tests call assay.Test, and need only four names from this package:
//
//   - [System] connects clients to the nodes of a store, and inspects its replicas.
//   - [Client] performs one operation. Packages kv and httpkv provide clients for key-value stores.
//   - [Addr] returns the address at which a client reaches a node.
//   - [Definite] marks the error of an operation that cannot have taken effect.
//
// A system enables more faults by implementing [Led], [Reconfigurable] or [Operable]. To record a history without
// assay.Test, pass a [Test] to [Run], as the example does. Most other names are for authors of worlds and faults.
//
// A [World] is the environment in which the nodes run. Packages sim (for state machines) and
// program (for whole Go programs) simulate the network, disks, clocks and scheduling from one seed.
// Packages docker and local run real processes. Run is the same in every world: it uses
// the world's [Executor] for time and concurrency.
//
// Package nemesis defines the kinds of fault, and package checkers checks histories. This package
// imports neither.
//
// # The runner
//
// A client is a coroutine in a simulated world, and a goroutine in a real one. Generators are pure, and never see a
// clock or a cluster. The fault phase is extended while restarted nodes are not ready, and recovery until the
// system serves. Run then polls the replicas until they agree or time runs out, and reads back every written key.
//
// These rules keep histories useful:
//
//   - After an unknown outcome, a client continues as a new process on a new connection, because the old reply may
//     still arrive. A timeout of a write is always unknown.
//   - A read without a reply is recorded as failed, because it has no effect to wait for.
//   - After a failure, a client waits 10 to 100 ms. Otherwise refused connections would fill the history.
//   - First operations start a millisecond apart, because a fully concurrent burst is expensive to check and
//     reveals little.
//   - Clients move between nodes, so that every member receives requests.
//   - Workloads retire a key after about a hundred operations. That keeps each key's history short, and reveals
//     replicas that converge only through new writes.
//   - A client that panics, hangs or alters an operation's input is reported as an error in the test.
package harness
