//go:build !wasip1

package realworld

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/prebuilt"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// agents starts the containers that do privileged work, and records their loss.
type agents struct {
	*cluster
	losses *losses

	image string
	host  *channel // on the engine's machine
}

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

// prepareImage finds or builds the agents' image.
func (ag *agents) prepareImage(ctx context.Context) error {
	image, err := AgentImage(ctx, ag.traits.Arch)
	if err != nil {
		return err
	}
	ag.image, err = ag.runtime.EnsureImage(ctx, backend.AgentImage, image, ag.cfg.Logf)
	return err
}

// startAgent starts an agent, or takes it from the warm cluster, and waits for its greeting.
func (ag *agents) startAgent(ctx context.Context, s backend.Spec, role string, hello any) (*channel, *backend.Container, error) {
	if ag.warm == nil || !slices.Contains(lastingRoles, role) {
		return ag.createAgent(ctx, s, role, hello)
	}
	if a := ag.warm.find(s.Name); a != nil {
		return a.lend(ctx, hello)
	}

	delete(s.Labels, agent.LabelUse)
	var greeting json.RawMessage
	ch, container, err := ag.createAgent(ctx, s, role, &greeting)
	if err != nil {
		if _, inspectErr := ag.runtime.Inspect(ctx, s.Name); !errors.Is(inspectErr, backend.ErrNotFound) {
			ag.warm.damaged.Store(true)
		}
		return nil, nil, err
	}

	a := &lastingAgent{stream: ch.stream, role: role, container: container, greeted: greeting}
	ag.warm.add(a)
	return a.lend(ctx, hello)
}

// createAgent makes and starts an agent's container, and waits for its greeting.
func (ag *agents) createAgent(ctx context.Context, s backend.Spec, role string, hello any) (*channel, *backend.Container, error) {
	s.Agent = true
	s.Env = maps.Clone(s.Env)
	if s.Env == nil {
		s.Env = map[string]string{}
	}
	if ag.adopter != nil && (role == agent.RoleClock || role == agent.RoleProcess) {
		s.Labels[agent.LabelUndoes] = "true"
	}
	s.Env[agent.EnvRole] = role
	s.Env[supervisor.EnvProc] = supervisor.NoProc
	c, err := ag.runtime.Create(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	ch, err := ag.openChannel(ctx, s.Name, c.ID)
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

// startHost starts the agent on the engine's machine.
func (ag *agents) startHost(ctx context.Context) (hello agent.HostHello, err error) {
	ag.host, _, err = ag.startAgent(ctx, backend.Spec{
		Name: ag.shared + "-host", Image: ag.image, Labels: labels(ag.run, agent.RoleHost),
		Env: map[string]string{
			agent.EnvTable: "assay_" + ag.run, agent.EnvNetwork: ag.bridge.Subnet.String(),
			agent.EnvNodes: ag.adoptedAddrs(),
		},
		Network: backend.Host, PID: backend.Host, HostUsers: true, Caps: []string{"NET_ADMIN"},
	}, agent.RoleHost, &hello)
	if err == nil {
		go ag.mind(ag.host, agent.RoleHost, "")
	}
	return hello, err
}

const (
	// explainSoon is how long recording a loss waits for its cause, so that the first report includes it.
	explainSoon = 100 * time.Millisecond
	// explainTimeout bounds the query for that cause.
	explainTimeout = 2 * time.Second
)

// mind records a loss if an agent exits unexpectedly.
func (ag *agents) mind(c *channel, role, node string) {
	select {
	case <-c.closed:
		ag.recordLoss(c, role, node)
	case <-ag.closed:
	}
}

// recordLoss records why the channel to an agent has ended, unless that was expected.
func (ag *agents) recordLoss(c *channel, role, node string) {
	if c.released.Load() || ag.closing.Load() {
		return
	}
	what, fatal := duty(role, node)
	reason := make(chan string, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), explainTimeout)
		defer cancel()
		reason <- fmt.Sprintf("%s was lost: %s", what, ag.endOf(ctx, c))
	}()
	select {
	case told := <-reason:
		ag.losses.add(fatal, told)
	case <-time.After(explainSoon):
		replace := ag.losses.add(fatal, what+" was lost")
		replace(<-reason)
	}
}

// endOf describes how an agent exited.
func (ag *agents) endOf(ctx context.Context, c *channel) string {
	if c.parted.Load() {
		return fmt.Sprintf("it received no heartbeat from the harness for %s and is removing the cluster",
			textfmt.Span(agent.RunLease))
	}
	s, err := ag.runtime.Inspect(ctx, c.name)
	switch {
	case errors.Is(err, backend.ErrNotFound):
		return "its container no longer exists"
	case err != nil:
		return fmt.Sprintf("the container engine does not respond: %v", err)
	case s.Running:
		return "the connection to it was lost"
	}
	return "it " + ending(s) + c.stderrNote()
}
