//go:build !wasip1

package realworld

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A warmCluster is the network and the agents that successive worlds use. Only one world has it at a time.
type warmCluster struct {
	scope  context.Context // see package warm
	daemon backend.Daemon
	run    string
	kind   clusterKind
	uses   int

	// The first world sets these.
	bridge backend.Network
	layout string // see [cluster.layout]

	hasDisks bool        // it has a disk agent
	damaged  atomic.Bool // the start of an agent has failed, and may have left its container

	mu     sync.Mutex
	agents []*lastingAgent
}

// A lastingAgent serves all worlds of a warm cluster. Each world has its own channel to it.
type lastingAgent struct {
	*stream
	role      string
	container *backend.Container
	greeted   json.RawMessage
	idle      bool // it has been reset, and no world has needed it since
}

// lastingRoles are the roles whose containers do not depend on a node's.
var lastingRoles = []string{
	agent.RoleReaper, agent.RoleHost, agent.RoleHolder, agent.RoleFilter, agent.RoleLink, agent.RoleDisks,
	agent.RoleProcess,
}

// find returns the agent with a container's name, or nil. The cluster may be nil.
func (wc *warmCluster) find(name string) *lastingAgent {
	if wc == nil {
		return nil
	}

	wc.mu.Lock()
	defer wc.mu.Unlock()
	return xslices.Find(wc.agents, func(a *lastingAgent) bool { return a.name == name })
}

func (wc *warmCluster) add(a *lastingAgent) {
	wc.mu.Lock()
	defer wc.mu.Unlock()
	wc.agents = append(wc.agents, a)
	if a.role == agent.RoleReaper {
		go a.keepAlive()
	}
}

// each calls f for all agents concurrently.
func (wc *warmCluster) each(f func(*lastingAgent) error) error {
	wc.mu.Lock()
	defer wc.mu.Unlock()
	return errors.Join(parallel.All(len(wc.agents), func(i int) error { return f(wc.agents[i]) })...)
}

// check returns an error if an agent was stopped or paused while the cluster was idle.
func (wc *warmCluster) check(ctx context.Context) error {
	return wc.each(func(a *lastingAgent) error {
		state, err := wc.daemon.Inspect(ctx, a.container.ID)
		if err == nil && (!state.Running || state.Paused || a.parted.Load()) {
			return fmt.Errorf("agent %s is not running", a.name)
		}
		return err
	})
}

// Discard removes an idle cluster. If that fails, the reaper takes over when it is disconnected.
func (wc *warmCluster) Discard() {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()

	// The reaper is removed last, in case this process dies meanwhile.
	reaper := slices.IndexFunc(wc.agents, func(a *lastingAgent) bool { return a.role == agent.RoleReaper })
	if wc.daemon.Sweep(ctx, wc.run, wc.agents[reaper].container.ID) == nil {
		_ = wc.daemon.Sweep(ctx, wc.run, "")
	}
	_ = wc.disconnect()
}

// disconnect closes the connections to the agents and to the daemon.
func (wc *warmCluster) disconnect() error {
	_ = wc.each(func(a *lastingAgent) error { return a.hangUp() }) // They may be gone already.
	return wc.daemon.Close()
}

// keepAlive renews the reaper's lease, also while no world does, until its connection ends.
func (a *lastingAgent) keepAlive() {
	own := &channel{stream: a.stream}
	for own.call(context.Background(), agent.OpBeat, nil, nil) == nil {
		time.Sleep(agent.BeatInterval)
	}
}

// reset performs [agent.OpReset], if the agent has any state of a world.
func (a *lastingAgent) reset(ctx context.Context) error {
	if a.idle || a.role == agent.RoleReaper {
		return nil
	}
	a.idle = true
	return a.prompt(ctx, agent.OpReset, fmt.Sprintf("{\"op\":%q}\n", agent.OpReset), nil)
}

// lend returns a channel for one world, and decodes the agent's greeting.
func (a *lastingAgent) lend(ctx context.Context, hello any) (*channel, *backend.Container, error) {
	if a.idle {
		a.idle = false
		if err := a.prompt(ctx, "start", "\n", &a.greeted); err != nil {
			return nil, nil, errors.Join(errUnfit, err)
		}
	}
	return &channel{stream: a.stream, borrowed: true}, a.container, decode(a.greeted, hello)
}
