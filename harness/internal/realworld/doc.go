// Package realworld implements the faults of the docker and local worlds, in which processes, the
// kernel, TCP and disks are real. The two worlds differ only in their [backend.Runtime].
//
// Nothing is installed in a node's image. Privileged work is done by agents: containers that run one
// static program, each with the fewest capabilities it needs. That program is the running executable
// if it is suitable, and is built otherwise.
//
//	            harness process (this package)
//	   JSON lines over the agents' stdin, stdout  │ clients: TCP
//	  ┌────────┬──────────────┬─────────┬─────────┴──────┐
//	reaper   host           clock     holder 0 …       holder n-1     agents
//	removes  cuts links     sets the  network namespace, address,
//	the run  on the bridge  wall      published port, probes
//	                        clock     node 0   …       node n-1       the system
//
// A node joins the network namespace of its holder, so its address and published ports survive a
// restart. A spare node has a holder from the start, and gets a container and a volume when it
// joins. A removed node loses both and keeps its log.
//
// This package contains only mechanisms, and must not import nemesis. docs/reference/worlds.md
// lists the requirements of each fault. The rest of this comment describes the mechanisms and their
// limits.
//
// # Structure
//
// A [World] consists of parts, which compose.go connects. Each part owns its state, also for each node, and
// has a field for every other part that it uses. All share the cluster: the runtime, the nodes and their locks.
//
//   - network, clocks, processes, limits and diskFaults inject faults.
//   - events, watcher, losses, logs, assertions, files and readiness observe the run.
//   - agents, processAgents, reaper, images, disks and containers provide resources.
//   - startup brings the cluster up, and [World.Close] removes it.
//
// # Starting nodes
//
// Every image that a node or a [node.Variant] names is prepared first, and then all holders start, so
// every address is known before the first readiness check. Each node then waits for the nodes in
// [node.Container.After], runs [node.Container.Init], starts, and is polled until it is ready. The first failure
// ends the start. [Config.StartTimeout] covers the whole sequence, including Init.
//
// Init runs in a container of its own on the node's plain volume, before a faulty disk is mounted
// over it. Its writes are therefore durable and are not part of any fault's evidence. After
// [World.Wipe], Init and the variant [harness.FirstStart] apply again.
//
// A start with different variants replaces the node's container, and keeps the holder, the volume and
// the log. Variants apply in the order Upgraded, FirstStart, requested. A restart by a lease is an
// ordinary start: it uses Upgraded if the node was upgraded, and no other variant.
//
// Each node's /etc/hosts lists localhost, every node including spares, and the clients' address as
// clients.invalid. The name server of a node with a Hostname is its own loopback address, so no
// other lookup leaves the run: it fails immediately in the local world, and after a second on Docker
// 20.10. Such a node reaches outside services by their addresses.
//
// [World.RunCommand] uses the engine's exec call. In the local world, the command joins the
// namespaces and control groups of the node's main process. pause:sigstop does not stop a command.
//
// A holder has the capability FOWNER, to read its node's assertions from the volume at /.assay-assertions. Their times
// are up to 100 ms late, or more if the server writes many events.
//
// # Warm clusters
//
// With [StartWarm], successive worlds of one size share the network and all agents except those
// of clocks. These are named assay-RUN-ROLE. Each world has new node containers, NAME-RUN-USE-nodeN, and with
// them new logs, clocks, cgroups and plain volumes. All have the same label assay.run, so one reaper guards them.
//
// [World.Close] removes the resources with its own label assay.use, and resets each agent that it used. The agents
// remove their rules, empty the faulty disks and the assertions, and destroy the remaining TCP connections, for which
// a holder has NET_ADMIN. Each then executes its program again, and has no role until a world needs it. The kernel's
// statistics, neighbour caches and connection tracking are not reset.
//
// The cluster is removed instead in these cases:
//
//   - The world has a loss or did not start, or an agent was stopped while it was idle.
//   - A node or a job has added capabilities, or has changed a file that it shares with its holder, such as /etc/hosts.
//   - The faulty disks do not use FUSE, or a data directory has extended attributes.
//   - A connection remains, as it does without the kernel option INET_DIAG_DESTROY, or any other step fails.
//   - The next world has different host names, ports or data directories.
//
// # Partitions
//
// Cuts are a set of address pairs in one nftables table of the bridge family, replaced in one
// transaction. The rules act before connection tracking, so established connections stall too. The
// table counts the nodes' own packets on each link before and after the cut. Probes travel between
// holders and are counted separately. The receiver is queried over its own channel, so one-way cuts
// are detected.
//
// If the kernel lacks NF_TABLES_BRIDGE, or the bridge is not in the engine host's network
// namespace, each node's namespace gets an agent with the same rules, and the run logs this. A
// packet is then counted and dropped at its receiver, or at its sender if it goes to a client. The
// links of one partition then change concurrently instead of atomically.
//
// Without nftables dynamic sets with counters, partitions are verified by probes only. Without the
// table flag owner (Linux 5.12), the agent removes the table instead of the kernel, and cuts still
// expire. Without the sysctl net.ipv4.tcp_rto_max_ms, TCP may take several seconds longer to resume
// after a partition.
//
// # Link faults
//
// A rule in the receiver's namespace passes the packets of impaired links to an NFQUEUE, where an
// agent delays, drops, corrupts or copies them, or substitutes a reset. The queue holds 65,536
// packets and drops the excess. The kernel counts packets that bypass it. Link agents start before
// the first operation, and only in runs with link faults.
//
// A message is an IPv4 packet: a datagram, an acknowledgement, or up to 64 KiB of TCP data. The
// seed does not determine which packets are affected. The kernel's TCP often repairs a loss in less
// than 200 ms, and slows down under loss and reordering. The evidence counts what reached the
// node's kernel, so duplicate and reorder are verified even where TCP hides them, and a reset
// counts when the receiver's kernel ends a connection. Reported delays are the time spent in the
// queue.
//
// Clients are the network's gateway and every outside address that a node speaks TCP with, which
// covers published ports and external services. The engine's port proxy still accepts connections
// to a node that is cut off.
//
// If the kernel has netem (Linux 5.12 with NET_SCH_NETEM, IFB and NFT_FWD_NETDEV), link:delay
// between nodes uses it through ifb devices, and the evidence ends in "by netem". The lease is the
// timeout of the rule that forwards to the device. The agent times packets by kernel timestamps,
// and a packet that bypasses netem contradicts the fault. TCP does not retransmit a segment that
// netem holds. Other variants and client links always use the queue, because netem cannot target
// the first message, reset a connection, or bound its buffer by time. Queue delays can exceed the
// request while the agent waits for a processor. The netem path is tested on Linux 6.1 in QEMU,
// without an engine.
//
// The delay between zones always uses queues of its own, and begins once the nodes have started. If the
// clients have a zone, the harness's own requests are delayed too, which lengthens the reported time to converge.
//
// # Processes and resources
//
// kill:stop sends the image's STOPSIGNAL, or SIGTERM, to the main process. As process 1, it
// receives the signal only if it has a handler. The fault is verified if the process exits before
// SIGKILL, or handles or blocks the signal. A shell that starts the server without exec does none
// of these. If the main process is tini, dumb-init or catatonit, its child is examined instead.
//
// pause uses the cgroup freezer. pause:sigstop signals the main process and its descendants,
// parents first, until no thread runs. CPU and memory limits are written to the node's cgroup.
// Under a memory limit a node first loses its page cache and swaps. If it still does not fit,
// cgroup v2 kills it. Cgroup v1 rejects such a limit, so the node gets the lowest accepted one and
// is killed when it needs more. Whole runs are tested on cgroup v1; the v2 code is tested on Linux
// 6.1 without an engine. resource:files lowers each soft limit with prlimit and counts EMFILE
// results with a BPF program, which does not see io_uring.
//
// A pause is verified if the node spends no time in user mode and causes no page fault. The kernel
// samples that time every 1 to 10 ms.
//
// # Clocks
//
// An agent replaces clock_gettime, gettimeofday and time in the vDSO of each of the node's
// processes, so the language and the linking mode do not matter. Only wall-clock time changes.
// Before a run with clock faults, each clock is set to the true time this way, which detects
// missing support early. Clock faults need an amd64 or arm64 engine, 64-bit processes without a
// debugger, a writable /proc/PID/mem, and about 500 free bytes in the vDSO.
//
// A process that makes these system calls directly is traced with ptrace during the fault. That
// needs PTRACE_GET_SYSCALL_INFO (Linux 5.3); without it, the process keeps the true time and the
// run is unknown. Every process is traced until it has used the vDSO. For a process that uses both
// ways, set [node.Container.ClockSyscalls].
//
//   - The fault is unverified unless some process of the node reads the clock in the second before
//     healing. This affects idle programs, and strobes whose period matches the program's readings.
//   - When a node restarts during the fault, a further agent polls for its first process, and patches the programs
//     of the first 200 ms before they begin. If that agent is late or may not trace the runtime, and for adopted
//     containers and direct system calls, the node has the true time until its own agent runs. A later child
//     program has it for up to 20 ms.
//   - File timestamps and waits for an absolute time, such as pthread_cond_timedwait by default,
//     use the true time.
//
// Package agent/internal/vdso lists the side effects on the process.
//
// # Disks
//
// With [Config.FaultyDisks], a FUSE file system is mounted at each node's DataDir and shows the
// image's content there. The mounts are in a volume that the engine unmounts when their agent ends.
// No fault reaches a mount below DataDir, so such a run rejects an image that declares a VOLUME
// there, and every run rejects [node.Container.Mounts] there.
//
// On a power loss, the nodes' syncs stop completing, their packets are dropped until restart, they
// are killed, and unsynced data is discarded. fsync, fdatasync, O_SYNC, O_DSYNC, msync, syncfs,
// sync and an age of 5 s make a write durable. The evidence counts only the nodes' own lost writes.
// These things differ from a real machine:
//
//   - The kernel does not forward sync(2) and syncfs(2) to FUSE. They are detected through a page
//     that is kept dirty. They never fail or wait, and lie only without files=. Any sync(2) on the
//     engine's machine, and the kernel's write-back about every 30 s, syncs all nodes. The evidence
//     reports how often.
//   - Punching a hole, or truncating by more than 64 MiB or after a failed sync, is durable
//     immediately, with the file's earlier writes. Owners and permissions are too. Files outside
//     DataDir and ExtraDataDirs lose nothing; [World.DiskUse] reports those that seem to hold data.
//   - The kernel survives. It sends the data left in old connections and then closes them when
//     power returns, or immediately if links cannot be cut.
//   - The seed does not determine what bitflip and zero corrupt. The page is evicted from the
//     cache, so open and mapped files see the damage immediately.
//   - The kernel may split a write at a page boundary, so power:prefix can keep part of a write.
//   - Reads from the page cache do not fail. Uncached mapped memory fails with SIGBUS, which counts
//     as an exit on a disk error.
//   - A sync does not wait for the real disk, so latencies differ from other runs. A slow sync ends
//     when its node is paused.
//   - O_TMPFILE and extended attributes other than user.* are unsupported. A rollback leaves the
//     attributes of existing directories alone. fstat of a removed directory fails with ESTALE.
//
// Until an fsync of their file, a power loss can undo the attributes user.* like changes of names. fdatasync does not
// guarantee them.
//
// The FUSE disk also counts the sites of files. When a node triggers a trap, that call and all its further changes and
// syncs block until it is killed. Its other threads can still send messages, write to mapped memory, change modes and
// times, and call sync(2). Mapped writes and unlinked files have no sites, and a write that the kernel splits has several.
//
// The FUSE disk is tested with Go programs, and has been tried with SQLite in WAL and journal
// modes.
//
// # Files outside the data directories
//
// The files that remain at the end of a run are classified by name, time and first bytes. These do not
// count as data:
//
//   - Sockets, empty files, pid, lock and .tmp files, and core dumps.
//   - Text logs with severity levels, start-up messages or HTTP request lines, or a name such as
//     access.log. Reads are not observed, so a text journal with such words is mistaken for a log,
//     unless its name has a word such as wal or journal.
//   - Other text that was last written while the node was starting.
//   - Files in /tmp, /var/tmp, /run and /var/cache, except other logs and paths with a word such as
//     wal, raft or data.
//
// # Disks without FUSE
//
// If FUSE cannot be mounted, each node gets a 4 GiB ext4 file system on a loop device (Linux 5.8).
// A power loss kills the node, shuts the file system down without flushing its journal, and mounts
// it again. Only plain power is supported, and never during a sync. The kernel decides what is
// lost, usually all unsynced data younger than 30 s. Each page that differs afterward counts as a
// lost write, and a trial file must be gone. Without FUSE the nodes' calls are invisible, so writes
// are inferred from file sizes and modification times, polled every 20 to 500 ms.
// [Config.DiskMechanism] selects a mechanism explicitly.
//
// If nothing can be mounted, or mounts do not propagate between containers, Go programs can use an
// undo log. System.Image is called again, and package gobuild builds with an overlay of package syscall
// that logs the old content before each write and pwrite. A sync empties the log, and an agent
// rolls it back after a power loss. Only plain power is supported, and data is kept when in doubt,
// so this mechanism finds fewer bugs:
//
//   - Names, truncations, O_DIRECT, mapped memory, writev and copy_file_range are not undone. sync,
//     syncfs, msync and truncate by name make all files durable. ftruncate, fallocate, the unlogged
//     ways to write, sync_file_range, a failed sync and a log of 64 MiB make the file's earlier
//     writes durable.
//   - If the program cannot keep its log (no descriptors, no space, chroot), nothing is lost and
//     the fault is unverified. A program that hides /.assay-undo by Landlock or pivot_root would
//     lose synced data and needs another mechanism.
//   - The run is rejected if the image has any other program, or one that calls unix.Sync. io_uring
//     and AIO fail with ENOSYS. Synchronous writes by RawSyscall, and syncs from assembly
//     (including unix.SyscallNoError) or by a program in Container.Mounts, are neither seen nor
//     rejected. Select another mechanism for such a system.
//   - Overwriting through a write-only descriptor releases the process's F_SETLK locks on the file.
//   - The build needs the go command and a GOROOT outside the module cache, and first recompiles
//     nearly everything. It supports amd64 and arm64 and is tested on amd64.
//
// # Adopted containers
//
// With a [backend.Adopter], the nodes are the user's containers, and each owns its network namespace. Holders then
// only exchange probes, from addresses of their own that are cut together with the nodes'. The counts of the nodes'
// own packets verify the rest. A link agent joins its node's namespace, and is replaced after a restart. Package
// subject/adopt lists the limits.
//
// # Leases
//
// Every fault is a lease that outlasts its planned duration by 10 s. The kernel expires cuts and
// link faults; packets that a link agent holds when it dies are lost. A wrong clock contains its
// own expiry. Agents undo clock faults, resource limits and SIGSTOP when the harness disconnects.
// The harness keeps the leases of kill, power, pause and disk faults.
//
// # Interference
//
// [World.Crashes] reports nodes that ended although nobody asked the engine to stop them.
// [World.Losses] reports damage to the world itself:
//
//   - If a partition, link or clock agent ends, or someone else undoes a fault (docker unpause,
//     docker start), the run continues and the affected faults are unverified.
//   - If a holder, the disk or process agent, the reaper or the engine connection is lost, or
//     someone else kills, restarts, pauses or removes a node, the run ends with exit status 3. So
//     does a run whose harness stalls for more than 3 s.
//
// Docker repeats the events of a short pause or resumption, so an outside pause or resumption
// within 5 s of the run's own is not reported. A node that works while it should be paused still
// fails verification. Once the cluster may be gone, no operation is sent to its addresses, which
// may belong to another run by then.
package realworld
