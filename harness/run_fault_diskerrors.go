package harness

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// This file implements [Test.RestartAfterDiskError]. It only stops the nodes. From then on they are like nodes that
// have stopped themselves: they may cause a total outage, and [injector.reviveAfter] starts them.

// restartGrace is how long a process may take to shut down before it is killed. It is the default of docker stop.
const restartGrace = 10 * time.Second

// restartDelay lets a process handle its error before it is stopped. Otherwise a fault that ends at its first failed call
// would always interrupt the process at that call, even if the subject has excluded the file from crashes.
const restartDelay = 250 * time.Millisecond

// diskErrorLog tracks the processes that have had a disk error. It is safe for concurrent use.
type diskErrorLog struct {
	mu       sync.Mutex
	failed   map[int][diskCalls]uint64 // by node: the latest reading of Felt.Failed
	affected map[int]uint64            // by node: the incarnation that needs a restart
}

// note marks a node's process if further calls have failed since the previous reading.
func (l *diskErrorLog) note(node int, s Status, felt Felt) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.failed == nil {
		l.failed = map[int][diskCalls]uint64{}
		l.affected = map[int]uint64{}
	}
	if s.Up && felt.Failed != l.failed[node] {
		l.affected[node] = s.Incarnation
	}
	l.failed[node] = felt.Failed
}

// nodes returns the marked nodes, in order.
func (l *diskErrorLog) nodes() []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(maps.Keys(l.affected))
}

// take removes a node's mark, and reports whether the marked process still runs.
func (l *diskErrorLog) take(node int, s Status) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	incarnation, marked := l.affected[node]
	delete(l.affected, node)
	return marked && s.Up && s.Incarnation == incarnation
}

// noteDiskErrors marks the nodes whose calls an episode has failed.
func (in *injector) noteDiskErrors(ctx context.Context, e *episode) {
	for _, node := range e.injected.Nodes() {
		err := in.step(ctx, func(ctx context.Context) error {
			felt, err := in.world.Felt(ctx, node)
			if err != nil {
				return err
			}
			status, err := in.world.Status(ctx, node)
			if err != nil {
				return err
			}

			in.diskErrors.note(node, status, felt)
			return nil
		})
		if err != nil {
			in.warn("the disk errors of node %d could not be read, so it was not restarted: %s", node, in.errorText(err))
		}
	}
}

// stopAfterDiskErrors stops the processes that have had a disk error, once an episode has been undone.
func (in *injector) stopAfterDiskErrors(ctx context.Context, e *episode) {
	if !in.test.RestartAfterDiskError || e.healed == history.Never {
		return
	}
	if e.Traits.Any(FailsDisk) {
		in.noteDiskErrors(ctx, e)
	}

	marked := in.diskErrors.nodes()
	if len(marked) == 0 || in.world.Sleep(ctx, restartDelay) != nil {
		return
	}

	for _, node := range marked {
		// A paused node keeps its mark until the pause is healed, because a restart would end that fault.
		if s, err := in.status(ctx, node); err == nil && !s.Paused && in.diskErrors.take(node, s) {
			e.restarted = append(e.restarted, node)
		}
	}
	if e.restarted == nil {
		return
	}

	end := in.crashes.fences.begin(history.Fault{Nodes: e.restarted, Start: in.now()}, Kills, in.roster.members())
	_ = in.world.All(ctx, len(e.restarted), func(ctx context.Context, i int) error {
		node := e.restarted[i]
		if err := in.step(ctx, func(ctx context.Context) error { return in.shutDown(ctx, node) }); err != nil {
			in.warn("node %d could not be stopped after its disk error: %s", node, in.errorText(err))
		}
		return nil
	})
	end(in.now())

	// The nodes were faulty until now, so the time for their recovery must not begin earlier.
	e.healed = in.now()
	in.outage.noteOutage(ctx, e.injected, e.healed)
}

// shutDown stops a node as an operator would. A kill could lose writes that the store promises to keep only without kills.
func (in *injector) shutDown(ctx context.Context, node int) error {
	lease := in.startLimit()
	if in.world.Supports(CanTerminate) != nil {
		return in.world.Kill(ctx, node, lease)
	}

	_, err := in.world.Terminate(ctx, node, min(restartGrace, in.opts.FaultTimeout/2), lease)
	return err
}
