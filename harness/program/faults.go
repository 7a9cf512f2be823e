package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// Supports implements [harness.World].
func (w *World) Supports(c harness.Capability) error { return Supports(w.cfg.System, c) }

// Supports says whether this world can do something to a system, before one is started.
func Supports(s harness.System, c harness.Capability) error {
	switch c {
	case harness.CanSkewTimers, harness.CanImpair, harness.CanCutClients, harness.CanDuplicate, harness.CanReset, harness.CanTerminate:
		return nil
	case harness.CanSuspend, harness.CanLimitMemory, harness.CanLimitDescriptors:
		return nil
	case harness.CanChooseMoment:
		return harness.ErrNoMoments
	case harness.CanLimitCPU:
		return errCPU
	case harness.CanReconfigure:
		return harness.CheckReconfigurable(s)
	case harness.CanCut, harness.CanKill, harness.CanLosePower, harness.CanChooseLoss, harness.CanPause, harness.CanClock:
		return nil
	case harness.CanDelayDisk, harness.CanRot, harness.CanFailDisk, harness.CanIgnoreSyncs, harness.CanAlterDisk:
		return nil
	}
	return fmt.Errorf("program: %q: no such capability is known", c)
}

// lease has f called when a fault ends by itself, in place of what t stands for.
func (w *World) lease(t *virtual.Timer, d time.Duration, f func()) {
	w.loop.Cancel(*t)
	*t = w.loop.At(w.loop.After(d), f)
}

// leased finds a node for a fault.
func (w *World) leased(i int, lease time.Duration) (*node, error) {
	if err := refuse.Lease(lease); err != nil {
		return nil, fmt.Errorf("program: %w", err)
	}
	return w.node(i)
}

// Cut implements [harness.World]. TCP sends again what was dropped, later and later, so
// that nothing is lost of a connection that lives longer than the cut. Datagrams are lost.
func (w *World) Cut(_ context.Context, id string, links []harness.Link, lease time.Duration) error {
	if err := w.check(links); err != nil {
		return err
	}
	if err := refuse.Lease(lease); err != nil {
		return fmt.Errorf("program: %w", err)
	}
	w.restore(id)
	c := &cut{links: slices.Clone(links)}
	for _, l := range links {
		w.cluster.Cut(w.ends(l))
	}
	w.lease(&c.lease, lease, func() { w.restore(id) })
	w.cuts[id] = c
	return nil
}

// Restore implements [harness.World].
func (w *World) Restore(_ context.Context, id string) error {
	w.restore(id)
	return w.loop.Closed()
}

func (w *World) restore(id string) {
	c := w.cuts[id]
	if c == nil {
		return
	}
	delete(w.cuts, id)
	w.loop.Cancel(c.lease)
	for _, l := range c.links {
		w.cluster.Restore(w.ends(l))
	}
}

// SetLink implements [harness.World].
func (w *World) SetLink(_ context.Context, l harness.Link, i harness.Impairment, lease time.Duration) error {
	if err := w.check([]harness.Link{l}); err != nil {
		return err
	}
	if err := refuse.Impairment(l, i, lease); err != nil {
		return fmt.Errorf("program: %w", err)
	}
	w.loop.Cancel(w.badLinks[l])
	from, to := w.ends(l)
	w.cluster.SetLink(from, to, i)
	if i != (harness.Impairment{}) {
		w.badLinks[l] = w.loop.At(w.loop.After(lease), func() { w.cluster.SetLink(from, to, harness.Impairment{}) })
	}
	return nil
}

// Kill implements [harness.World].
func (w *World) Kill(_ context.Context, i int, lease time.Duration) error {
	n, err := w.leased(i, lease)
	if err != nil {
		return err
	}
	n.Machine.Kill()
	w.stayDown(i, lease)
	return nil
}

// LosePower implements [harness.World].
func (w *World) LosePower(ctx context.Context, nodes []int, loss harness.PowerLoss, lease time.Duration) error {
	for _, i := range nodes {
		if _, err := w.leased(i, lease); err != nil {
			return err
		}
	}
	syncing := func() bool { return slices.ContainsFunc(nodes, func(i int) bool { return w.nodes[i].Syncing() }) }
	exposed := func() bool { return slices.ContainsFunc(nodes, func(i int) bool { return w.nodes[i].Exposed(loss) }) }
	if err := w.moments.Await(ctx, w, loss, syncing, exposed); err != nil {
		return err
	}
	for _, i := range nodes {
		w.nodes[i].Machine.Lose(loss)
		w.stayDown(i, lease)
	}
	return nil
}

// stayDown keeps a node without a process until the lease is over.
func (w *World) stayDown(i int, lease time.Duration) {
	n := &w.nodes[i]
	n.stop.end(killedMeanwhile)
	w.loop.Cancel(n.boot)
	n.boot, n.ended = virtual.Timer{}, machine.Exit{}
	w.lease(&n.down, lease, func() { w.bootLater(i) })
	w.wakeWaiting(n)
}

// bootTime is how long a machine takes until its program starts.
const bootTime = 50 * time.Millisecond

func (w *World) bootLater(i int) {
	if n := &w.nodes[i]; !n.Machine.Status().Up && n.boot == (virtual.Timer{}) {
		w.lease(&n.boot, bootTime, func() {
			if err := w.start(i); err != nil {
				w.loop.Fail(err)
			}
		})
	}
}

// wakeWaiting lets those see what became of a node who wait for it to start or to stop.
func (w *World) wakeWaiting(n *node) {
	for _, t := range n.waiting {
		w.loop.Wake(t)
	}
	n.waiting = nil
}

// Start implements [harness.World].
func (w *World) Start(ctx context.Context, i int) error {
	n, err := w.node(i)
	if err != nil || n.Machine.Status().Up {
		return err
	}
	return w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(c)
		w.bootLater(i)
		for !n.Machine.Status().Up && c.Err() == nil {
			if n.boot == (virtual.Timer{}) {
				return fmt.Errorf("program: node %d %s", i, cmp.Or(n.ended.How, "was killed again while it was starting"))
			}
			n.waiting = append(n.waiting, t)
			t.Park("a node to start")
		}
		if !n.Machine.Status().Up {
			return fmt.Errorf("program: node %d is still starting: %w", i, c.Err())
		}
		return nil
	})
}

// Wipe implements [harness.World].
func (w *World) Wipe(_ context.Context, i int) error {
	n, err := w.node(i)
	if err != nil {
		return err
	}
	n.stop.end(killedMeanwhile)
	w.loop.Cancel(n.boot)
	w.loop.Cancel(n.down)
	n.boot, n.down, n.ended = virtual.Timer{}, virtual.Timer{}, machine.Exit{}
	w.wakeWaiting(n)
	n.Machine.Wipe()
	return nil
}

// Pause implements [harness.World].
func (w *World) Pause(_ context.Context, i int, lease time.Duration) error {
	n, err := w.leased(i, lease)
	if err != nil {
		return err
	}
	if !n.Machine.Status().Up {
		return fmt.Errorf("program: node %d is down: there is no process to pause", i)
	}
	n.Machine.Pause()
	w.lease(&n.pause, lease, n.Machine.Resume)
	return nil
}

// Suspend implements [harness.World]. Here it is the same as Pause.
func (w *World) Suspend(ctx context.Context, node int, lease time.Duration) error {
	return w.Pause(ctx, node, lease)
}

// Resume implements [harness.World].
func (w *World) Resume(_ context.Context, i int) error {
	n, err := w.node(i)
	if err != nil {
		return err
	}
	w.loop.Cancel(n.pause)
	n.Machine.Resume()
	return nil
}

// SetClock implements [harness.World].
func (w *World) SetClock(_ context.Context, i int, c harness.Clock, lease time.Duration) error {
	n, err := w.node(i)
	if err != nil {
		return err
	}
	if c == (harness.Clock{}) {
		w.loop.Cancel(n.clock)
		n.Machine.SetClock(c)
		return nil
	}
	if _, err := w.leased(i, lease); err != nil {
		return err
	}
	if err := refuse.Clock(c); err != nil {
		return fmt.Errorf("program: %w", err)
	}
	n.Machine.SetClock(c)
	w.lease(&n.clock, lease, func() { n.Machine.SetClock(harness.Clock{}) })
	return nil
}

// SetDisk implements [harness.World].
func (w *World) SetDisk(_ context.Context, i int, d harness.Disk, lease time.Duration) error {
	n, err := w.node(i)
	if err != nil {
		return err
	}
	if d == (harness.Disk{}) {
		w.loop.Cancel(n.disk)
		w.setDisk(i, d)
		return nil
	}
	if _, err := w.leased(i, lease); err != nil {
		return err
	}
	if err := refuse.Disk(d); err != nil {
		return fmt.Errorf("program: %w", err)
	}
	w.setDisk(i, d)
	w.lease(&n.disk, lease, func() { w.setDisk(i, harness.Disk{}) })
	return nil
}

// AlterDisk implements [harness.World].
func (w *World) AlterDisk(_ context.Context, i int, a harness.Alteration) (harness.Damage, error) {
	n, err := w.node(i)
	if err != nil {
		return harness.Damage{}, err
	}
	return n.Machine.AlterDisk(a)
}

// setDisk changes what is wrong with a disk.
func (w *World) setDisk(i int, d harness.Disk) {
	w.nodes[i].Machine.SetDisk(d)
	w.revive(i)
}

// revive starts a node that has ended over an error of its disk or a limit, if that is healed,
// as its operator would. A node that was killed or wiped since stays down.
func (w *World) revive(i int) {
	n := &w.nodes[i]
	lifted := n.ended.OutOf != "" && n.Machine.Pressure().Limit == harness.Limit{}
	if n.down == (virtual.Timer{}) && (lifted || n.ended.DiskError != "" && !n.DiskFails()) {
		w.bootLater(i)
	}
}

const (
	probes        = 5
	probeInterval = 20 * time.Millisecond
)

// Probe implements [harness.World]: it sends up to five probes over each link that has not
// yet let one through, 20 ms apart.
func (w *World) Probe(ctx context.Context, links []harness.Link) ([]bool, error) {
	for _, l := range links {
		if err := cmp.Or(refuse.Probe(l, len(w.nodes)), w.loop.Closed()); err != nil {
			return nil, fmt.Errorf("program: %w", err)
		}
	}
	reached := make([]bool, len(links))
	for range probes {
		for i, l := range links {
			if !reached[i] {
				w.cluster.Probe(l.From, l.To, func(arrived bool) { reached[i] = reached[i] || arrived })
			}
		}
		if err := w.Sleep(ctx, probeInterval); err != nil {
			return nil, err
		}
		if !slices.Contains(reached, false) {
			break
		}
	}
	return slices.Clone(reached), nil
}
