package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A World is a running cluster and the mechanisms for injecting faults into it. Nodes are numbered
// from 0. Methods may be called concurrently from any task of the world's Executor. Times are on
// the clock of Executor.Now.
type World interface {
	Executor

	// Name is "sim", "program", "docker" or "local".
	Name() string
	// System returns the system under test.
	System() System
	// Nodes returns the initial cluster size. Spares returns the number of nodes that may join
	// later. Spares are numbered after the initial nodes, and have a network address, an empty disk,
	// and no process before Start.
	Nodes() int
	Spares() int
	// Supports returns nil if the world has the capability on this machine. Otherwise the error
	// explains what is missing, and the consequence.
	Supports(c Capability) error

	// Cut drops everything sent over the given links, until Restore is called with the same id or
	// the lease expires. Cuts with different ids overlap: a link is open when no id cuts it.
	Cut(ctx context.Context, id string, links []Link, lease time.Duration) error
	// Restore ends the cuts with one id. An unknown id is not an error.
	Restore(ctx context.Context, id string) error
	// SetLink sets the impairment of a link. The zero Impairment heals it. Messages in transit are
	// not affected.
	SetLink(ctx context.Context, l Link, i Impairment, lease time.Duration) error

	// Kill ends a node's process as SIGKILL does, and returns when it has exited. The machine keeps
	// running: written data survives, and connected peers are notified. Start restarts the process
	// with the same disk and address, and returns when it is running, possibly before it is ready.
	// The world restarts it when the lease expires.
	Kill(ctx context.Context, node int, lease time.Duration) error
	Start(ctx context.Context, node int) error
	// Terminate asks a node's process to exit, as SIGTERM does, and kills it after the grace period.
	// It returns how the process exited, which is a Crash only if it [Panicked]. The node is then in
	// the same state as after Kill.
	Terminate(ctx context.Context, node int, grace, lease time.Duration) (Ending, error)
	// LosePower powers off the machines of the nodes simultaneously, and returns when they are off.
	// Their processes end, loss selects the unsynced data that is dropped, and peers are not
	// notified. The world chooses the moment: for [LoseAny], often during a sync within some tens of
	// milliseconds; otherwise, a moment at which data is lost, if one occurs within half a second
	// (a few seconds for [LoseReordered]).
	// Start and lease expiry work as after Kill.
	LosePower(ctx context.Context, nodes []int, loss PowerLoss, lease time.Duration) error

	// Wipe ends a node's process, if it has one, and erases its disk. The node becomes a spare. Wipe
	// is permanent and has no lease.
	Wipe(ctx context.Context, node int) error

	// Pause freezes a node's process in a way that the process cannot detect.
	Pause(ctx context.Context, node int, lease time.Duration) error
	// Suspend pauses all processes of a node with SIGSTOP. In a world with a kernel, they can detect
	// this afterwards by SIGCONT and by calls that return EINTR.
	Suspend(ctx context.Context, node int, lease time.Duration) error
	// Resume ends a Pause or a Suspend.
	Resume(ctx context.Context, node int) error

	// SetLimit limits a resource of a running node, replacing any earlier limit. The zero Limit or a
	// restart removes it. A node that exited because of a limit is restarted when the limit is
	// lifted. After limiting descriptors, the world connects to the node once, because a server
	// whose clients stay connected might never need a new descriptor.
	SetLimit(ctx context.Context, node int, l Limit, lease time.Duration) error
	// Pressure returns the effect of the current limit on a node.
	Pressure(ctx context.Context, node int) (Pressure, error)

	// SetClock changes a node's wall clock, or its monotonic clock and timers. With the zero Clock,
	// the wall clock shows the true time, and the monotonic clock continues from its current value
	// at the true rate. The setting survives a restart.
	SetClock(ctx context.Context, node int, c Clock, lease time.Duration) error

	// SetDisk sets the faults of a node's disk. The zero Disk heals it. Corrupted data stays
	// corrupted until the node overwrites it.
	SetDisk(ctx context.Context, node int, d Disk, lease time.Duration) error
	// AlterDisk changes a node's files permanently and durably; it has no lease. It fails while the
	// node has a process, unless it only takes a snapshot.
	AlterDisk(ctx context.Context, node int, a Alteration) (Damage, error)

	// Status returns the state of a node's process, as the world observes it.
	Status(ctx context.Context, node int) (Status, error)
	// Probe sends probes over all the links at once, and reports which arrive. The nodes' processes
	// need not be running.
	Probe(ctx context.Context, links []Link) ([]bool, error)
	// ClockOffset reads a node's wall clock through its process. It returns the offset from the true
	// time, and an error bound of half the round trip.
	ClockOffset(ctx context.Context, node int) (offset, within time.Duration, err error)
	// ProbeDisk tests a node's disk. The node's process need not be running.
	ProbeDisk(ctx context.Context, node int) (DiskProbe, error)
	// Traffic returns, for each link, counts of the system's own messages since the world started,
	// excluding probes. The error is errors.ErrUnsupported if the world cannot count them.
	Traffic(ctx context.Context, links []Link) ([]Traffic, error)
	// Carried returns counts of the system's own messages on a link since it was last set, by
	// SetLink or by lease expiry.
	Carried(ctx context.Context, l Link) (Carried, error)
	// Felt returns what a node's processes have observed of their machine since the world started.
	// The error is errors.ErrUnsupported if the world cannot measure that.
	Felt(ctx context.Context, node int) (Felt, error)
	// Crashes returns, in time order, the processes that failed to start or ended other than by
	// Kill, Terminate or Wipe. Times are on the executor's clock.
	Crashes(ctx context.Context) ([]Crash, error)
	// Losses returns the failures of the world itself in time order, on the executor's clock. It
	// does not block. No loss is recorded once the world begins to close.
	Losses() []Loss
	// Log returns the node's log so far.
	Log(ctx context.Context, node int) ([]byte, error)

	// Close stops the cluster and releases all its resources.
	Close(ctx context.Context) error
}

// Link is one direction between two nodes, or between a node and the [Clients].
type Link = history.Link

// Clients represents all clients at one end of a [Link]. Such links can be cut, impaired and
// counted, but not probed. A link to the clients carries the replies.
const Clients = history.Clients

// Clock describes the fault of one of a node's clocks.
type Clock struct {
	Offset time.Duration // added at once
	Drift  float64       // +0.01 gains 1 % from now on
	// Period, if not zero, makes a wall clock strobe: it alternates between wrong and correct, for
	// one Period each.
	Period time.Duration
	// Monotonic selects the monotonic clock, which drives timers, instead of the wall clock. Offset
	// must then not be negative.
	Monotonic bool
}

func (c Clock) String() string {
	text := fmt.Sprintf("offset %v, drift %+g", c.Offset, c.Drift)
	if c.Period != 0 {
		text += fmt.Sprintf(", flips every %v", c.Period)
	}
	if c.Monotonic {
		return "monotonic, " + text
	}
	return text
}

// DiskProbe is the result of probing a node's disk.
type DiskProbe struct {
	Disk               // the current faults
	Sync time.Duration // how long a sync took
	// Spoiled is the number of records corrupted since the world started.
	Spoiled int
	// Spared counts the power losses in which all of a test write survived, although it was made
	// just before and not synced. It should be 0.
	Spared int
	// Mechanism names the disk implementation, if the world has several.
	Mechanism string
}

// Traffic counts the system's own messages on one link: those sent, and those that reached the
// other node, whether or not a process received them. The rest were dropped or are in transit.
type Traffic struct{ Sent, Delivered uint64 }

// Felt is what a node's processes observed of their machine, which is the evidence that a fault
// affected them. Counters only increase, so faults compare two readings.
type Felt struct {
	// ClockReads counts readings of the wall clock. ClockOffset is the offset of the latest reading
	// from the true time.
	ClockReads  uint64
	ClockOffset time.Duration
	// MonotonicAt is when the monotonic clock was last read, on the executor's clock. MonotonicLead
	// is how far that reading was ahead of an unskewed clock.
	MonotonicAt   int64
	MonotonicLead time.Duration
	// Signals counts the signals that a process handled, ignored or was ended by.
	Signals uint64
	// Syncs counts sync calls, and SyncTime is their total duration.
	Syncs    uint64
	SyncTime time.Duration
	// SlowSyncs and SlowSyncTime are the same for the syncs that a slow disk delayed.
	SlowSyncs    uint64
	SlowSyncTime time.Duration
	// IgnoredSyncs counts the syncs that the disk acknowledged but did not perform.
	IgnoredSyncs uint64
	// Unsynced counts the writes that were not durable at a power loss.
	Unsynced uint64
	// Lost counts the writes that were lost when the process was killed or the machine lost power.
	Lost uint64
	// LostBytes counts the lost bytes of those writes. A torn write loses only some of its bytes.
	LostBytes uint64
	// UnsyncedNames counts the creations, renames and removals that were not durable at a power
	// loss. LostNames counts those that were undone.
	UnsyncedNames, LostNames uint64
	// Damaged counts the stored records, pages or files that differed from what was written, and
	// DamagedBytes the bytes that differed.
	Damaged, DamagedBytes uint64
	// Failed and Served count failed and successful disk calls, indexed by [DiskCall]. Both are zero
	// in a world that lacks [CanFailDisk].
	Failed, Served [diskCalls]uint64
	// Hung counts the calls that a hanging disk has blocked, and Resumed those of them that have
	// continued since.
	Hung, Resumed [diskCalls]uint64
}

// Status is the state of a node's process.
type Status struct {
	Up          bool
	Paused      bool
	Incarnation uint64 // differs after every restart
	// Work increases while the process runs (instructions, CPU time or events handled). It is
	// constant while the process is paused or down, unless the world reports UserWork.
	Work uint64
	// UserWork, if not 0, is a coarser counter that increases only when the process executes its own
	// code. A real kernel also charges CPU time to a frozen process, whenever a signal wakes it.
	UserWork uint64
}

// Capability names a feature that not every world supports.
type Capability string

// The capabilities.
const (
	CanCut  Capability = "cut"
	CanKill Capability = "kill"
	// CanLosePower: unsynced data can be dropped.
	CanLosePower Capability = "lose power"
	CanPause     Capability = "pause"
	CanClock     Capability = "clock"
	// CanChooseLoss: the data that a power loss drops can be selected; see [PowerLoss].
	CanChooseLoss Capability = "choose loss"
	// CanRot: stored records can be corrupted. CanDelayDisk: syncs can be delayed.
	CanRot       Capability = "rot"
	CanDelayDisk Capability = "delay disk"
	// CanIgnoreSyncs: a disk can ignore syncs. CanAlterDisk: files can be truncated and rolled back.
	CanIgnoreSyncs Capability = "ignore syncs"
	CanAlterDisk   Capability = "alter disk"
	// CanFailDisk: calls to a disk can fail, with EIO or ENOSPC.
	CanFailDisk Capability = "fail disk"
	// CanHangSyncs: syncs can block until the fault ends. CanHangCalls: so can reads and writes.
	CanHangSyncs Capability = "hang syncs"
	CanHangCalls Capability = "hang calls"
	// CanInterruptBoot: the world is a [BootInterrupter].
	CanInterruptBoot Capability = "interrupt boot"
	// CanChooseMoment: the world is a [MomentKiller].
	CanChooseMoment Capability = "choose moment"
	// CanAimAtSites: the world is a [SiteWorld] or a [SiteHolder].
	// CanDelayFailpoints: its nodes also have failpoints.
	CanAimAtSites      Capability = "aim at sites"
	CanDelayFailpoints Capability = "delay failpoints"
	// CanSkewTimers: the monotonic clock can be changed.
	CanSkewTimers Capability = "skew timers"
	// CanCutClients: the links of the [Clients] can be cut, and their traffic counted.
	CanCutClients Capability = "cut clients"
	// CanImpair: messages can be delayed, lost, corrupted, throttled and reordered. CanDuplicate: they can
	// arrive twice. CanReset: connections can be reset.
	CanImpair    Capability = "impair"
	CanDuplicate Capability = "duplicate"
	CanReset     Capability = "reset"
	// CanTerminate: a process can be asked to end.
	CanTerminate Capability = "stop"
	// CanSuspend: processes can be paused by SIGSTOP.
	CanSuspend Capability = "suspend"
	// CanReconfigure: the system's membership can be changed; see [CheckReconfigurable].
	CanReconfigure Capability = "reconfigure"
)

// Exposure is a moment at which a response to a client depends on fewer than half of a key's
// replicas. It is not a violation, and some stores allow it by design. A hunt can target those
// replicas with a fault at that moment to cause one.
type Exposure struct {
	At  int64 // nanoseconds of the world's time
	Key string
	// Name describes the exposure without naming a node or key, for example "copies:1 of 3 synced
	// when told".
	Name string
	// Holders are the nodes that have the data, Unsynced those that would lose it in a power loss,
	// and Others the remaining running nodes, each in ascending order. All are empty if no fault
	// could remove the data.
	Holders, Unsynced, Others []int
}
