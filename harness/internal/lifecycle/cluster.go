package lifecycle

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/ledger"
	"github.com/assay-chaos/assay/harness/internal/moment"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// A Cluster holds the nodes of a world and the leases of its faults. Methods that share a name
// with a method of [harness.World] or [harness.FileWatcher] are specified there.
type Cluster struct {
	// Moments chooses when power fails. A world may draw from it for faults of its own.
	Moments moment.Moments

	name       string
	loop       *virtual.Loop
	network    Network
	nodes      []*Node
	crashes    []harness.Crash
	cuts       map[string]cut
	linkLeases map[harness.Link]virtual.Timer
}

// New returns a cluster without nodes. The name of the world prefixes its errors.
func New(name string, seed uint64, loop *virtual.Loop, network Network) *Cluster {
	return &Cluster{
		Moments: moment.New(seed), name: name, loop: loop, network: network,
		cuts: map[string]cut{}, linkLeases: map[harness.Link]virtual.Timer{},
	}
}

// Add adds a node that runs on m. Nodes are numbered from 0, and have no process until [Node.Boot].
func (c *Cluster) Add(m Machine) *Node {
	n := &Node{cluster: c, id: len(c.nodes), machine: m}
	c.nodes = append(c.nodes, n)
	return n
}

// wrap prefixes a non-nil error with the name of the world.
func (c *Cluster) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", c.name, err)
}

// CheckIndex returns an error if there is no node i.
func (c *Cluster) CheckIndex(i int) error {
	if i < 0 || i >= len(c.nodes) {
		return fmt.Errorf("%s: node %d: the nodes are 0 to %d", c.name, i, len(c.nodes)-1)
	}
	return nil
}

// Check returns an error if the world is closed or there is no node i.
func (c *Cluster) Check(i int) error { return cmp.Or(c.loop.Closed(), c.CheckIndex(i)) }

// checkFault is Check for a fault with a lease.
func (c *Cluster) checkFault(i int, lease time.Duration) error {
	return cmp.Or(c.Check(i), c.wrap(refuse.Lease(lease)))
}

// CheckUp is Check for an action, such as "pause", that needs a process.
func (c *Cluster) CheckUp(i int, action string) error {
	if err := c.Check(i); err != nil || c.nodes[i].up() {
		return err
	}
	return fmt.Errorf("%s: node %d is down: there is no process to %s", c.name, i, action)
}

// SetClock sets a clock fault, or ends it if fault is zero.
func (c *Cluster) SetClock(i int, fault harness.Clock, lease time.Duration) error {
	if err := cmp.Or(c.Check(i), c.wrap(refuse.Clock(fault))); err != nil {
		return err
	}
	return setFault(c, &c.nodes[i].clockLease, fault, lease, c.nodes[i].machine.SetClock)
}

// SetDisk sets a disk fault, or ends it if fault is zero.
func (c *Cluster) SetDisk(i int, fault harness.Disk, lease time.Duration) error {
	if err := cmp.Or(c.Check(i), c.wrap(refuse.Disk(fault))); err != nil {
		return err
	}
	return setFault(c, &c.nodes[i].diskLease, fault, lease, c.nodes[i].machine.SetDisk)
}

// setFault applies a fault now, and the zero fault when the lease expires. The zero fault needs no lease.
func setFault[F comparable](c *Cluster, timer *virtual.Timer, fault F, lease time.Duration, apply func(F)) error {
	var healthy F
	if fault == healthy {
		c.loop.Stop(timer)
		apply(healthy)
		return nil
	}
	if err := refuse.Lease(lease); err != nil {
		return c.wrap(err)
	}
	apply(fault)
	c.loop.Reset(timer, lease, func() { apply(healthy) })
	return nil
}

// ClockOffset returns the exact error of a node's wall clock, also while the node is paused.
func (c *Cluster) ClockOffset(i int) (offset, within time.Duration, err error) {
	if err := c.CheckUp(i, "read its clock"); err != nil {
		return 0, 0, err
	}
	return c.nodes[i].machine.ClockOffset(), 0, nil
}

// Crashes returns the crashes so far, oldest first.
func (c *Cluster) Crashes() []harness.Crash { return slices.Clone(c.crashes) }

// WatchFiles records on every disk that the load begins.
func (c *Cluster) WatchFiles() {
	for _, n := range c.nodes {
		n.machine.Ledger().Load(c.loop.Now())
	}
}

// DiskUse returns what a node has written since WatchFiles.
func (c *Cluster) DiskUse(i int) (harness.DiskUse, error) {
	if err := c.Check(i); err != nil {
		return harness.DiskUse{}, err
	}
	use := c.nodes[i].machine.Ledger().Use()
	use.Node = i
	return use, nil
}

// LostFiles returns what a node lost in its latest power loss.
func (c *Cluster) LostFiles(i int) ([]harness.LostFile, error) {
	if err := c.Check(i); err != nil {
		return nil, err
	}
	return ledger.Of(i, c.nodes[i].machine.Ledger().Lost()), nil
}
