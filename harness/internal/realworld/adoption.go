//go:build !wasip1

package realworld

import (
	"context"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// adoption takes the place of [startup] for containers that the user has started.
type adoption struct {
	*cluster
	agents    *agents
	losses    *losses
	network   *network
	readiness *readiness
	reaper    *reaper
	watcher   *watcher
}

// bringUp reserves the containers, adds the agents, and waits until all nodes are ready.
func (ad *adoption) bringUp(ctx context.Context) error {
	if err := ad.agents.prepareImage(ctx); err != nil {
		return err
	}
	bounded, cancel := ad.withStartTimeout(ctx)
	defer cancel()
	if err := ad.reaper.startReaper(bounded); err != nil {
		return err
	}
	if err := ad.adoptNodes(ctx); err != nil { // it may wait for other runs
		return err
	}

	ctx, cancel = ad.withStartTimeout(ctx)
	defer cancel()
	var hello agent.HostHello
	tasks := []func() error{func() (err error) {
		hello, err = ad.agents.startHost(ctx)
		return err
	}}
	for _, n := range ad.nodes {
		tasks = append(tasks,
			func() error { return ad.startProber(ctx, n) },
			func() error { return ad.readiness.awaitReady(ctx, n) })
	}
	if err := all(tasks...); err != nil {
		return err
	}
	return ad.network.chooseFilters(ctx, hello)
}

func (ad *adoption) adoptNodes(ctx context.Context) error {
	for i := range ad.cfg.Nodes { // before Adopt, with which their events begin
		ad.nodes = append(ad.nodes, &member{number: i, run: ad.cfg.System.Container(i, nil), started: true})
		ad.watcher.assumeUp(i)
	}
	adopted, err := ad.adopter.Adopt(ctx, ad.run, ad.cfg.Logf)
	if err != nil {
		return err
	}
	ad.bridge = adopted.Network
	for i, n := range ad.nodes {
		c := adopted.Nodes[i]
		n.addr = c.Addr
		restart := func(ctx context.Context) error { return ad.restart(ctx, n, c.Container) }
		n.container.Store(&backend.Container{ID: c.ID, Start: restart})
		if err := ad.findPorts(ctx, n, c.ID); err != nil {
			return err
		}
	}
	return nil
}

// restart starts a node's container, and follows it to its new ports and network namespace.
func (ad *adoption) restart(ctx context.Context, n *member, c backend.Container) error {
	if err := c.Start(ctx); err != nil {
		// The node is down or at a different address, which is not the system's fault.
		if ctx.Err() == nil {
			ad.losses.add(true, fmt.Sprintf("node %d could not be restarted: %v", n.number, err))
		}
		return err
	}
	if err := ad.findPorts(ctx, n, c.ID); err != nil && !ad.exited(ctx, n) {
		return err
	}
	return ad.network.reattachLink(ctx, n)
}

// startProber starts a holder that sends and receives probes in place of a node. It has an address of its own,
// because the node's network namespace exists only while the node runs.
func (ad *adoption) startProber(ctx context.Context, n *member) error {
	if ad.refusal(harness.CanCut) != nil {
		return nil
	}
	l := ad.nodeLabels(agent.RoleHolder, n)
	var hello agent.HolderHello
	holder, c, err := ad.agents.startAgent(ctx, backend.Spec{
		Name: ad.holderName(n), Image: ad.agents.image, Labels: l, Bridge: ad.bridge.Name,
		Env: map[string]string{agent.EnvNode: l[agent.LabelNode]},
	}, agent.RoleHolder, &hello)
	if err != nil {
		return err
	}
	n.holder, n.probePort = holder, hello.ProbePort
	go ad.agents.mind(holder, agent.RoleHolder, l[agent.LabelNode])
	state, err := ad.runtime.Inspect(ctx, c.ID)
	n.prober = state.Addrs[ad.bridge.Name]
	return err
}
