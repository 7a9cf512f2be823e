//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// startReaper starts the agent that removes the run from a daemon if this process dies.
func (w *World) startReaper(ctx context.Context) error {
	if w.daemon == nil {
		return nil
	}
	return w.daemon.Guard(ctx, func(socket string) error {
		var hello agent.ReaperHello
		reaper, _, err := w.startAgent(ctx, backend.Spec{
			Name: w.prefix + "-reaper", Image: w.agentImage, Labels: labels(w.run, agent.RoleReaper),
			Env: map[string]string{agent.EnvRun: w.run}, HostUsers: true, AutoRemove: true,
			Binds: []backend.Bind{{Source: socket, Target: agent.EngineSocket}},
		}, agent.RoleReaper, &hello)
		if err != nil {
			return err
		}
		w.reaper, w.rtoMax = reaper, hello.TCPRTOMax
		go w.mind(reaper, agent.RoleReaper, "")
		go w.beat()
		return nil
	}, w.cfg.Logf)
}

// beat tells the reaper that this process is alive.
func (w *World) beat() {
	tick := time.NewTicker(agent.BeatInterval)
	defer tick.Stop()
	for {
		select {
		case <-w.closed:
			return
		case <-tick.C:
		}
		ctx, cancel := context.WithTimeout(context.Background(), agent.RunLease)
		err := w.reaper.call(ctx, agent.OpBeat, nil, nil)
		cancel()
		if err != nil {
			what, fatal := duty(agent.RoleReaper, "")
			w.losses.add(fatal, fmt.Sprintf("%s does not respond: %v", what, err))
			return
		}
	}
}

// closeTimeout bounds Close if its context has no end.
const closeTimeout = time.Minute

// Close implements [harness.World]: it removes every container, network and
// volume of the run, and with them the faults in force. It may be called again;
// the later calls wait for the first one and return its error.
func (w *World) Close(ctx context.Context) error {
	return w.shut(ctx, func(ctx context.Context) error {
		w.unwatch()
		// The reaper is removed last, in case this process dies meanwhile.
		if err := w.runtime.Sweep(ctx, w.run, w.reaperID(ctx)); err != nil {
			return err
		}
		// Pending changes may still create resources. Wait for them, and sweep again.
		for _, n := range w.nodes {
			n.mu.Lock()
			n.killed.end()
			n.paused.end()
			n.limit.lease.end()
			n.disk.lease.end()
			n.clock.drop()
			n.mu.Unlock()
		}
		w.preparing.Wait()
		w.links.close()
		w.processes.close()
		return w.runtime.Sweep(ctx, w.run, "")
	})
}

// abandon is Close for a failed start. The engine may still be processing requests, so the reaper, which
// sweeps twice, finishes the cleanup.
func (w *World) abandon(ctx context.Context) error {
	return w.shut(ctx, func(ctx context.Context) error {
		reaper := w.reaperID(ctx)
		if err := w.runtime.Sweep(ctx, w.run, reaper); err != nil || reaper == "" {
			return err
		}
		wait := w.daemon.WatchRemoval(ctx, reaper)
		_ = w.reaper.conn.CloseWrite() // it may have ended already
		if err := wait(); err != nil {
			return fmt.Errorf("%s: wait for the reaper: %w", w.name, err)
		}
		return nil
	})
}

func (w *World) shut(ctx context.Context, remove func(context.Context) error) error {
	w.close.Do(func() {
		w.closing.Store(true)
		close(w.closed)
		w.unfollow()
		w.Stop()
		ctx, cancel := context.WithTimeout(ctx, closeTimeout)
		defer cancel()
		if w.host != nil {
			w.host.close() // this also removes its rules
		}
		err := remove(ctx)
		for _, n := range w.nodes {
			if n.holder != nil {
				n.holder.close()
			}
		}
		for _, c := range w.filters {
			if c != nil {
				c.close()
			}
		}
		if w.disks.agent != nil {
			w.disks.agent.close()
		}
		if w.reaper != nil {
			w.reaper.close()
		}
		w.closeErr = errors.Join(err, w.runtime.Close())
	})
	return w.closeErr
}

// reaperID is the reaper's container, or "" if there is none.
func (w *World) reaperID(ctx context.Context) string {
	if w.reaper == nil {
		return ""
	}
	c, err := w.runtime.Inspect(ctx, w.reaper.name)
	if err != nil {
		return ""
	}
	return c.ID
}
