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

// reaper keeps the agent that removes the run if this process dies.
type reaper struct {
	*cluster
	agents *agents
	losses *losses

	agent  *channel // nil without a daemon
	rtoMax bool     // the kernel has net.ipv4.tcp_rto_max_ms
}

// startReaper starts the agent that removes the run from a daemon if this process dies.
func (rp *reaper) startReaper(ctx context.Context) error {
	if rp.daemon == nil {
		return nil
	}
	return rp.daemon.Guard(ctx, func(socket string) error {
		var hello agent.ReaperHello
		reaper, _, err := rp.agents.startAgent(ctx, backend.Spec{
			Name: rp.shared + "-reaper", Image: rp.agents.image, Labels: labels(rp.run, agent.RoleReaper),
			Env: map[string]string{agent.EnvRun: rp.run}, HostUsers: true, AutoRemove: true,
			Binds: []backend.Bind{{Source: socket, Target: agent.EngineSocket}},
		}, agent.RoleReaper, &hello)
		if err != nil {
			return err
		}
		rp.agent, rp.rtoMax = reaper, hello.TCPRTOMax
		go rp.agents.mind(reaper, agent.RoleReaper, "")
		go rp.beat()
		return nil
	}, rp.cfg.Logf)
}

// beat tells the reaper that this process is alive.
func (rp *reaper) beat() {
	tick := time.NewTicker(agent.BeatInterval)
	defer tick.Stop()
	for {
		select {
		case <-rp.closed:
			return
		case <-tick.C:
		}
		ctx, cancel := context.WithTimeout(context.Background(), agent.RunLease)
		err := rp.agent.call(ctx, agent.OpBeat, nil, nil)
		cancel()
		if errors.Is(err, errAgentGone) { // only the first fatal loss is kept, so it must name the cause
			rp.agents.recordLoss(rp.agent, agent.RoleReaper, "")
			return
		}
		if err != nil {
			what, fatal := duty(agent.RoleReaper, "")
			rp.losses.add(fatal, fmt.Sprintf("%s does not respond: %v", what, err))
			return
		}
	}
}

// containerID is the reaper's container, or "" if there is none.
func (rp *reaper) containerID(ctx context.Context) string {
	if rp.agent == nil {
		return ""
	}
	c, err := rp.runtime.Inspect(ctx, rp.agent.name)
	if err != nil {
		return ""
	}
	return c.ID
}

// handOver removes the run's resources, and waits until the reaper has swept again and exited.
func (rp *reaper) handOver(ctx context.Context) error {
	reaper := rp.containerID(ctx)
	if err := rp.runtime.Sweep(ctx, rp.run, reaper); err != nil || reaper == "" {
		return err
	}
	wait := rp.daemon.WatchRemoval(ctx, reaper)
	_ = rp.agent.conn.CloseWrite() // it may have ended already
	if err := wait(); err != nil {
		return fmt.Errorf("%s: wait for the reaper: %w", rp.name, err)
	}
	return nil
}
