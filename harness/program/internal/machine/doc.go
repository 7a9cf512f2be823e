// Package machine runs programs on simulated machines, on virtual time. A
// program is a Go program that was built for the simulated host: a WebAssembly
// module, of which each process is one instance. Everything that it can learn of
// the world outside comes from here: time, random numbers, files, connections,
// signals. All of it follows from the seed, so the same seed gives the same host
// calls, with the same arguments, at the same times.
//
// What belongs here is mechanism: what can happen to a machine and its process.
// Leases of faults, clients and tasks are the caller's. Nothing here may read the
// real clock, draw from an unseeded source, start a goroutine, or let the order
// of a map reach anything outside.
//
//	cluster := machine.New(machine.Config{Clock: loop, Names: []string{"node0", "node1"}, Seed: 7})
//	server, err := machine.Load(ctx, "server.wasm", cacheDir)
//	…
//	cluster.Machine(0).Start(server, machine.Program{Args: []string{"server"}, Exited: …})
//
// # Processes and time
//
// A process is a coroutine. It runs from one wait to the next, and one process
// runs at a time, from an event of the [Clock]. Computing takes no virtual time; a
// host call takes [Config].CallCost. So a process that runs is a little ahead of
// the others. It lets them catch up when it has got ahead by as much as the
// fastest message takes. One that computes for ever without a host call is ended,
// and its log says where it was.
//
// # Two ways to die
//
// [Machine.Kill] ends the process, and the machine lives on: its kernel closes the
// connections, and what was written to files is there for the next process.
// [Machine.LosePower] takes the machine with it. What was not synced may be gone,
// and nobody tells the other ends of the connections.
//
// # Files
//
// What a loss of power leaves of a file is what was durable and the first few, a
// random number, of the writes since; of the first write that is lost some
// sectors of 512 bytes may be there. Names (of files that were created, renamed
// or removed) survive in the order of their changes, a random number of them, as
// on a file system with a journal. A sync of a directory makes all changes of
// names until then durable, and a sync of a file those up to the last one of its
// own. After a few seconds everything is durable without a sync.
//
// Reads, writes and syncs can fail, and space can run out: see [harness.DiskCall].
//
// # Connections and datagrams
//
// TCP loses no bytes. A segment that is sent while its link is cut, or that would
// arrive then, is sent again after 200 ms, 400 ms and so on, as a kernel does, and
// what was sent after it waits. Connecting gives up after two minutes. A datagram of UDP
// that is sent or would arrive meanwhile is lost, as is one that finds no room at its reader;
// those that arrive need not keep their order. What a bad link loses ([Cluster.SetLink]) fares
// as on one that is cut.
package machine
