// Package sim simulates a cluster of state machines, with its network, disks, clocks and
// scheduling, in virtual time. A run is a function of the test and the seed: the same seed
// produces the same events in the same order, and therefore the same history.
//
// This package provides only mechanisms; package nemesis decides which faults to inject. No code
// here may read the real clock, use unseeded randomness, start a goroutine, or depend on map order.
//
// # Writing a node
//
// A node is a state machine that implements [Node]. The world calls it when a message or request
// arrives, its timer fires or a sync completes, and it acts through its [Host]. This node adds
// up the numbers that clients send, and forwards them to the other nodes:
//
//	type counter struct {
//		host sim.Host
//		n    int
//	}
//
//	func (c *counter) Receive(from int, msg any) { c.n += msg.(int) }
//
//	func (c *counter) Request(id uint64, req any) {
//		c.n += req.(int)
//		for to := range c.host.Nodes() {
//			if to != c.host.ID() {
//				c.host.Send(to, req)
//			}
//		}
//		c.host.Reply(id, c.n)
//	}
//
//	func (c *counter) Wake()         {}
//	func (c *counter) Synced(uint64) {}
//
// The package example runs this node under a partition.
//
// [System].Boot creates a node when the cluster starts and at every restart, from the data that
// survived on Host.Disk. To keep runs reproducible, a node must not start goroutines, read the
// real clock, use global randomness, or let map order decide what it sends. A node that panics or
// refuses to start stays down; the run continues, and [harness.World.Crashes] reports it. Misuse
// of the Host fails the run with an error that names the node, the seed and the virtual time.
//
// # Clients and tasks
//
// Clients, faults and probes are ordinary blocking Go code. Each runs as a task: a coroutine that
// runs until it calls a blocking method ([World.Call], [World.Sleep], [harness.World.Start],
// [World.Probe]). Tasks run one at a time, so they need no locks. A task must not block on
// anything real, such as a channel, the network, or a mutex that a blocked task holds.
//
// The contexts of tasks and of [World.Timeout] use virtual time. Do not use context.WithTimeout:
// it uses real time, so the run would depend on the speed of the computer.
//
// # Faults
//
//	         ┌───────────────── World ─────────────────┐
//	clients ─▶ client links: delay                     │
//	         │ network: delay, loss, duplicates, cuts  ─▶ Node
//	nemesis ─▶ process: kill, pause; power             │
//	         │ disk: sync latency, loss, torn writes   │
//	         │ clock: offset, drift                    │
//	         └─────────────────────────────────────────┘
//
// [harness.World.Kill] discards the process with its memory, timers and pending syncs.
// [harness.World.LosePower] also discards unsynced data (see [Disk]), and clients get no error.
// A pause defers all events of the process while time, the network and the disk continue; messages
// beyond [NetConfig.Backlog] are lost. A cut link drops messages both when they are sent and when
// they arrive. Every fault has a lease that expires in virtual time.
//
// # Randomness
//
// Every link, disk and node has its own random stream, derived from the seed. A fault or an extra
// message does not change what is drawn elsewhere. Two runs that differ in one fault therefore
// stay comparable, which makes shrinking possible.
//
// # Fault details
//
// A kill breaks the node's client connections, as a panic does. After a power loss, a random prefix
// of each file's unsynced writes survives and the last write may be torn; data older than 5 s is
// durable. The fate of a message on an impaired link is drawn when it is sent, and duplication
// requires [NetConfig.MayDuplicate]. Clock faults change Host.Wall. Timer faults change Host.Now,
// and with it Host.WakeAt, including alarms already set.
//
// Record corruption requires a [Recorder], which reports where the system's records are. A sync
// covers the whole disk, so a slow disk restricted to some files is slow whenever one of them has
// unsynced data. Disk errors require a [Fallible] system. A node has no signals, connections or
// resource limits. A joining node boots with an empty disk, and a removed node's disk is emptied.
//
// [Config] sets the conditions that apply outside faults: message delay, loss, duplication and
// reordering, disk latency, and NoTornWrites.
package sim
