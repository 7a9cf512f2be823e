//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/prebuilt"
	"github.com/assay-chaos/assay/internal/base/sources"
)

// AgentPath is the path of the program in the agents' image.
const AgentPath = "/assay-agent"

// AgentImage returns the agents' image for an architecture, a GOARCH value.
func AgentImage(ctx context.Context, arch string) (node.Image, error) {
	program, err := agentBinary(ctx, arch)
	return node.Image{Files: []node.File{{Path: AgentPath, Data: program}}, Entrypoint: []string{AgentPath}}, err
}

// agentBinary returns the program of the agents. A release binary has it embedded. Any other
// program is its own agent if it calls agent.MaybeMain and runs in an empty image. Otherwise
// the agent is built.
func agentBinary(ctx context.Context, arch string) ([]byte, error) {
	selfErr := errors.New("it does not call agent.MaybeMain")
	if agent.SelfIsAgent() && !prebuilt.Has(prebuilt.Agent, arch) {
		var self []byte
		if self, selfErr = gobuild.Self(arch); selfErr == nil {
			return self, nil
		}
	}
	built, buildErr := gobuild.Program(ctx, "", prebuilt.Agent, arch, nil)
	if buildErr == nil {
		return built, nil
	}
	return nil, fmt.Errorf("no agent binary is available for the containers: %w",
		errors.Join(
			fmt.Errorf("the running program cannot serve as the agent: %w", selfErr),
			fmt.Errorf("building the agent failed: %w", buildErr),
			errors.New("put the go command in PATH and run inside a Go module that requires "+sources.Module+", or use a program that is built with CGO_ENABLED=0 for the engine's platform and calls agent.MaybeMain at the start of main"),
		))
}

// startAgent makes and starts an agent's container, and waits for its greeting.
func (w *World) startAgent(ctx context.Context, s backend.Spec, role string, hello any) (*channel, *backend.Container, error) {
	s.Agent = true
	s.Env = maps.Clone(s.Env)
	if s.Env == nil {
		s.Env = map[string]string{}
	}
	s.Env[agent.EnvRole] = role
	s.Env[supervisor.EnvProc] = supervisor.NoProc
	c, err := w.runtime.Create(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	ch, err := w.openChannel(ctx, s.Name, c.ID)
	if err != nil {
		return nil, nil, err
	}
	if err := c.Start(ctx); err != nil {
		ch.close()
		return nil, nil, fmt.Errorf("start %s: %w", s.Name, err)
	}
	if err := ch.hello(ctx, hello); err != nil {
		ch.close()
		return nil, nil, err
	}
	return ch, c, nil
}

// labels returns the labels that every resource of a run has.
func labels(run, role string) map[string]string {
	return map[string]string{agent.LabelRun: run, agent.LabelRole: role}
}

// nodeLabels returns the labels of a resource that serves one node.
func (w *World) nodeLabels(role string, n *member) map[string]string {
	l := labels(w.run, role)
	l[agent.LabelNode] = strconv.Itoa(n.number)
	return l
}
