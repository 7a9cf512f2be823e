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
func (w *World) Close(ctx context.Context) error {
	return w.shut(ctx, func(ctx context.Context) error {
		w.unwatch()
		// The reaper is removed last, in case this process dies meanwhile.
		if err := w.runtime.Sweep(ctx, w.run, w.reaper.containerID(ctx)); err != nil {
			return err
		}
		// Pending changes may still create resources. Wait for them, and sweep again.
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
		return w.runtime.Sweep(ctx, w.run, "")
	})
}

// abandon is Close for a failed start. The engine may still be processing requests, so the reaper, which
// sweeps twice, finishes the cleanup.
func (w *World) abandon(ctx context.Context) error {
	return w.shut(ctx, w.reaper.handOver)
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
			w.agents.host.close() // this also removes its rules
		}
		err := remove(ctx)
		for _, n := range w.nodes {
			if n.holder != nil {
				n.holder.close()
			}
		}
		w.network.closeFilters()
		if w.disks.agent != nil {
			w.disks.agent.close()
		}
		if w.reaper.agent != nil {
			w.reaper.agent.close()
		}
		w.closeErr = errors.Join(err, w.runtime.Close())
	})
	return w.closeErr
}
