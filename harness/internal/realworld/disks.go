//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// disks are the file systems between the nodes and their volumes: see [Config.FaultyDisks].
//
// One agent serves them all. It mounts them inside a volume of type tmpfs, which it shares
// with the engine's machine, and from there the engine binds them into the nodes. The engine
// unmounts that volume, with all that is in it, when the agent has ended. So no mount is left
// however anybody dies.
type disks struct {
	agent   *channel // nil: the nodes use their volumes directly
	mounts  string   // where that volume is on the engine's machine; "" under [node.UndoLog]
	limited error    // why only power loss is supported; nil if all faults are
}

// disk is the state of one node's disk, under the node's lock.
type disk struct {
	fault  harness.Disk
	lease  lease
	rng    *rand.Rand // for its losses of power
	gaveUp bool       // the latest process exited because of a disk error
}

var errPlainDisks = errors.New("disk fault injection is not enabled: set Config.FaultyDisks")

// usable returns an error unless the run has faulty disks.
func (d *disks) usable() error {
	if d.agent == nil {
		return errPlainDisks
	}
	return nil
}

// call does an operation on the disk of one node.
func (d *disks) call(ctx context.Context, op string, n *member, a agent.DiskArgs, into any) error {
	if err := d.usable(); err != nil {
		return err
	}
	a.Nodes = []int{n.number}
	return d.agent.call(ctx, op, a, into)
}

// felt returns the counters of a node's disk, which are zero for a plain volume.
func (d *disks) felt(ctx context.Context, n *member) (f harness.Felt, err error) {
	if d.agent != nil {
		err = d.call(ctx, agent.OpDiskFelt, n, agent.DiskArgs{}, &f)
	}
	return f, err
}

// startDisks makes the volumes of all nodes and starts their agent, if that is asked for.
func (w *World) startDisks(ctx context.Context) error {
	if !w.cfg.FaultyDisks {
		return nil
	}
	l := labels(w.run, agent.RoleDisks)
	var binds []backend.Bind
	for _, n := range w.nodes {
		n.disk.rng = rand.New(rand.NewPCG(w.cfg.Seed, uint64(n.number)))
		volumes := w.diskVolumes(n)
		if err := w.createVolumes(ctx, volumes, l); err != nil {
			return err
		}
		for _, v := range volumes {
			binds = append(binds, backend.Bind{Source: v.name, Target: path.Join(agent.DiskVolumes, strconv.Itoa(n.number), v.onDisk)})
		}
	}
	if err := w.checkVolumes(ctx); err != nil {
		return err
	}
	d, err := w.chooseDisks(ctx, backend.Spec{
		Name: w.prefix + "-disks", Image: w.agentImage, Labels: l, Binds: binds,
		HostUsers: true,
		// To keep the files of any user.
		Caps: []string{"CHOWN", "DAC_OVERRIDE", "FOWNER"},
	})
	if err != nil {
		return err
	}
	w.disks = d
	go w.mind(d.agent, agent.RoleDisks, "")
	return nil
}

// fillVolume copies the image's files and owner to a node's empty volume. The runtime does that when it
// creates a container, so a temporary one is created.
func (w *World) fillVolume(ctx context.Context, s backend.Spec) error {
	s.Name, s.Labels = s.Name+"-filler", labels(w.run, backend.RoleNode)
	c, err := w.runtime.Create(ctx, s)
	if err != nil {
		return err
	}
	return w.runtime.Remove(ctx, c.ID)
}

// interpose replaces the plain volumes in a node's container with its faulty disk.
func (w *World) interpose(n *member, s backend.Spec) backend.Spec {
	switch {
	case w.disks.mounts != "":
		s.Binds = nil
		for _, v := range w.dataVolumes(n) {
			s.Binds = append(s.Binds, backend.Bind{Source: path.Join(w.disks.mounts, strconv.Itoa(n.number), v.onDisk), Target: v.dir})
		}
	case w.disks.agent != nil:
		s.Binds = append(s.Binds, backend.Bind{Source: w.undoVolumeName(n), Target: gobuild.UndoDir})
	}
	return s
}

var _ harness.DiskSyncer = (*World)(nil)

// SyncDisks implements [harness.DiskSyncer]. Without [Config.FaultyDisks] no write can be lost, and it does nothing.
func (w *World) SyncDisks(ctx context.Context) error {
	if w.disks.agent == nil {
		return nil
	}
	tasks := make([]func() error, len(w.nodes))
	for i := range tasks {
		tasks[i] = func() error {
			n, unlock, err := w.lock(i)
			if err != nil {
				return err
			}
			defer unlock()
			if err := w.disks.call(ctx, agent.OpSyncDisk, n, agent.DiskArgs{}, nil); err != nil {
				return fmt.Errorf("sync the disk of node %d: %w", i, err)
			}
			return nil
		}
	}
	return all(tasks...)
}

// mountDisk makes a node's disk ready for its next process.
func (w *World) mountDisk(ctx context.Context, n *member) error {
	if w.disks.agent == nil {
		return nil
	}
	if err := w.disks.call(ctx, agent.OpMount, n, agent.DiskArgs{Dir: diskRoot(n.run)}, nil); err != nil {
		return w.diskLost(err)
	}
	return nil
}

// diskLost records a fatal loss for an error that leaves a disk's content uncertain.
func (w *World) diskLost(err error) error {
	w.losses.add(true, "a disk was lost: "+err.Error())
	return err
}

// LosePower implements [harness.World]. It blocks the nodes' syncs, silences and kills the nodes, and then
// discards unsynced data.
func (w *World) LosePower(ctx context.Context, numbers []int, loss harness.PowerLoss, lease time.Duration) error {
	if err := errors.Join(w.disks.canLose(loss), checkLease(lease)); err != nil {
		return err
	}
	numbers = slices.Compact(slices.Sorted(slices.Values(numbers))) // locks are taken in order
	var tasks []func() error
	for _, number := range numbers {
		n, unlock, err := w.lock(number)
		if err != nil {
			return err
		}
		defer unlock()
		n.mu.state.Unlock() // lets faults heal during the wait for the other nodes and for OpHold
		defer n.mu.state.Lock()
		tasks = append(tasks, func() error {
			n.mu.state.Lock()
			defer n.mu.state.Unlock()
			if err := w.killFor(ctx, n, lease); err != nil {
				return err
			}
			n.lostPower.Store(true)
			// This must complete before the next start, even if the caller cancels.
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
			defer cancel()
			if err := w.disks.call(ctx, agent.OpLosePower, n, agent.DiskArgs{Loss: loss, Seed: n.disk.rng.Uint64()}, nil); err != nil {
				return w.diskLost(err)
			}
			return nil
		})
	}
	if err := w.disks.agent.call(ctx, agent.OpHold, agent.DiskArgs{Nodes: numbers, Loss: loss}, nil); err != nil {
		return err
	}
	if err := errors.Join(w.silence(ctx, numbers, lease), all(tasks...)); err != nil {
		return err
	}
	return w.checkWritten(ctx)
}

// silence drops the nodes' outgoing packets if links can be cut, so that their kernel cannot close
// connections. A lease of 0 ends the silence. The nodes must be locked.
func (w *World) silence(ctx context.Context, numbers []int, lease time.Duration) error {
	if w.cutErr != nil || len(numbers) == 0 {
		return nil
	}
	shares := map[*channel][]netip.Addr{}
	for _, number := range numbers {
		w.nodes[number].silent = lease > 0
		filter := w.filterOf(number)
		shares[filter] = append(shares[filter], w.nodes[number].addr)
	}
	var tasks []func() error
	for filter, nodes := range shares {
		tasks = append(tasks, func() error {
			return filter.call(ctx, agent.OpSilence, agent.SilenceArgs{Nodes: nodes, Lease: lease}, nil)
		})
	}
	return all(tasks...)
}

// checkWritten fails if the system keeps its data where no loss of power reaches it.
func (w *World) checkWritten(ctx context.Context) error {
	for _, n := range w.nodes {
		if f, err := w.disks.felt(ctx, n); err != nil || f.Served[harness.DiskWrite]+f.Failed[harness.DiskWrite] > 0 {
			return err
		}
	}
	return fmt.Errorf("no node has written to %s, so the fault was only a kill: "+
		"set the key data to the directory in which the server keeps its data",
		strings.Join(w.nodes[0].run.DataDirs(), " or "))
}

// SetDisk implements [harness.World].
func (w *World) SetDisk(ctx context.Context, number int, d harness.Disk, lease time.Duration) error {
	if d == (harness.Disk{}) && w.healAhead(ctx, number, w.undoDisk) {
		return nil
	}
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	switch d {
	case harness.Disk{}:
		n.disk.lease.end()
	default:
		if err := errors.Join(w.disks.supports(harness.CanFailDisk), refuse.Disk(d), checkLease(lease)); err != nil {
			return fmt.Errorf("disk of node %d: %w", number, err)
		}
		n.disk.lease.set(n, lease, w.heal(n, "heal its disk", func(ctx context.Context) error { return w.setDisk(ctx, n, harness.Disk{}) }))
	}
	return w.setDisk(ctx, n, d)
}

func (w *World) setDisk(ctx context.Context, n *member, d harness.Disk) error {
	if err := w.disks.call(ctx, agent.OpSetDisk, n, agent.DiskArgs{Fault: d}, nil); err != nil {
		return err
	}
	n.disk.fault = d
	return w.revive(ctx, n)
}

// AlterDisk implements [harness.World].
func (w *World) AlterDisk(ctx context.Context, number int, a harness.Alteration) (d harness.Damage, err error) {
	n, unlock, err := w.lock(number)
	if err != nil {
		return d, err
	}
	defer unlock()
	switch s, _, err := w.inspect(ctx, n); {
	case err != nil:
		return d, err
	case s.Up && a.Op != harness.TakeSnapshot:
		return d, fmt.Errorf("node %d: %w", number, damage.ErrRunning)
	}
	// Whoever has asked may give up, but no process may start before this is done.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
	defer cancel()
	err = w.disks.call(ctx, agent.OpAlterDisk, n, agent.DiskArgs{Alteration: a}, &d)
	return d, err
}

// freeze has the engine pause a node. A slow or hanging disk is notified, because its pending syncs would block the pause.
func (w *World) freeze(ctx context.Context, n *member) error {
	slow := n.disk.fault.Delay != 0 || n.disk.fault.Hanging()
	tell := func(pausing bool) error {
		if !slow {
			return nil
		}
		return w.disks.call(ctx, agent.OpPausing, n, agent.DiskArgs{Pausing: pausing}, nil)
	}
	return n.mu.waiting(func() error { return errors.Join(tell(true), w.turn(ctx, n, true), tell(false)) })
}

// revive restarts a node that exited on a disk error, if the disk works again. A node that was killed or
// wiped since stays down.
func (w *World) revive(ctx context.Context, n *member) error {
	if !n.disk.gaveUp || n.disk.fault.Failing() || n.killed.timer != nil || n.container.Load() == nil {
		return nil
	}
	return w.start(ctx, n)
}

// blameDisk attributes a crash to a disk fault, if one explains it.
func (w *World) blameDisk(ctx context.Context, c *crash, status int) {
	if !w.cfg.FaultyDisks {
		return
	}
	n := w.nodes[c.Node]
	var errno string
	felt, err := w.disks.felt(ctx, n)
	if err := errors.Join(err, w.disks.call(ctx, agent.OpRefused, n, agent.DiskArgs{Ended: time.Unix(0, c.until)}, &errno)); err != nil {
		c.void = true
		_ = w.diskLost(err) // the loss tells of it
		return
	}
	if !gaveUp(status, c.Log) {
		return
	}
	if errno == "" {
		c.Damaged = felt.Betrayed()
		return
	}
	c.DiskError = errno
	n.mu.Lock()
	defer n.mu.Unlock()
	n.disk.gaveUp = true
	if err := w.revive(ctx, n); err != nil && !w.closing.Load() {
		w.cfg.Logf("after a disk error: %v", err)
	}
}

// gaveUp reports whether an exit is an acceptable response to a disk error: deliberate, or by SIGBUS,
// which is how mapped memory fails.
func gaveUp(status int, log string) bool {
	switch status {
	case 132, 136, 137, 139: // SIGILL, SIGFPE, SIGKILL, SIGSEGV
		return false
	}
	return strings.Contains(log, "SIGBUS") || !harness.Unintended([]byte(log))
}

// ProbeDisk implements [harness.World]. It writes no trial data, so Spared is always zero.
func (w *World) ProbeDisk(ctx context.Context, number int) (p harness.DiskProbe, err error) {
	n, err := w.node(number)
	if err == nil {
		err = w.disks.call(ctx, agent.OpProbeDisk, n, agent.DiskArgs{}, &p)
	}
	return p, err
}
