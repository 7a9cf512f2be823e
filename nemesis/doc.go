// Package nemesis defines the kinds of fault, draws seeded schedules of them, and verifies that
// each fault took effect and was healed.
//
// A fault is written once, against [harness.World], and runs in every world that supports it. The
// world supplies the mechanism; this package decides what to inject, on which nodes, and when.
// [Parse] reads a fault list, [Schedule] turns it into episodes, and [Register] adds a kind from
// any module. This draws ten seconds of faults for five nodes:
//
//	specs, err := nemesis.Parse("partition:majority,kill")
//	if err != nil {
//		return err
//	}
//	episodes, err := nemesis.Schedule(seed, specs, 5, 10*time.Second)
//
// Pass the episodes to the runner in [harness.Test.Faults]. docs/reference/faults.md has the list
// syntax. The rest of this comment has the details.
//
// # Verification
//
// Every [harness.Fault] has five steps: apply, verify, verify again just before healing, heal, and
// verify. The evidence must come from the system's own messages, syncs or clock readings, because a
// probe may take a different path. Probes alone count only where a world cannot observe the system.
// Nothing observed during the fault may contradict it, so a fault that lapsed and returned is
// unverified.
// docs/reference/faults.md lists the evidence for each fault, and its Prove methods have the conditions. Besides:
//
//   - Impaired messages must agree with the configured share, and held ones must be at least 1 ms late.
//   - A paused process must do no work for 50 ms, and a healed disk must fail no call for 0.1 s.
//   - A clock drifts for 0.3 s before it is read, and a strobe must be seen both right and wrong.
//   - A node must reach a resource limit within 3 s.
//   - With roles, all clients may use one node, so a link fault or a cut of clients without traffic is idle.
//
// # Schedules
//
// Each entry of a list has its own timeline, so different kinds overlap. Faults that would
// invalidate each other's evidence never do: most network faults; two of kill, power, pause and
// clock on one node; or two faults of one disk. disk:eio and disk:full need a running process and
// may end it, so they count as both process and disk faults. A node that is joining or leaving gets
// no other fault. Faults on client links never overlap a membership change or another fault that
// targets the leader, because the harness queries nodes over the clients' path.
//
// Beyond 30 s, or the setting's longer duration, quadrupling a run roughly doubles its faults.
//
// Every entry gets at least one episode. join, leave and the faults that damage files get exactly
// one. A schedule has no network fault whose senders are all down or paused, and no slow, failing
// or rolled-back disk on nodes that are down, paused or without a majority. Fixed times are placed
// first, and a fixed time that cannot be placed is an error. A periodic or following episode that
// cannot be placed is omitted. A period is at least 500 ms, and its fault is in force for a quarter
// to a half of it. An episode with after= starts within 0.1 s of the verified healing of its
// predecessor and lasts half as long.
//
// Without a variant, kill and power usually select one node, pause never selects all nodes, clock
// draws three jumps per drift, and replace draws two lost disks per live node. Without a target, at
// most a minority of clocks is wrong at a time. disk draws among those of eio, full, bitflip and
// slow that the world supports and the setting can observe; in the sim world, eio and full must be named.
//
// At run time each fault is its own task, so a stuck fault does not delay the healing of another. A
// fault starts late if an overdue fault on the same nodes or links, or a membership change, is
// still in force. Only changes to one node's process are serialized.
//
// With --freeze, faults are scheduled in the first half of the phase, and those in force when the last
// one starts remain until the end, except quick restarts and membership changes. With --quiet-checks, a
// missed bound ends the run if its claim affects the verdict; otherwise later checks omit that step.
// Faults that follow without a gap have no check between them.
//
// Each kind declares [harness.Traits], which the run manifest records. For a history without them, they
// are inferred from the built-in names.
//
// # Targets
//
// For the target leader, all running nodes are queried. The leader must name itself, and a majority
// of those that answer must agree. Without a leader in 10 s the episode does not start and is
// unverified. Any node may be the leader, so the schedule reserves all nodes for the episode:
// kill:leader overlaps no pause. The schedule stores a fault for each possible leader, and a replay
// queries the nodes again.
//
// A state is resolved in the same way, and reserves the nodes that may be in it. The seed chooses
// among several nodes in the state. Nodes, a zone or a role are resolved when the schedule is drawn.
//
// Without a size, a zone or a list of nodes selects all of its nodes; an action runs on one of them. A link
// fault on all nodes of a zone, list or role impairs exactly the links to and from the other nodes. If a list
// fits in no other way, partitions may overlap a link fault that names its nodes. Some impaired link must then
// stay uncut for a while, and a partition does not require traffic on an impaired link.
//
// [Parse] does not know the system, so it accepts names only as zone=NAME, role=NAME and state=NAME.
// [Cluster] rewrites their bare names, checks all names, and schedules the lists that use them.
//
// The target same selects the nodes of the episode that it follows by after=, or else those of the
// latest episode of the previous entry. In the first entry it selects one node repeatedly.
//
// A partition separates its target from the rest; with the target all, it isolates every node.
// Combined with a shape, the target is on the smaller side, is the bridge, or is the node that is
// not heard. A shape that needs more nodes than exist becomes the nearest smaller one: on three
// nodes, ring equals bridge.
//
// If no node reaches a state within the recovery bound (at least 10 s), the fault is unverified.
// Without a target, disk faults and faults on client links avoid the nodes that serve no clients. Once
// a node has rejected its damaged files, later faults omit it or move to a live node of its role,
// unless their target is nodes, a zone or same; a fault that destroys data is skipped instead.
//
// # Failovers
//
// With [Cluster.FitFailover], a schedule marks the partitions, kills, power losses and pauses whose
// length the seed chose, and the runner extends them; see [harness.Test.FailoverWithin]. Those on the
// leader last until it is replaced. The others last 0.5 to 1.5 times the measured failover time,
// unless they stop all nodes, follow another fault, or end during a fault that needs their nodes.
// No fault is shortened, and faults that were not planned to overlap never do.
//
// If no entry deposes the leader, but one of those kinds is listed alone or with the variant one, the
// phase opens with an extra fault of that kind on the leader. In a list with fixed times, a period,
// disk:lying or the limit beyond, only the entries that name the leader are extended.
//
// Once a fault has waited in vain for the whole recovery bound, later ones wait for at most twice the
// measured failover time, or not at all if there is none. A series stops waiting after two such runs
// without a leader change. Real nodes are asked for their leader about once per second. Simulated nodes
// are asked only for a fault on the leader, so a change after the last such fault is not seen.
//
// # Limits and readiness
//
// A [Limit] counts a node as faulty from the start of any fault on it until the fault is healed and
// the node is ready; see [MostFaulty]. A member whose disk is lost also counts. After disk:zero,
// lying, truncate or rollback, or after exiting on damaged files, a node is faulty for the rest of
// the run. A crashed node counts only if it was still rejoining. An unverified power loss counts,
// because its nodes were down. For the reference store, survivable means N minus the greater of R
// and W; sloppy quorums use the cluster size in place of N.
//
// A restarted node is ready when the system's Ready check passes. In the sim world that check is
// Serves of a sim.SlowStarter, and other systems are ready once booted.
//
//   - A fault waits until the nodes restarted by earlier faults are ready, and then for half of its
//     planned gap. Later faults and the end of the phase move by the same amount.
//   - Entries with after=, faults under beyond, and a power loss that exposes a lying disk need the
//     overlap and do not wait. Under survivable and faulty=N every fault waits, also for overdue
//     healings.
//   - Healing never waits, and the start timeout does not run while a fault is in force.
//   - After the start timeout no further fault starts. The recovery phase begins, and recovers is
//     broken unless the node serves within its bound.
//
// During a long wait the load slows to 5 operations per second per client. account.json lists each
// wait under rejoins.
//
// # Links
//
// An episode affects the links between one node and each other node, in one or both directions.
// delay, rate and hold affect every message. The other variants affect the first message and then 5% to
// 50%. The default delay is 20 to 300 ms plus as much jitter; an explicit delay has no jitter by
// default. The default rate is 32 to 512 kbit/s including IP headers, and a link drops a message
// when one second of traffic is already queued. A message in the sim world counts as 128 bytes.
//
// Over TCP a lost or corrupted segment is retransmitted after 200 ms, 400 ms and so on, duplicates
// are invisible, and reordering occurs only between connections. link:reset gives both ends
// ECONNRESET and does not affect datagrams. link:corrupt never delivers wrong bytes: containers
// flip a real bit and count the receiver's InCsumErrors, dropping a packet instead if its checksum
// might miss the flip, and the simulated worlds model a loss.
//
// partition:clients drops both directions, while a link fault affects only the direction toward the
// nodes. Dropped requests are retransmitted: in the sim world while the client waits, and elsewhere
// even after it gives up. Such a partition has no sides for serves-by-side. In a history the
// clients' end of a link is -1.
//
// link:hold holds a message for 0.3 to 2 s, and releases it together with all that followed it.
//
// # Restarts and power loss
//
// Startup adds 50 ms to a restart in the simulated worlds and a few tenths of a second in
// containers. kill:loop kills a node 2 to 4 more times, each 2 to 200 ms after it starts. Recovery
// is not visible from outside, so a store that starts slowly needs a longer lifetime, as in
// kill:loop:2s. A brief restart counts as tested if clients arrive within a second. kill:late
// occurs once per run, unless the entry gives times. kill:syncing and kill:sending wait up to one
// second for their moment, then kill anyway and are unverified.
//
// A kill or a power loss with rare or site= is a [SiteCrash]. Its episode is a window, and the history
// has the crash itself, which is verified like any other. With rare, a pass of a new site triggers it
// with a chance of 1/2 to 1/16, which is drawn for each window. Beyond about one pass for each node, the
// chance falls with the third power of the site's passes in the run. pause:failpoint is a [Delay], and
// is verified by the sleeps that it has caused.
//
// Half of all plain power losses wait about 50 ms for a moment at which one of the targets is
// syncing. A chosen loss waits up to 500 ms for a moment at which it would remove something. A
// write tears at a 512-byte sector boundary, or anywhere on a sim.Disk. Changes of names become
// durable in order, through a sync of any directory, of the affected file, or of any file that has a
// new size or new blocks. power:names is unverified for a store that changes no names at the time, which
// is usual for the reference store, and power:torn for one whose writes never span two sectors.
//
// power:reorder follows POSIX instead: a change of names is durable after a sync of its own directory,
// or after 5 s. A rename is atomic, and a sync of either directory saves it. The fault undoes one
// other change and none, an eighth or half of the rest, together with those that need them: later
// changes of the same name or file, the removal of their directory, and moves into an undone
// directory. An undone mkdir takes the directory's entries with it. The fault waits up to 2 s for a
// change that it can undo, and then 4 to 512 ms more, so that the store can come to depend on it. What
// the nodes wrote before the load is durable. In the sim world a sync saves all names. On a real
// kernel, the rename of a directory keeps its order with the changes inside.
//
// An entry with the timing boot is not part of the fault phase; see [Boot]. The world first starts the
// cluster without faults to count each target's file operations until it is ready, and then again with
// the fault. The node restarts with the arguments of its first start. In the sim world only the
// operations within System.Boot count. The history records the fault at time 0.
//
// A node that exits after a boot fault breaks no-crash and recovers, and one that misses the start
// timeout breaks recovers. The run then ends without a load. A start without a matching file operation
// leaves the fault unverified.
//
// The history records the start of a [Power] before it waits for its moment, so operations can complete
// between the recorded start and the loss.
//
// # Steps
//
// Under a fault, the wait of a step lasts up to four operation timeouts, or three times as long as any earlier wait.
// After each step, the first two acknowledged writes of registers are read at every node.
//
// # Sites
//
// By default the fault phase has two to four windows without gaps. Only the first node that triggers a
// window crashes, for 20 to 200 ms, so a window counts as one faulty node. It may overlap network, disk
// and clock faults, and actions that restart no node. Half of the rare crashes follow their site by 1
// to 300 ms. A run needs at least one crash, so rare accepts any site in the last eighth of a window. A
// variant of power is triggered only where it would remove something. In a pattern, * also matches /.
//
// Without site=, pause:failpoint enables a quarter of the failpoints in each episode, and each delays a
// quarter of its passes by 1 ms to 1 s. A failpoint without a fault takes no virtual time and does not
// yield. Code in the comment lines below a failpoint is not executed.
//
// # Disks
//
// By default disk:eio fails writes, syncs, or all calls. Reads alone must be requested, because a
// store that serves from memory would not observe the fault. A failed sync behaves as on Linux: its
// pages are marked clean and stay readable, the next sync succeeds without writing them, and only a
// power loss reveals the gap. Each open descriptor reports the failure once.
//
// By default disk:hang blocks the writes and syncs of one node. Truncations and changes of names
// continue. The sim world blocks only syncs; package program describes its own limits.
//
// On a full disk no file can be created or grow beyond its last 4 KiB page, and the write that
// reaches that limit is short. Overwriting, syncing, renaming and removing work. Freed space does
// not become available, and statfs reports none.
//
// disk:bitflip corrupts one durable record that is in use immediately, and another every 20 to 100
// ms. With count=N it corrupts N different bytes at once, and waits up to 30 s if the files have no
// durable data yet. Outside the sim world the bytes are those that are not zero, whether or not the
// store still needs them. The damage outlasts the fault. Data that a lying disk withheld becomes durable after 5 s, or
// at the file's first sync after the fault, so the schedule places each such episode around a power
// loss unless the entry gives times. disk:truncate prefers files with more data and ignores
// trailing zeros, because logs are often preallocated. disk:rollback restores an in-memory snapshot
// that was taken while the node ran. Symbolic links are not touched, and a replaced file loses its
// other hard links. The former kind names bitflip and slowdisk are still accepted in lists and
// stored schedules.
//
// # Resources and membership
//
// A resource fault never raises an existing limit. An idle server may not need a new descriptor for
// minutes, so resource:files connects once to the node's first port, which makes accept fail. Add
// link:reset to make nodes reconnect to each other.
//
// A membership change is in force from when it is committed until every member has completed it.
// Nothing is undone: healing waits for completion. The change is retried until a majority is
// reachable, so other faults extend it and the fault phase. Changes never overlap. New nodes are
// spares that the world holds ready; see [Spares]. Clients of a departing node move when the change
// is committed, and a new node gets its share of clients on completion. The assignment depends only
// on the order of events. The final replica check covers the current members only.
//
// A removed node may exit, and so may a joining node that Reconfigure starts again. If the change is
// verified, neither breaks no-crash, unless it panics or a signal ends it. The same holds for the new
// node if Reconfigure never succeeds.
//
// # Actions and upgrades
//
// Actions run one at a time, each within the start timeout or 30 s, whichever is longer. An entry
// without a name or a target selects a node that can reach a majority. No other fault affects any
// process during an action that restarts nodes.
//
// An upgrade sends each node with the variant upgraded its stop signal, and SIGKILL after 20 s. The
// seed chooses the order. It is not part of all, but hunts use it.
//
// # Nodes that exit
//
// A process that exits or calls panic does not break no-crash in these cases, which the verdict
// reports:
//
//   - It received an error from disk:eio or disk:full, and the fault is in force or the error is
//     less than a second old. It must start again on the healed disk.
//   - It was killed at a memory limit, or gave up after ENOMEM or EMFILE, under a resource fault.
//   - It was started after a total outage, and the action that ends one had not replaced it yet; see
//     [harness.Action]. An exit or an abort is excused in this case, but no panic and no other signal.
//     A container's first process aborts with SIGSEGV, so that signal counts as an abort.
//   - Its files were corrupted, truncated or rolled back, or its lying disk lost writes. After
//     truncate, rollback or lying, no-crash is unknown if the process had served a client more than
//     a second before it exited.
//
// A node may also exit while its clock is skewed, or while a peer's skew and other faults leave it without a healthy
// majority, and for one second afterwards. It counts as isolated if its links to a majority are cut, lose half of their
// messages or delay them by a second, or if those peers have been down or paused for a second. The shutdown after a
// disk error may take a minute.
//
// A runtime error such as a nil dereference is always a crash. A node that refuses damaged files
// stays down: recovers is checked without it and is unknown if the others do not serve, converges
// cannot hold, and later faults on that node alone are unverified. The reference store refuses to
// start if its membership record is damaged, or if an unreadable part of its log does not identify
// its records. disk:bitflip with kill or power sometimes causes this; replace such a node with an
// empty one.
package nemesis
