// Package lifecycle is the node lifecycle of the simulated worlds, sim and program. It validates
// faults, ends each fault when its lease expires, restarts nodes and records their crashes.
//
// A world implements [Machine] and [Network], which apply a change immediately and know nothing
// of leases, and embeds a [Cluster] as its [Controls].
//
// A node is in one of these states:
//
//	state     entered by                          left by
//	up        the end of the boot delay; Resume   any fault below
//	paused    Pause                               Resume, or the lease expires: up
//	stopping  Terminate                           the process exits, or the grace period ends: down
//	down      Kill, LosePower                     Start, or the lease expires: booting
//	crashed   the process exits unasked           Start, [Node.Restart]: booting
//	wiped     Wipe; the initial state             Start: booting
//	booting                                       the boot delay ends: up
//
// Kill, LosePower and Wipe apply in every state. Clock, disk and link faults are independent of
// the state, except that Wipe ends a disk fault. A fault replaces the lease of an earlier fault of
// the same kind on the same target.
//
// Events of one instant run in the order in which they were scheduled, so the order of the calls
// to the machine and to the loop in this package is part of every seeded run.
package lifecycle
