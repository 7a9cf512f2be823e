// Package virtual provides virtual time for the simulated worlds. A [Loop] has one event queue,
// runs tasks (coroutines) between events, and is the [harness.Executor] of its world.
//
// The package knows nothing of nodes, networks, disks or faults. To keep runs deterministic, it
// must not read the real clock, draw random numbers, start a goroutine, or depend on map order.
//
// # Events
//
// An event is a function that [Loop.At] calls at a given time. Events run in time order, and
// events of the same time in the order in which they were scheduled. An event must not block. It
// may resume a coroutine that the world manages itself, such as a simulated process.
//
// A world with millions of events pushes each as an [Item], which allocates nothing, and handles
// it itself: see [World].
//
// # Tasks
//
// Clients, faults and probes are ordinary blocking Go code, and each runs as a [Task]. The
// contexts of tasks and of [Loop.Timeout] use virtual time.
//
// # Runs that would not end
//
// These conditions end the run with an error that names the seed and the virtual time: a task
// blocks when no events remain, an Await exceeds Config.MaxAwait, events recur without time
// advancing, or a task keeps calling the world after its context is done.
package virtual
