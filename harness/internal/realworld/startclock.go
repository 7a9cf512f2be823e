//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// skewedStart is how long the programs of a starting node are intercepted, so that a script can start the server.
const skewedStart = 200 * time.Millisecond

// withSkew calls start, and has the node's programs begin with the active clock fault. If that is not possible, they
// get it a little later. The caller holds the lock.
func (ck *clocks) withSkew(ctx context.Context, n *member, start func() error) error {
	if !ck.skewed(n) {
		return start()
	}
	a, skewErr := ck.interceptStart(ctx, n)
	if a != nil {
		defer a.close()
	}
	if err := start(); err != nil {
		return err
	}

	if skewErr == nil {
		_ = ck.exec.Sleep(ctx, skewedStart) // The next call fails too.
		skewErr = a.call(ctx, agent.OpSet, nil, nil)
	}
	if skewErr != nil {
		ck.cfg.Logf("node %d may have started with the true time: %v", n.number, skewErr)
	}

	// This also restores the clock if the fault was healed meanwhile. A node may have refused to run with it.
	err := ck.applyClock(ctx, n)
	if status, _, statusErr := ck.inspect(ctx, n); err != nil && (statusErr != nil || status.Up) {
		return fmt.Errorf("start node %d: its clock: %w", n.number, err)
	}
	return nil
}

// interceptStart starts an agent that waits for the node's process.
func (ck *clocks) interceptStart(ctx context.Context, n *member) (a *channel, err error) {
	if ck.adopter != nil {
		return nil, fmt.Errorf("the adopted container %s has no namespace while it is stopped", n.name)
	}
	err = n.mu.waiting(func() (err error) {
		a, _, err = ck.agents.startAgent(ctx, backend.Spec{
			Name:  fmt.Sprintf("%s-clock%d-%d", ck.prefix, n.number, ck.clockAgents.Add(1)),
			Image: ck.agents.image, Labels: ck.nodeLabels(agent.RoleClock, n), AutoRemove: true,
			PID: backend.Host, HostUsers: true, Network: backend.Namespace(ck.holderName(n)),
			Caps: []string{"SYS_PTRACE", "DAC_OVERRIDE"},
		}, agent.RoleStartClock, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	return a, ck.tellClock(ctx, n, a)
}
