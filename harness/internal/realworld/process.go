//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// processAgents stop and limit the nodes' processes. There is one for each capability that a run
// asks for, so that none has the privileges of another.
type processAgents struct{ signals, cpu, memory, descriptors processAgent }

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
func (w *World) processAgent(c harness.Capability) (*channel, error) {
	a, resource, s := w.processes.of(c)
	a.start.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), w.cfg.StartTimeout)
		defer cancel()
		s.Name = w.prefix + "-" + strings.ReplaceAll(string(c), " ", "-")
		s.Image, s.Labels = w.agentImage, labels(w.run, agent.RoleProcess)
		s.PID, s.HostUsers = backend.Host, true
		if a.channel, a.err = w.startProcessAgent(ctx, s); a.err != nil {
			return
		}
		go w.mind(a.channel, agent.RoleProcess, "")
		if resource != "" {
			a.err = w.tryLimit(ctx, a.channel, resource)
		}
	})
	if a.err != nil {
		return nil, fmt.Errorf("%s: cannot %s here: %w", w.Name(), c, a.err)
	}
	return a.channel, nil
}

// startProcessAgent falls back to CAP_SYS_ADMIN, because Docker 20.10 does not know CAP_BPF and
// CAP_PERFMON.
func (w *World) startProcessAgent(ctx context.Context, s backend.Spec) (*channel, error) {
	c, _, err := w.startAgent(ctx, s, agent.RoleProcess, nil)
	if err != nil && strings.Contains(err.Error(), `unknown capability: "CAP_BPF"`) {
		s.Caps = append(slices.DeleteFunc(s.Caps, func(c string) bool { return c == "BPF" || c == "PERFMON" }), "SYS_ADMIN")
		c, _, err = w.startAgent(ctx, s, agent.RoleProcess, nil)
	}
	return c, err
}

// mainProcess returns the number of a node's main process on the engine's machine.
func (w *World) mainProcess(ctx context.Context, n *member) (int, error) {
	s, pid, err := w.inspect(ctx, n)
	if err == nil && !s.Up {
		err = errors.New("it has no process")
	}
	return pid, err
}

// Suspend implements [harness.World].
func (w *World) Suspend(ctx context.Context, number int, lease time.Duration) error {
	a, err := w.processAgent(harness.CanSuspend)
	if err != nil {
		return err
	}
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	pid, err := w.mainProcess(ctx, n)
	if err = errors.Join(err, checkLease(lease)); err != nil {
		return fmt.Errorf("suspend node %d: %w", number, err)
	}
	n.paused.set(n, lease, w.heal(n, "resume", func(ctx context.Context) error { return w.resume(ctx, n) }))
	n.suspended.Store(int64(pid))
	return a.call(ctx, agent.OpStop, agent.ProcessArgs{PID: pid}, nil)
}

// sigcont undoes Suspend, if the node is suspended.
func (w *World) sigcont(ctx context.Context, n *member) error {
	pid := n.suspended.Load()
	if pid == 0 {
		return nil
	}
	if err := w.processes.signals.channel.call(ctx, agent.OpContinue, agent.ProcessArgs{PID: int(pid)}, nil); err != nil {
		return err
	}
	n.suspended.Store(0)
	return nil
}
