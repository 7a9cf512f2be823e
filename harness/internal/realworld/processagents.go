//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// processAgents stop and limit the nodes' processes. There is one for each capability that a run
// asks for, so that none has the privileges of another.
type processAgents struct {
	*cluster
	agents *agents

	signals, cpu, memory, descriptors processAgent
}

type processAgent struct {
	start   sync.Once
	channel *channel
	err     error // why the world lacks the capability
}

// of returns the agent of a capability, the resource that it limits, and its privileges.
func (p *processAgents) of(c harness.Capability) (*processAgent, harness.Resource, backend.Spec) {
	cgroups := backend.Spec{Binds: []backend.Bind{{Source: "/sys/fs/cgroup", Target: agent.Cgroups}}, HostCgroups: true}
	switch c {
	case harness.CanLimitCPU:
		return &p.cpu, harness.CPU, cgroups
	case harness.CanLimitMemory:
		return &p.memory, harness.Memory, cgroups
	case harness.CanLimitDescriptors:
		return &p.descriptors, harness.Descriptors, backend.Spec{Caps: []string{
			"BPF", "PERFMON", // to count calls that fail
			"SYS_PTRACE", "DAC_OVERRIDE", // to see a node's namespace and descriptors
			"SETUID", "SETGID", // to set the limits of any user
		}}
	}
	return &p.signals, "", backend.Spec{Caps: []string{"KILL"}}
}

// close waits for pending starts, and stops the agents.
func (p *processAgents) close() {
	for _, a := range []*processAgent{&p.signals, &p.cpu, &p.memory, &p.descriptors} {
		a.start.Do(func() { a.err = harness.ErrClosed })
		if a.channel != nil {
			a.channel.close()
		}
	}
}

// processAgent returns the agent of a capability. The first call starts it, and tries it out.
func (p *processAgents) processAgent(c harness.Capability) (*channel, error) {
	if err := p.refusal(c); err != nil {
		return nil, err
	}
	a, resource, s := p.of(c)
	a.start.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), p.cfg.StartTimeout)
		defer cancel()
		s.Name = p.shared + "-" + strings.ReplaceAll(string(c), " ", "-")
		s.Image, s.Labels = p.agents.image, labels(p.run, agent.RoleProcess)
		s.PID, s.HostUsers = backend.Host, true
		if a.channel, a.err = p.startProcessAgent(ctx, s); a.err != nil {
			return
		}
		go p.agents.mind(a.channel, agent.RoleProcess, "")
		if resource != "" {
			a.err = p.tryLimit(ctx, a.channel, resource)
		}
	})
	if a.err != nil {
		return nil, fmt.Errorf("%s: cannot %s here: %w", p.Name(), c, a.err)
	}
	return a.channel, nil
}

// startProcessAgent falls back to CAP_SYS_ADMIN, because Docker 20.10 does not know CAP_BPF and
// CAP_PERFMON.
func (p *processAgents) startProcessAgent(ctx context.Context, s backend.Spec) (*channel, error) {
	c, _, err := p.agents.startAgent(ctx, s, agent.RoleProcess, nil)
	if err != nil && strings.Contains(err.Error(), `unknown capability: "CAP_BPF"`) {
		s.Caps = append(slices.DeleteFunc(s.Caps, func(c string) bool { return c == "BPF" || c == "PERFMON" }), "SYS_ADMIN")
		c, _, err = p.agents.startAgent(ctx, s, agent.RoleProcess, nil)
	}
	return c, err
}

// tryLimit checks that the agent can limit a resource, using the first running node.
func (p *processAgents) tryLimit(ctx context.Context, a *channel, r harness.Resource) error {
	for _, n := range p.nodes {
		if pid, err := p.mainProcess(ctx, n); err == nil {
			return a.call(ctx, agent.OpTryLimit, agent.ProcessArgs{PID: pid, Limit: harness.Limit{Of: r}}, nil)
		}
	}
	return errors.New("no node is running")
}
