//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"time"
)

// closeTimeout bounds Close if its context has no end.
const closeTimeout = time.Minute

// Close implements [harness.World]: it removes every container, network and
// volume of the run, and with them the faults in force. It may be called again;
// the later calls wait for the first one and return its error.
//
// After [StartWarm], the network and the agents may remain for the next world.
func (w *World) Close(ctx context.Context) error {
	return w.shut(ctx, func(ctx context.Context) error {
		w.unwatch()
		if w.reusable() && w.recycle(ctx) {
			return nil
		}
		return errors.Join(w.removeAll(ctx), w.disconnect())
	})
}

// abandon is Close for a failed start. The engine may still be processing requests, so the reaper, which
// sweeps twice, finishes the cleanup.
func (w *World) abandon(ctx context.Context) error {
	return w.shut(ctx, func(ctx context.Context) error { return errors.Join(w.reaper.handOver(ctx), w.disconnect()) })
}

func (w *World) shut(ctx context.Context, remove func(context.Context) error) error {
	w.close.Do(func() {
		w.closing.Store(true)
		close(w.closed)
		w.events.unfollow()
		w.Stop()

		ctx, cancel := context.WithTimeout(ctx, closeTimeout)
		defer cancel()
		if w.agents.host != nil {
			w.agents.host.close() // this also removes its rules, unless the cluster is warm
		}
		w.closeErr = remove(ctx)
	})
	return w.closeErr
}

func (w *World) removeAll(ctx context.Context) error {
	// The reaper is removed last, in case this process dies meanwhile.
	if err := w.runtime.Sweep(ctx, w.run, w.reaper.containerID(ctx)); err != nil {
		return err
	}

	// Pending changes may still create resources. Wait for them, and sweep again.
	w.endChanges()
	return w.runtime.Sweep(ctx, w.run, "")
}

// endChanges waits for pending changes, and cancels the scheduled ones.
func (w *World) endChanges() {
	for _, n := range w.nodes {
		n.mu.Lock()
		w.processes.endLeases(n)
		w.limits.endLease(n)
		w.diskFaults.endLease(n)
		w.clocks.dropAgent(n)
		n.mu.Unlock()
	}
	w.clocks.awaitPrepared()
	w.network.links.close()
	w.processAgents.close()
}

// closeChannels closes the channels that [World.endChanges] leaves open.
func (w *World) closeChannels() {
	channels := append([]*channel{w.disks.agent}, w.network.filters...)
	for _, n := range w.nodes {
		channels = append(channels, n.holder)
	}
	for _, c := range append(channels, w.reaper.agent) {
		if c != nil {
			c.close()
		}
	}
}

// disconnect closes the connections to the agents and to the runtime.
func (w *World) disconnect() error {
	w.closeChannels()
	if w.warm != nil {
		return w.warm.disconnect()
	}
	return w.runtime.Close()
}
