//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// diskFaults injects power losses, errors and corruption into the [disks].
type diskFaults struct {
	*cluster
	disks     *disks
	network   *network
	processes *processes

	perNode[disk]
}

// disk is the state of one node's disk, under the node's lock.
type disk struct {
	fault  harness.Disk
	lease  lease
	rng    *rand.Rand // for its losses of power
	gaveUp bool       // the latest process exited because of a disk error

	lostPower atomic.Bool // at any time of the run; read without the lock
}

func seededDisks(seed uint64, nodes int) perNode[disk] {
	seeded := make(perNode[disk], nodes)
	for i := range seeded {
		seeded[i].rng = rand.New(rand.NewPCG(seed, uint64(i)))
	}
	return seeded
}

// LosePower implements [harness.World]. It blocks the nodes' syncs, silences and kills the nodes, and then
// discards unsynced data.
func (df *diskFaults) LosePower(ctx context.Context, numbers []int, loss harness.PowerLoss, lease time.Duration) error {
	if err := errors.Join(df.disks.canLose(loss), checkLease(lease)); err != nil {
		return err
	}
	numbers = slices.Compact(slices.Sorted(slices.Values(numbers))) // locks are taken in order
	var tasks []func() error
	for _, number := range numbers {
		n, unlock, err := df.lock(number)
		if err != nil {
			return err
		}
		defer unlock()
		n.mu.state.Unlock() // lets faults heal during the wait for the other nodes and for OpHold
		defer n.mu.state.Lock()
		tasks = append(tasks, func() error {
			n.mu.state.Lock()
			defer n.mu.state.Unlock()
			if err := df.processes.killFor(ctx, n, lease); err != nil {
				return err
			}
			df.of(n).lostPower.Store(true)
			// This must complete before the next start, even if the caller cancels.
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
			defer cancel()
			args := agent.DiskArgs{Loss: loss, Seed: df.of(n).rng.Uint64()}
			if err := df.disks.call(ctx, agent.OpLosePower, n, args, nil); err != nil {
				return df.disks.diskLost(err)
			}
			return nil
		})
	}
	if err := df.disks.agent.call(ctx, agent.OpHold, agent.DiskArgs{Nodes: numbers, Loss: loss}, nil); err != nil {
		return err
	}
	if err := errors.Join(df.network.silence(ctx, numbers, lease), all(tasks...)); err != nil {
		return err
	}
	return df.checkWritten(ctx)
}

// checkWritten fails if the system keeps its data where no loss of power reaches it.
func (df *diskFaults) checkWritten(ctx context.Context) error {
	for _, n := range df.nodes {
		if f, err := df.disks.felt(ctx, n); err != nil || f.Served[harness.DiskWrite]+f.Failed[harness.DiskWrite] > 0 {
			return err
		}
	}
	return fmt.Errorf("no node has written to %s, so the fault was only a kill: "+
		"set the key data to the directory in which the server keeps its data",
		strings.Join(df.nodes[0].run.DataDirs(), " or "))
}

// SetDisk implements [harness.World].
func (df *diskFaults) SetDisk(ctx context.Context, number int, d harness.Disk, lease time.Duration) error {
	if d == (harness.Disk{}) && df.healAhead(ctx, number, df.undoDisk) {
		return nil
	}
	n, unlock, err := df.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	switch d {
	case harness.Disk{}:
		df.of(n).lease.end()
	default:
		if err := errors.Join(df.disks.supports(harness.CanFailDisk), refuse.Disk(d), checkLease(lease)); err != nil {
			return fmt.Errorf("disk of node %d: %w", number, err)
		}
		undo := func(ctx context.Context) error { return df.setDisk(ctx, n, harness.Disk{}) }
		df.of(n).lease.set(n, lease, df.heal(n, "heal its disk", undo))
	}
	return df.setDisk(ctx, n, d)
}

func (df *diskFaults) setDisk(ctx context.Context, n *member, d harness.Disk) error {
	if err := df.disks.call(ctx, agent.OpSetDisk, n, agent.DiskArgs{Fault: d}, nil); err != nil {
		return err
	}
	df.of(n).fault = d
	return df.revive(ctx, n)
}

func (df *diskFaults) undoDisk(ctx context.Context, n *member) bool {
	if df.disks.call(ctx, agent.OpSetDisk, n, agent.DiskArgs{}, nil) != nil {
		return false
	}
	df.of(n).lease.end()
	df.of(n).fault = harness.Disk{}
	return !df.of(n).gaveUp
}

// AlterDisk implements [harness.World].
func (df *diskFaults) AlterDisk(ctx context.Context, number int, a harness.Alteration) (d harness.Damage, err error) {
	n, unlock, err := df.lock(number)
	if err != nil {
		return d, err
	}
	defer unlock()
	switch s, _, err := df.inspect(ctx, n); {
	case err != nil:
		return d, err
	case s.Up && a.Op != harness.TakeSnapshot:
		return d, fmt.Errorf("node %d: %w", number, damage.ErrRunning)
	}
	// Whoever has asked may give up, but no process may start before this is done.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
	defer cancel()
	err = df.disks.call(ctx, agent.OpAlterDisk, n, agent.DiskArgs{Alteration: a}, &d)
	return d, err
}

// revive restarts a node that exited on a disk error, if the disk works again. A node that was killed or
// wiped since stays down.
func (df *diskFaults) revive(ctx context.Context, n *member) error {
	if !df.of(n).gaveUp || df.of(n).fault.Failing() || df.processes.keptDown(n) {
		return nil
	}
	return df.processes.start(ctx, n)
}

// blameDisk attributes a crash to a disk fault, if one explains it.
func (df *diskFaults) blameDisk(ctx context.Context, c *crash, status int) {
	if !df.cfg.FaultyDisks {
		return
	}
	n := df.nodes[c.Node]
	var errno string
	felt, err := df.disks.felt(ctx, n)
	refusedErr := df.disks.call(ctx, agent.OpRefused, n, agent.DiskArgs{Ended: time.Unix(0, c.until)}, &errno)
	if err := errors.Join(err, refusedErr); err != nil {
		c.void = true
		_ = df.disks.diskLost(err) // the loss tells of it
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
	df.of(n).gaveUp = true
	if err := df.revive(ctx, n); err != nil && !df.closing.Load() {
		df.cfg.Logf("after a disk error: %v", err)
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
func (df *diskFaults) ProbeDisk(ctx context.Context, number int) (p harness.DiskProbe, err error) {
	n, err := df.node(number)
	if err == nil {
		err = df.disks.call(ctx, agent.OpProbeDisk, n, agent.DiskArgs{}, &p)
	}
	return p, err
}

func (df *diskFaults) endLease(n *member) {
	df.of(n).lease.end()
}

// forgetExit clears the cause of a node's last exit, before its next process starts.
func (df *diskFaults) forgetExit(n *member) {
	df.of(n).gaveUp = false
}

// pauseNotifier returns a function that notifies a slow or hanging disk of a pause, which its pending syncs would
// block. That function does not need the node's lock.
func (df *diskFaults) pauseNotifier(ctx context.Context, n *member) func(pausing bool) error {
	slow := df.of(n).fault.Delay != 0 || df.of(n).fault.Hanging()
	return func(pausing bool) error {
		if !slow {
			return nil
		}
		return df.disks.call(ctx, agent.OpPausing, n, agent.DiskArgs{Pausing: pausing}, nil)
	}
}

func (df *diskFaults) hasLostPower(n *member) bool {
	return df.of(n).lostPower.Load()
}
