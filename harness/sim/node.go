package sim

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A System is a system under test whose nodes can run in the simulator.
type System interface {
	harness.System
	// Boot creates the node that runs on h. It is called when the cluster starts and at every restart,
	// with the data that survived on h.Disk(). An error at the first start fails the run. After a
	// restart, an error leaves the node down and the run continues.
	Boot(h Host) (Node, error)
}

// A Node is the deterministic core of one node: a state machine without I/O, goroutines, clock or
// global randomness. It acts only through its Host and only during these calls, which never
// overlap. A panic crashes the node, and the run continues: see [harness.Crash].
type Node interface {
	// Receive handles a message from a different node. It must not modify the message unless
	// Host.Shared is false.
	Receive(from int, msg any)
	// Request handles a client request. The node answers at most once, by Host.Reply with the same id.
	Request(id uint64, req any)
	// Wake is called at the time given to Host.WakeAt.
	Wake()
	// Synced is called when a Disk.Sync completes.
	Synced(token uint64)
}

// Host is the machine that a node runs on.
type Host interface {
	// ID returns the node's number, and Nodes the initial size of the cluster. Nodes with higher
	// numbers are spares.
	ID() int
	Nodes() int
	// Now returns the node's monotonic clock: the time since the host was created, including downtime.
	// A fault may make it drift or jump forward, but it never goes back.
	Now() time.Duration
	// Wall returns the node's wall clock in Unix nanoseconds, including any offset and drift.
	Wall() int64
	// Rand is seeded from the run's seed, the node and its incarnation.
	Rand() *rand.Rand
	// Send sends a message to a different node. The message may be lost, delayed, duplicated or
	// reordered. A node must not send to itself.
	Send(to int, msg any)
	// Shared reports whether a received message may still be in use elsewhere, because of duplication
	// or tracing. If it is false, the receiver may modify the message.
	Shared() bool
	// Reply answers a client's request. Unknown ids are ignored: the
	// client may have gone.
	Reply(id uint64, resp any)
	// WakeAt schedules a call of Wake for the given value of Now. A second call replaces the first, and
	// a negative time cancels it.
	WakeAt(at time.Duration)
	// Disk returns the machine's disk. Synced data survives kills and power losses.
	Disk() *Disk
	// Mark records that the node reached a code path of interest, such as "ballot-lost". Use constant
	// names. Mark does not change the run; see [World.Reached].
	Mark(name string)
	// Logf writes a line to the node's log, stamped with the time.
	Logf(format string, args ...any)
}
