package lifecycle

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
)

// read returns a property of node i's machine.
func read[T any](c *Cluster, i int, property func(Machine) T) (value T, err error) {
	if err = c.Check(i); err == nil {
		value = property(c.nodes[i].machine)
	}
	return value, err
}

// Status returns the state of a node's process.
func (c *Cluster) Status(_ context.Context, i int) (harness.Status, error) {
	return read(c, i, Machine.Status)
}

// Pressure returns the effect of a node's resource limit.
func (c *Cluster) Pressure(_ context.Context, i int) (harness.Pressure, error) {
	return read(c, i, Machine.Pressure)
}

// ProbeDisk returns the state of a node's disk.
func (c *Cluster) ProbeDisk(_ context.Context, i int) (harness.DiskProbe, error) {
	return read(c, i, Machine.ProbeDisk)
}

// Felt returns what a node's processes have observed of faults.
func (c *Cluster) Felt(_ context.Context, i int) (harness.Felt, error) {
	return read(c, i, Machine.Felt)
}

// Log returns the end of a node's log. It also works after Close.
func (c *Cluster) Log(_ context.Context, i int) ([]byte, error) {
	if err := c.checkIndex(i); err != nil {
		return nil, err
	}
	return c.nodes[i].machine.Log(), nil
}

// TimedLog is Log, whose lines have times already.
func (c *Cluster) TimedLog(ctx context.Context, i int) ([]byte, error) { return c.Log(ctx, i) }

// FollowLog writes a node's log to w: what it has now, and then all that is added.
func (c *Cluster) FollowLog(i int, w io.Writer) error {
	if err := c.checkIndex(i); err != nil {
		return err
	}
	c.nodes[i].machine.FollowLog(w)
	return nil
}

// Losses returns nil: no part of a simulated world can be lost.
func (*Cluster) Losses() []harness.Loss { return nil }

// ClockOffset returns the exact error of a node's wall clock, also while the node is paused.
func (c *Cluster) ClockOffset(_ context.Context, i int) (offset, within time.Duration, err error) {
	if err := c.CheckUp(i, "read its clock"); err != nil {
		return 0, 0, err
	}
	return c.nodes[i].machine.ClockOffset(), 0, nil
}

// Crashes returns the crashes so far, oldest first. It also works after Close.
func (c *Cluster) Crashes(context.Context) ([]harness.Crash, error) {
	return slices.Clone(c.crashes), nil
}

// WatchFiles records on every disk that the load begins.
func (c *Cluster) WatchFiles(context.Context) error {
	for _, n := range c.nodes {
		n.machine.Ledger().Load(c.loop.Now())
	}
	return nil
}

// DiskUse returns what a node has written since WatchFiles.
func (c *Cluster) DiskUse(_ context.Context, i int) (harness.DiskUse, error) {
	if err := c.Check(i); err != nil {
		return harness.DiskUse{}, err
	}
	use := c.nodes[i].machine.Ledger().Use()
	use.Node = i
	return use, nil
}

// LostFiles returns what a node lost in its latest power loss.
func (c *Cluster) LostFiles(_ context.Context, i int) ([]harness.LostFile, error) {
	if err := c.Check(i); err != nil {
		return nil, err
	}
	return ledger.Of(i, c.nodes[i].machine.Ledger().Lost()), nil
}

// TakeDiskHits returns what disk faults have done to a node since the previous call.
func (c *Cluster) TakeDiskHits(_ context.Context, i int) (harness.DiskHits, error) {
	return read(c, i, func(m Machine) harness.DiskHits { return m.Ledger().TakeHits() })
}
