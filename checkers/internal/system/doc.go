// Package system checks claims about the system rather than about values: that it answers
// ([AvailableWith], [ServesBySideWith], [ProgressesWith]), recovers ([RecoversWith]), converges
// ([CheckConverges]) and does not crash ([CheckNoCrash]). [TestedWith] checks whether the run did
// enough to support any verdict.
//
// # Recovery
//
// The bound of recovers starts with the recovery phase, when every fault is healed and every restarted
// node is ready. The time for which a slow disk's sync may still block calls is added. The phase
// continues until every node has served every kind of operation or the bound has passed.
//
// An imported history may have faults in its recovery phase. The bound then starts again after each. If it
// has no phases, the bound starts when its last fault is healed. Such a file does not say why an operation
// failed or whether a node may stay down, so failures that conflicts or damaged files may explain leave the
// claim unknown. So do late failures of operations that name no node.
//
// The claim is broken only if calls fail up to the bound, so a history whose clients stop earlier is
// unknown. A violation needs at least three failed calls of one kind at one node. If calls also fail
// at the recovered nodes, as they do under contention, it needs enough that chance would produce them
// once in 10⁹ times.
//
// A correct store may refuse some operations, so these rules apply:
//
//   - Read-only and writing transactions are separate kinds. One commit anywhere is enough, because a replica may
//     refuse writes. If several nodes committed before the faults, each must commit again.
//   - Locks, updates of a custom model and blocking removals may wait, and must succeed only once.
//   - Keys that the load has left are checked only by the final reads. A single key may reject a compare-and-set or a
//     further sibling, and any operation after a fault that damages files.
//   - A limit on siblings explains no failed write of an empty key, and none that replaces the only value of its key.
//   - Absent keys count as one key for reads. If no node accepts the first change of a key within the bound, the claim
//     is unknown, because a store may have limits.
//
// # Progress
//
// progresses examines every interval in which no fault begins or ends and no more nodes are faulty
// than the setting survives. A node outside the largest connected group is faulty, and so are both
// ends of a cut link inside that group. The system is stuck if all reads or all writes, at one healthy
// node or on one key, fail for three operation timeouts and in at least four calls.
//
// A system may need to elect a leader first, so an outage is a violation only if it also exceeds the
// recovery bound, less one timeout at each end. A shorter outage is accepted if service resumes, and
// makes the claim unknown if the interval ends first. If such calls fail occasionally throughout the
// interval, the same 10⁻⁹ threshold applies: five consecutive failures if one call in a hundred fails,
// and ten if one in eight does. With fewer, the claim is unknown. An interval shorter than four
// timeouts decides nothing, because the last of the calls could not have timed out.
//
// # Overload
//
// In the docker and local worlds, the runner records how late its own timer fires, and on Linux the CPU
// pressure, the number of runnable tasks, and those of its own syncs that take at least 100 ms. The lost
// time is how long a busy task would have waited with an equal share of the CPUs: at most the pressure,
// and at least the timer's delay or the slow syncs. A missed bound is unknown, with the code
// overloaded, only in these cases:
//
//   - A node served late, and met the bound without the lost time.
//   - A node never served or replicas never converged, and less than a quarter of the bound remains
//     without the lost time. Replicas that serve every request before and after the wait lose only the
//     timer's delay or the slow syncs, unless less than one operation's timeout would remain.
//   - Too many calls failed, and the violation depends on seconds with a single delay, or slow syncs,
//     of a fifth of the operation timeout. During a fault, only timeouts qualify.
//
// Overload excuses no claim of a run that breaks no-crash. A remote Docker host is not measured, and
// load that the nodes cause is not distinguished from other load. The syncs go to /var/tmp for docker,
// and to the directory for temporary files for local, so they miss an engine with a disk of its own.
//
// # Disk faults must reach the data
//
// A power or disk fault counts only if one of its nodes keeps data in the affected files. Writes before
// the load are ignored, as are those in the first second after a restart (or as long as the first start
// took), and files that survive a restart but are never read. The rest must amount to 4 bytes per
// acknowledged write, or one file write per two acknowledged writes. At least three file writes are
// required, unless the load was smaller.
//
// A node that acknowledged nothing is held to an equal share of all writes, excluding times when it was
// down, starting or not a member. In a simulated world, power also counts on a node without files,
// and needs no minimum number of file writes.
// account.json has the figures under disks.
//
// # Logs and invariants
//
// Log patterns are matched from the first start on and across restarts, which does not change a run. If
// several forbidden patterns match, the failure belongs to the first that is listed. The claim is
// unknown if a log is empty or could not be read completely. In the real worlds, a line's time is when
// it was received, which is late if the server buffers its output.
//
// Invariants are read from the start of the load until the replicas have settled, and a state between
// two readings is not seen. Reading adds load, so a new invariant changes simulated histories.
package system
