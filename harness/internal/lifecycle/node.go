package lifecycle

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// A Machine runs at most one process. It calls [Node.Exited] when the process ends other than by
// Kill, PowerOff or Wipe.
type Machine interface {
	Status() harness.Status
	Pressure() harness.Pressure
	Felt() harness.Felt
	Log() []byte
	FollowLog(io.Writer)

	// BootDelay returns the duration of the next restart.
	BootDelay() time.Duration
	// Boot starts a process. An error is a failure of the run, not a crash of the node.
	Boot() error
	// Kill, Pause and Resume do nothing if there is no process, or it is already in that state.
	Kill()
	Pause()
	Resume()
	// PowerOff ends the process, if any, and discards unsynced writes.
	PowerOff(harness.PowerLoss)
	// Wipe ends the process, if any, and installs an empty, healthy disk.
	Wipe()

	SetClock(harness.Clock)
	ClockOffset() time.Duration

	SetDisk(harness.Disk)
	AlterDisk(harness.Alteration) (harness.Damage, error)
	ProbeDisk() harness.DiskProbe
	// Syncing reports whether a sync is in progress.
	Syncing() bool
	// Exposed reports whether the power loss would certainly discard something now.
	Exposed(harness.PowerLoss) bool
	Ledger() *ledger.Ledger
}

// A Node is the lifecycle state of one machine.
type Node struct {
	cluster *Cluster
	id      int
	machine Machine

	boot      virtual.Timer // non-zero while booting
	downLease virtual.Timer // non-zero while down; while stopping, the grace period
	crash     harness.Crash // non-zero from a crash until the next boot or fault
	stop      *stopRequest  // nil unless the latest process was asked to exit
	waiters   []*virtual.Task

	pauseLease, clockLease, diskLease virtual.Timer
}

// A stopRequest is a call of [Cluster.Terminate].
type stopRequest struct {
	lease time.Duration // begins when the process has ended
	how   string        // how the process ended; empty until then
}

func (n *Node) up() bool       { return n.machine.Status().Up }
func (n *Node) booting() bool  { return n.boot != virtual.Timer{} }
func (n *Node) stopping() bool { return n.stop != nil && n.stop.how == "" }

// Crash returns the crash that ended the latest process. The result is zero if there was none,
// or if the node has since been killed or wiped.
func (n *Node) Crash() harness.Crash { return n.crash }

// Boot starts a process without the boot delay.
func (n *Node) Boot() error {
	n.reset()
	n.stop = nil
	return n.machine.Boot()
}

// Restart begins to boot a node that has no process, unless a fault keeps it down.
func (n *Node) Restart() {
	if n.downLease == (virtual.Timer{}) {
		n.scheduleBoot()
	}
}

// Interrupt ends the node's first process, and begins to boot the node again.
func (n *Node) Interrupt(b *harness.BootInterruption) {
	if b.Power {
		n.machine.PowerOff(b.Loss)
	} else {
		n.machine.Kill()
	}
	n.reset()
	n.scheduleBoot()
}

// PowerOff switches the node off immediately, until the lease expires.
func (n *Node) PowerOff(loss harness.PowerLoss, lease time.Duration) {
	n.machine.PowerOff(loss)
	n.keepDown(lease)
}

// Exited records that the process has ended on its own, and fills in the node and time of exit.
// An exit that Terminate requested counts as a crash only if the process panicked.
func (n *Node) Exited(exit harness.Crash, panicked bool) {
	c := n.cluster
	exit.Node, exit.At = n.id, c.loop.Now()
	if n.stop == nil || panicked {
		c.crashes = append(c.crashes, exit)
	}
	if n.stop != nil {
		n.finishStop(exit.How)
		return
	}
	n.crash = exit
	c.loop.Stop(&n.pauseLease)
	n.wakeWaiters()
}

// reset cancels everything that refers to the previous process or to a pending restart.
func (n *Node) reset() {
	if n.stopping() {
		n.stop.how = "was killed meanwhile"
	}
	loop := n.cluster.loop
	loop.Stop(&n.boot)
	loop.Stop(&n.downLease)
	loop.Stop(&n.pauseLease)
	n.crash = harness.Crash{}
	n.wakeWaiters()
}

// keepDown keeps a node without a process until the lease expires.
func (n *Node) keepDown(lease time.Duration) {
	n.reset()
	n.cluster.loop.Reset(&n.downLease, lease, n.scheduleBoot)
}

// scheduleBoot starts a process after the boot delay, unless the node is up or booting.
func (n *Node) scheduleBoot() {
	if n.up() || n.booting() {
		return
	}
	loop := n.cluster.loop
	loop.Stop(&n.downLease)
	loop.Reset(&n.boot, n.machine.BootDelay(), func() {
		if err := n.Boot(); err != nil {
			loop.Fail(err)
		}
	})
}

// finishStop completes a pending stop request, whose process has ended.
func (n *Node) finishStop(how string) {
	if n.stopping() {
		n.stop.how = how
		n.keepDown(n.stop.lease)
	}
}

// wakeWaiters makes the waiting tasks run once the current event or task has finished.
func (n *Node) wakeWaiters() {
	for _, t := range n.waiters {
		n.cluster.loop.Wake(t)
	}
}

// wait calls begin, then blocks while pending reports true. It returns an error if ctx is done first.
func (n *Node) wait(ctx context.Context, verb string, begin func(), pending func() bool) error {
	return n.cluster.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(c)
		n.waiters = append(n.waiters, t)
		defer func() { n.waiters = slices.DeleteFunc(n.waiters, func(w *virtual.Task) bool { return w == t }) }()
		for begin(); pending(); t.Park("a node that is " + verb) {
			if err := c.Err(); err != nil {
				return fmt.Errorf("%s: node %d is still %s: %w", n.cluster.name, n.id, verb, err)
			}
		}
		return nil
	})
}
