package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Kill ends a node's process, and keeps the node down until the lease expires.
func (c *Cluster) Kill(_ context.Context, i int, lease time.Duration) error {
	if err := c.checkFault(i, lease); err != nil {
		return err
	}
	c.nodes[i].machine.Kill()
	c.nodes[i].keepDown(lease)
	return nil
}

// LosePower waits for a suitable moment, then switches the nodes off until the lease expires.
func (c *Cluster) LosePower(ctx context.Context, nodes []int, loss harness.PowerLoss, lease time.Duration) error {
	err := cmp.Or(c.loop.Closed(), c.wrap(refuse.Lease(lease)))
	for _, i := range nodes {
		err = cmp.Or(err, c.checkIndex(i))
	}
	if err != nil {
		return err
	}
	syncing := func() bool {
		return slices.ContainsFunc(nodes, func(i int) bool { return c.nodes[i].machine.Syncing() })
	}
	exposed := func() bool {
		return slices.ContainsFunc(nodes, func(i int) bool { return c.nodes[i].machine.Exposed(loss) })
	}
	if err := c.Moments.Await(ctx, c.loop, loss, syncing, exposed); err != nil {
		return err
	}
	for _, i := range nodes {
		c.nodes[i].PowerOff(loss, lease)
	}
	return nil
}

// Terminate calls signal to ask a node's process to exit, and kills the process after the grace
// period, even if ctx is done first. It returns how the process ended.
func (c *Cluster) Terminate(ctx context.Context, i int, grace, lease time.Duration, signal func() error) (string, error) {
	if err := c.checkFault(i, lease); err != nil {
		return "", err
	}
	n := c.nodes[i]
	if n.stopping() {
		return "", fmt.Errorf("%s: node %d is stopping already", c.name, i)
	}
	if err := signal(); err != nil {
		return "", fmt.Errorf("%s: node %d: %w", c.name, i, err)
	}
	request := &stopRequest{lease: lease}
	n.stop = request
	c.loop.Reset(&n.downLease, grace, func() {
		n.machine.Kill()
		n.finishStop("was killed after " + textfmt.Span(grace))
	})
	err := n.wait(ctx, "stopping", func() {}, func() bool { return request.how == "" })
	return request.how, err
}

// Start boots a node that has no process, and waits until it has one.
func (c *Cluster) Start(ctx context.Context, i int) error {
	if err := c.Check(i); err != nil || c.nodes[i].up() {
		return err
	}
	n := c.nodes[i]
	if err := n.wait(ctx, "starting", n.scheduleBoot, n.booting); err != nil || n.up() {
		return err
	}
	return fmt.Errorf("%s: node %d %s", c.name, i, cmp.Or(n.crash.How, "was killed again while it was starting"))
}

// Wipe ends a node's process and empties its disk. The node stays down until Start.
func (c *Cluster) Wipe(_ context.Context, i int) error {
	if err := c.Check(i); err != nil {
		return err
	}
	n := c.nodes[i]
	n.machine.Wipe()
	n.reset()
	c.loop.Stop(&n.diskLease)
	return nil
}

// Pause freezes a node's process until the lease expires.
func (c *Cluster) Pause(_ context.Context, i int, lease time.Duration) error {
	if err := cmp.Or(c.checkFault(i, lease), c.CheckUp(i, "pause")); err != nil {
		return err
	}
	n := c.nodes[i]
	n.machine.Pause()
	c.loop.Reset(&n.pauseLease, lease, n.machine.Resume)
	return nil
}

// Suspend is the same as Pause.
func (c *Cluster) Suspend(ctx context.Context, i int, lease time.Duration) error {
	return c.Pause(ctx, i, lease)
}

// Resume ends a pause.
func (c *Cluster) Resume(_ context.Context, i int) error {
	if err := c.Check(i); err != nil {
		return err
	}
	c.loop.Stop(&c.nodes[i].pauseLease)
	c.nodes[i].machine.Resume()
	return nil
}
