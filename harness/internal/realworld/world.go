//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/testcache"
)

// World is a cluster of containers. It implements [harness.World].
type World struct {
	*harness.RealExecutor

	// The exported methods of these parts are the world's.
	cluster
	network
	clocks
	processes
	limits
	disks
	diskFaults
	files
	events
	logs
	assertions
	readiness

	losses        losses
	watcher       watcher
	agents        agents
	processAgents processAgents
	reaper        reaper
	images        images
	containers    containers
	startup       interface{ bringUp(context.Context) error }

	close    sync.Once
	closeErr error
	unwatch  func() bool
}

var _ harness.World = (*World)(nil)

// Start opens a runtime and starts a cluster on it, as the world with the given name. It returns when
// every node is ready. The cluster runs until Close is called or ctx is done.
func Start(ctx context.Context, name string, cfg Config, open backend.Open) (*World, error) {
	testcache.Disable()
	if err := cfg.validate(name); err != nil {
		return nil, err
	}
	w, err := newWorld(ctx, name, cfg, open)
	if err != nil {
		return nil, err
	}
	return w.launch(ctx)
}

// launch brings a new world up, and removes it if that fails.
func (w *World) launch(ctx context.Context) (*World, error) {
	if err := w.startup.bringUp(ctx); err != nil {
		if slices.ContainsFunc(w.nodes, w.logs.hasLog) {
			err = harness.FailedStart(ctx, w, err)
		}
		return nil, errors.Join(err, w.abandon(context.WithoutCancel(ctx)))
	}
	go w.losses.watch(w.closed)
	w.unwatch = context.AfterFunc(ctx, func() {
		if err := w.Close(context.Background()); err != nil {
			w.cfg.Logf("%v", err)
		}
	})
	return w, nil
}

// newWorld opens a runtime, and returns a world that has no resources yet.
func newWorld(ctx context.Context, name string, cfg Config, open backend.Open) (*World, error) {
	runtime, err := open(ctx)
	if err != nil {
		return nil, err
	}
	w := compose(name, newRunID(), cfg, runtime)
	w.events.follow(ctx)
	return w, nil
}

func newRunID() string {
	var id [4]byte
	_, _ = rand.Read(id[:]) // never fails
	return hex.EncodeToString(id[:])
}

// Supports implements [harness.World].
func (w *World) Supports(c harness.Capability) error {
	if err := w.refusal(c); err != nil {
		return err
	}
	if node.NeedsFaultyDisks(c) {
		return w.disks.supports(c)
	}
	switch c {
	case harness.CanKill, harness.CanTerminate, harness.CanPause:
		return nil
	case harness.CanSuspend, harness.CanLimitCPU, harness.CanLimitMemory, harness.CanLimitDescriptors:
		_, err := w.processAgents.processAgent(c)
		return err
	case harness.CanCut:
		return w.network.cutErr
	case harness.CanCutClients:
		return cmp.Or(w.network.clientsErr(), w.network.countErr) // no probe can stand in for the counts
	case harness.CanChooseMoment:
		return harness.ErrNoMoments
	case harness.CanDelayFailpoints:
		return harness.ErrNoSites
	case harness.CanInterruptBoot:
		return harness.ErrNoBootFaults
	case harness.CanSkewTimers:
		return errTimers
	case harness.CanImpair, harness.CanDuplicate, harness.CanReset:
		return w.network.startLinks()
	case harness.CanReconfigure:
		return harness.CheckReconfigurable(w.cfg.declared())
	case harness.CanClock:
		if err := w.clocks.clockable(); err != nil {
			return err
		}
		return w.clocks.tryClocks()
	}
	return fmt.Errorf("unknown capability %q", c)
}

// Felt implements [harness.World]. It counts disk calls if [Config.FaultyDisks] is set, and wall clock
// reads by processes whose clock was set, once [World.ClockOffset] has been called.
func (w *World) Felt(ctx context.Context, number int) (harness.Felt, error) {
	n, err := w.node(number)
	if err != nil {
		return harness.Felt{}, err
	}
	n.mu.state.Lock() // healing calls Felt, and must not wait for another change
	defer n.mu.state.Unlock()
	clock, err := w.clocks.readings(ctx, n)
	if err != nil {
		return harness.Felt{}, fmt.Errorf("clock of node %d: %w", number, err)
	}
	if !clock.watched && !w.cfg.FaultyDisks {
		return harness.Felt{}, fmt.Errorf("reading a node's fault counters: %w", errors.ErrUnsupported)
	}
	felt, err := w.disks.felt(ctx, n)
	felt.ClockReads, felt.ClockOffset = clock.reads, clock.readOffset
	return felt, err
}

// Losses implements [harness.World].
func (w *World) Losses() []harness.Loss { return w.losses.all() }

// Workers implements [harness.Executor]. An operation begins only while the reaper and the address
// holders are attached to this process. After the cluster is removed, its addresses may belong to a
// different run, whose data a client would read and write.
func (w *World) Workers(n int, do func(ctx context.Context, worker int, op *history.Op) error) {
	w.RealExecutor.Workers(n, func(ctx context.Context, worker int, op *history.Op) error {
		if err := w.losses.err(); err != nil {
			return harness.Definite(err) // nothing was sent
		}
		return do(ctx, worker, op)
	})
}
