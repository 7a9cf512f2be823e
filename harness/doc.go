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
// To record a history without assay.Test, start the system in a world and pass a [Test] to [Run]:
//
//	world, err := sim.New(sim.Config{System: store, Nodes: 3, Seed: 1})
//	if err != nil {
//		return err
//	}
//	defer world.Close(ctx)
//
//	result, err := harness.Run(ctx, harness.Test{
//		Name: "example", Seed: 1, System: store,
//		Faults:   schedule, // from nemesis.Schedule
//		Workload: workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 100}),
//		Clients:  6, OpTimeout: 200 * time.Millisecond,
//		Before: time.Second, During: 2 * time.Second, Recovery: time.Second,
//	}, world, harness.Options{})
//
// Package checkers then decides from result.History which claims held. Package nemesis defines the kinds of fault.
// This package imports neither.
//
// A [World] is the environment in which the nodes run. Packages sim (for state machines) and
// program (for whole Go programs) simulate the network, disks, clocks and scheduling from one seed.
// Packages docker and local run real processes. Run is the same in every world: it uses
// the world's [Executor] for time and concurrency.
//
// # Files
//
// The prefix of a file says whom it concerns:
//
//   - system: what a user implements. [System] and [Client] are required. Optional interfaces, such as [Led],
//     [Reconfigurable], [Operable] and [Transactor], enable more faults and workloads.
//   - test: what a caller passes to Run, such as a [Test] with a schedule of [Episode] values, or with a [Script].
//   - fault: what a kind of fault implements and declares: [Fault] and [Traits].
//   - world: what a world implements. [World] and [Executor] are required, and the other interfaces are optional.
//   - result: what Run returns: the [Result] and its run manifest, the [Account].
//   - run: the runner. run.go orders the phases, and run_parts.go connects the parts that do the work.
//
// Most parts of the runner belong to one of these groups:
//
//   - run_plan decides when faults begin and end: by a timetable, by steps that wait for conditions, or by a script.
//   - run_fault chooses the targets of a fault, and applies, verifies and heals it.
//   - run_load decides which operations begin when, and run_client performs and records them.
//   - run_watch observes the cluster: readiness, leaders, replicas, invariants and logs.
//   - run_end waits for recovery and convergence, reads the final states, and probes rejected removals.
//
// The worlds are in the folders sim, program, docker and local. The tests of whole runs are in
// internal/dev/suites/runner at the root of the module.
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
