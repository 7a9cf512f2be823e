package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A World is a running cluster and what can be done to it: mechanism, no
// policy. Nodes are numbered from 0. Methods may be called from any task of
// the world's Executor, concurrently. Times are on the clock of Executor.Now.
type World interface {
	Executor

	// Name is "sim", "program", "docker" or "local".
	Name() string
	// System is what runs in it.
	System() System
	// Nodes is how many nodes the cluster begins with. Spares is how many may
	// come later: they have the numbers after those, a place in the network
	// and an empty disk, and no process before Start.
	Nodes() int
	Spares() int
	// Supports says whether the world can do something here and now; the
	// error tells what is missing, and what it costs.
	Supports(c Capability) error

	// Cut drops everything sent over the given links, until Restore is
	// called with the same id or the lease is over. Cuts of different ids
	// overlap: a link is open when no id cuts it.
	Cut(ctx context.Context, id string, links []Link, lease time.Duration) error
	// Restore ends the cuts of one id. Unknown ids are no error.
	Restore(ctx context.Context, id string) error
	// SetLink changes what is wrong with a link that still carries messages; under
	// the zero Impairment it is healthy. What is on its way is not affected.
	SetLink(ctx context.Context, l Link, i Impairment, lease time.Duration) error

	// Kill ends a node's process at once, as SIGKILL does, and returns when
	// it is gone. Its machine goes on: what the process has written stays, and
	// those who are connected to it are told. Start runs it again on the same
	// disk and address, and returns when the process runs (not: when it serves).
	// When the lease is over the world starts it by itself.
	Kill(ctx context.Context, node int, lease time.Duration) error
	Start(ctx context.Context, node int) error
	// Terminate asks a node's process to end, as SIGTERM does, and kills it if it is still
	// there after the grace period. It returns when the process is gone, with how it
	// has ended, which is a Crash only if it has [Panicked]. From then on all is as after Kill.
	Terminate(ctx context.Context, node int, grace, lease time.Duration) (Ending, error)
	// LosePower switches the machines of some nodes off, all at the same moment, and
	// returns when they are. Their processes are gone, and so is what loss says of that which
	// was not synced. Nobody is told. The world chooses the moment: for [LoseAny] often one
	// in the middle of a sync, some tens of milliseconds away; for the others one at which
	// they take something, if that comes within half a second. Start and the end of the
	// lease are as after Kill.
	LosePower(ctx context.Context, nodes []int, loss PowerLoss, lease time.Duration) error

	// Wipe ends a node's process, if there is one, and takes its disk away.
	// The node is a spare then. This is no fault that heals: it has no lease.
	Wipe(ctx context.Context, node int) error

	// Pause stops a node's process from running, without its noticing.
	Pause(ctx context.Context, node int, lease time.Duration) error
	// Suspend is Pause by SIGSTOP, to all processes of the node. They can notice that
	// afterwards, where there is a kernel: by SIGCONT, and by calls that return EINTR.
	Suspend(ctx context.Context, node int, lease time.Duration) error
	// Resume ends both.
	Resume(ctx context.Context, node int) error

	// SetLimit makes a resource scarce for a node that runs, in place of the limit before.
	// The zero Limit gives it back what it had, and so does a restart. A node that has ended
	// over a limit is started again when that is lifted. After limiting descriptors the world
	// connects to the node once: a server whose clients stay connected might never need one.
	SetLimit(ctx context.Context, node int, l Limit, lease time.Duration) error
	// Pressure tells what the node has met of the limit in force.
	Pressure(ctx context.Context, node int) (Pressure, error)

	// SetClock changes one of a node's clocks: the wall clock, or the monotonic
	// one with its timers. Under the zero Clock the former tells the true time,
	// and the latter goes on from where it is at the true rate: it never goes
	// back. A restarted node keeps the clock in force.
	SetClock(ctx context.Context, node int, c Clock, lease time.Duration) error

	// SetDisk changes what is wrong with a node's disk; the zero Disk is a
	// healthy one. What was spoiled by then stays spoiled until the node writes
	// it again.
	SetDisk(ctx context.Context, node int, d Disk, lease time.Duration) error
	// AlterDisk changes a node's files for good, and makes them durable: it has no lease.
	// It fails while the node has a process, unless it only takes a snapshot.
	AlterDisk(ctx context.Context, node int, a Alteration) (Damage, error)

	// Status is the truth about a node's process, as the world sees it.
	Status(ctx context.Context, node int) (Status, error)
	// Probe sends probes over the links, from one node's place in the
	// network to another's, all links at once, and says which arrive. It
	// needs neither node's process.
	Probe(ctx context.Context, links []Link) ([]bool, error)
	// ClockOffset reads a node's wall clock through the node's process and
	// gives its difference from the true time, and how far the true
	// difference may be from that (half of the reading's round trip).
	ClockOffset(ctx context.Context, node int) (offset, within time.Duration, err error)
	// ProbeDisk tries a node's disk. It needs no process.
	ProbeDisk(ctx context.Context, node int) (DiskProbe, error)
	// Traffic tells what became of the system's own messages on the links, all
	// since the world began: probes are not among them. The result is parallel to
	// links. The error is errors.ErrUnsupported where the world cannot count.
	Traffic(ctx context.Context, links []Link) ([]Traffic, error)
	// Carried tells how the system's own messages have fared on a link since it
	// was last set, by SetLink or by the end of a lease.
	Carried(ctx context.Context, l Link) (Carried, error)
	// Felt tells what a node's own processes met of their machine, all since the
	// world began. The error is errors.ErrUnsupported where the world cannot see
	// that.
	Felt(ctx context.Context, node int) (Felt, error)
	// Crashes are the processes that ended, or could not start, though nobody had
	// asked for it with Kill, Terminate or Wipe: all so far, by time, which is the
	// executor's.
	Crashes(ctx context.Context) ([]Crash, error)
	// Losses are the parts of the world itself that were lost so far, by time,
	// which is the executor's. It does not block. A world that begins to close
	// loses nothing any more.
	Losses() []Loss
	// Log is what the node wrote to its log so far.
	Log(ctx context.Context, node int) ([]byte, error)

	// Close stops the cluster and leaves nothing of it behind.
	Close(ctx context.Context) error
}

// Link is one direction between two nodes, or between a node and the [Clients].
type Link = history.Link

// Clients stands for all clients at one end of a [Link]. Such links can be cut and counted, and
// those from the clients can be set. None can be probed.
const Clients = history.Clients

// Clock is what is wrong with one of a node's clocks.
type Clock struct {
	Offset time.Duration // added at once
	Drift  float64       // +0.01 gains 1 % from now on
	// Period, unless it is zero, makes a wall clock strobe: it is wrong for so long,
	// then right for as long, and so on.
	Period time.Duration
	// Monotonic says that it is the monotonic clock, by which timers go, and not
	// the wall clock. Offset must not be negative then.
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

// DiskProbe is what was seen of a node's disk.
type DiskProbe struct {
	Disk               // what is wrong with it now
	Sync time.Duration // how long it took to make something durable
	// Spoiled is how many records were spoiled since the world began.
	Spoiled int
	// Spared is how many losses of power since the world began have left everything
	// that had been written for a trial, just before and without a sync. There should
	// be none.
	Spared int
	// Mechanism says in a few words what the disk is, where a world has a choice.
	Mechanism string
}

// Traffic counts the system's own messages on one link: those that were sent, and
// those of them that reached the other node, whether or not a process was there to take
// them. The difference is what was dropped, or is on the way.
type Traffic struct{ Sent, Delivered uint64 }

// Felt is what a node's own processes met of their machine: the other side of what a
// fault does. Counts only grow, so a fault takes differences.
type Felt struct {
	// ClockReads is how often the wall clock was read, and ClockOffset how far
	// the latest reading was from the true time.
	ClockReads  uint64
	ClockOffset time.Duration
	// MonotonicAt is when the monotonic clock was last read, on the executor's
	// clock, and MonotonicLead how far that reading was ahead of a clock that no
	// fault has touched.
	MonotonicAt   int64
	MonotonicLead time.Duration
	// Signals is how many signals a process has taken, or was ended by.
	Signals uint64
	// Syncs is how often a process asked for something to be made durable, and
	// SyncTime how long that takes in all.
	Syncs    uint64
	SyncTime time.Duration
	// SlowSyncs and SlowSyncTime are the part of these that a slow disk has struck.
	SlowSyncs    uint64
	SlowSyncTime time.Duration
	// IgnoredSyncs is how many syncs a lying disk has answered and not done.
	IgnoredSyncs uint64
	// Unsynced is how many writes were not durable when the machine lost its power.
	Unsynced uint64
	// Lost is how many writes were gone when the process had been killed, or the
	// machine had lost its power.
	Lost uint64
	// LostBytes is how many bytes of those writes were gone: a torn one has kept some.
	LostBytes uint64
	// UnsyncedNames is how many creations, renames and removals were not durable when the
	// machine lost its power, and LostNames how many of them were undone.
	UnsyncedNames, LostNames uint64
	// Damaged is how many records, pages or files at rest were other than what was
	// written, and DamagedBytes how many of their bytes.
	Damaged, DamagedBytes uint64
	// Failed is, by [DiskCall], how many calls the disk has failed, and Served how many it
	// has not. Both are zero in a world that lacks [CanFailDisk].
	Failed, Served [diskCalls]uint64
}

// Status is the state of a node's process.
type Status struct {
	Up          bool
	Paused      bool
	Incarnation uint64 // differs after every restart
	// Work grows while the process does anything (instructions, CPU time,
	// events handled); it stands still while it is paused or down.
	Work uint64
}

// Capability names one thing that a world may not be able to do.
type Capability string

// The capabilities.
const (
	CanCut  Capability = "cut"
	CanKill Capability = "kill"
	// CanLosePower: what was not synced can be lost.
	CanLosePower Capability = "lose power"
	CanPause     Capability = "pause"
	CanClock     Capability = "clock"
	// CanChooseLoss: what a loss of power takes can be chosen, see [PowerLoss].
	CanChooseLoss Capability = "choose loss"
	// CanRot: records at rest can be spoiled. CanDelayDisk: syncs can be made
	// slow.
	CanRot       Capability = "rot"
	CanDelayDisk Capability = "delay disk"
	// CanIgnoreSyncs: a disk can lie. CanAlterDisk: files can be truncated and rolled back.
	CanIgnoreSyncs Capability = "ignore syncs"
	CanAlterDisk   Capability = "alter disk"
	// CanFailDisk: calls to a disk can fail, with EIO or ENOSPC.
	CanFailDisk Capability = "fail disk"
	// CanChooseMoment: the world is a [MomentKiller].
	CanChooseMoment Capability = "choose moment"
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
	// CanReconfigure: the system's members can be changed, see
	// [CheckReconfigurable].
	CanReconfigure Capability = "reconfigure"
)

// Observed is a World that can be looked at without anything happening in it.
type Observed interface {
	// Observe calls f at this instant. f must not wait for anything.
	Observe(ctx context.Context, f func(ctx context.Context) error) error
}

// Executor is how the runner sees time and concurrency. In the simulator it is
// the event queue on virtual time, where tasks are coroutines that run one at
// a time; elsewhere it is the monotonic clock and goroutines.
//
// Invoke and Wait are called by the runner only, from one goroutine.
type Executor interface {
	// Now is nanoseconds since the world's clock started; it never goes
	// back.
	Now() int64
	// Cooperative reports that workers and tasks take turns: one that blocks on anything
	// but the world's own methods stops all of it, its clock too.
	Cooperative() bool
	// Workers prepares n workers, each of which runs do for the invocations
	// it is given, one at a time. It is called once.
	Workers(n int, do func(ctx context.Context, worker int, op *history.Op) error)
	// Invoke hands an operation to an idle worker and returns at once. The
	// op's pointer stays the executor's until Wait gives it back.
	Invoke(worker int, timeout time.Duration, op *history.Op)
	// Wait returns when at least one completion is there or the time is
	// until, whichever is first, with all completions so far appended to
	// buf. It returns early, with an error, when ctx is done.
	Wait(ctx context.Context, until int64, buf []Completion) ([]Completion, error)
	// Go starts a task. Its context carries the task, and is done when the
	// world is closed or ctx is.
	Go(ctx context.Context, f func(ctx context.Context))
	// All runs f for 0 to n-1 as tasks, all at the same time, and waits for
	// them. The error joins theirs.
	All(ctx context.Context, n int, f func(ctx context.Context, i int) error) error
	// Sleep blocks the calling task. It returns ctx's error if ctx is done
	// first.
	Sleep(ctx context.Context, d time.Duration) error
	// Timeout derives a context that is done after d on the world's clock.
	Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc)
	// Await runs the world until f, called as a task, returns. The runner
	// uses it for everything that is not an operation.
	Await(ctx context.Context, f func(ctx context.Context) error) error
}

// Completion is an operation that has come back.
type Completion struct {
	Worker int
	Op     *history.Op // with Out set where the function has an output
	Err    error       // see Client.Invoke
	At     int64       // nanoseconds, when the client had its answer
}
