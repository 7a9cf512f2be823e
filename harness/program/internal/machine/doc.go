// Package machine runs programs on simulated machines, in virtual time. A program is Go code
// built as a WebAssembly module, and each process is one instance of it. All of its inputs come
// from this package: time, random numbers, files, connections and signals. They are derived from
// the seed, so the same seed produces the same host calls, arguments and times.
//
// The package provides only mechanisms; the caller manages leases, clients and tasks. No code here
// may read the real clock, use unseeded randomness, start a goroutine, or depend on map order.
//
//	cluster := machine.New(machine.Config{Clock: loop, Names: []string{"node0", "node1"}, Seed: 7})
//	server, err := machine.Load(ctx, "server.wasm", cacheDir)
//	…
//	cluster.Machine(0).Start(server, machine.Program{Args: []string{"server"}, Exited: …})
//
// # Processes and time
//
// A process is a coroutine that an event of the [Clock] resumes until it next blocks. Only one
// runs at a time. Computation takes no virtual time, and a host call takes [Config].CallCost, so
// the running process gets slightly ahead of the others. It yields when its lead reaches the
// minimum message latency. A process that loops without a host call is terminated, and its log
// shows where.
//
// # Kills and power losses
//
// [Machine.Kill] ends only the process: the kernel closes its connections, and the next process
// sees everything written. [Machine.LosePower] stops the whole machine: unsynced data may be
// lost, and peers are not notified.
//
// # Files
//
// After a power loss, a file has its durable data and a random prefix of the later writes. Some
// 512-byte sectors of the first lost write may survive. A random prefix of the name changes
// (creations, renames and removals) survives, as on a journaling file system. Syncing a directory
// makes all earlier name changes durable, and so does syncing a file that has a new size or new pages.
// Syncing any other file does so up to that file's last one.
// After a few seconds everything is durable without a sync. [harness.LoseReordered] has weaker rules.
//
// A store to a shared mapping is a write: reads see it, it survives a kill, and it is durable
// after msync or fsync. See mapping.go.
//
// Reads, writes and syncs can fail or hang, and space can run out: see [harness.DiskCall].
//
// # Connections and datagrams
//
// TCP loses no bytes. A segment that is sent or would arrive while its link is cut is
// retransmitted after 200 ms, 400 ms and so on, and later segments wait for it. Connecting times
// out after two minutes. A UDP datagram is lost on a cut link or if the receiver's buffer is full,
// and datagrams may be reordered. Losses on an impaired link ([Cluster.SetLink]) are treated like
// those on a cut link.
package machine
