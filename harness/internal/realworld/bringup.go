//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// bringUp does the work of Start: the reaper before anything that it might have to remove, then
// the network, images and disks, then all addresses, and then the nodes.
func (w *World) bringUp(ctx context.Context) error {
	images, err := w.earlyImages(ctx)
	if err != nil {
		return err
	}
	unbounded := ctx
	ctx, cancel := w.withStartTimeout(unbounded)
	defer cancel()
	if err := w.startReaper(ctx); err != nil {
		return err
	}
	if w.network, err = w.runtime.CreateNetwork(ctx, w.prefix, labels(w.run, "network")); err != nil {
		return err
	}

	if err := w.describeNodes(); err != nil {
		return err
	}
	if images, err = w.askImages(unbounded, images); err != nil {
		return err
	}
	if err := w.useImages(unbounded, images); err != nil {
		return err
	}
	if err := w.startDisks(unbounded); err != nil { // it may have to build
		return err
	}
	ctx, cancel = w.withStartTimeout(unbounded) // for the nodes
	defer cancel()
	if err := w.createAssertionsVolume(ctx); err != nil {
		return err
	}
	var hello agent.HostHello
	tasks := []func() error{func() (err error) { hello, err = w.startHost(ctx); return err }}
	for _, n := range w.nodes {
		tasks = append(tasks, func() error { return w.placeNode(ctx, n) })
	}
	err = all(
		func() error {
			if w.daemon != nil {
				w.daemon.RemoveLeftovers(ctx, w.cfg.Logf)
			}
			return nil
		},
		func() error {
			if err := all(tasks...); err != nil {
				return err
			}
			return w.startNodes(ctx)
		})
	if err != nil {
		return err
	}
	ctx, cancel = w.withStartTimeout(unbounded)
	defer cancel()
	return w.chooseFilters(ctx, hello)
}

// describeNodes assigns the addresses, asks the system for its containers and jobs, and validates them.
func (w *World) describeNodes() (err error) {
	w.nodes = make([]*member, w.cfg.Nodes+w.cfg.Spares)
	peers := make([]node.Peer, len(w.nodes))
	for i := range w.nodes {
		addr := backend.HostIn(w.network.Subnet, backend.FirstHost+i)
		peers[i] = node.Peer{Node: i, Addr: addr, Spare: i >= w.cfg.Nodes}
		w.nodes[i] = &member{number: i, name: fmt.Sprintf("%s-node%d", w.prefix, i), addr: addr}
	}
	containers := make([]node.Container, len(w.nodes))
	for i, n := range w.nodes {
		known := slices.Clone(peers[:w.cfg.Nodes])
		if peers[i].Spare {
			known = append(known, peers[i])
		}
		n.run = w.cfg.Override.Apply(w.cfg.System.Container(i, known))
		if w.cfg.FaultyDisks && n.run.DataDir == "" {
			return fmt.Errorf("%s: node %d has no data directory: "+
				"set the key data to the directory that power and disk faults should act on",
				w.cfg.System.Name(), n.number)
		}
		containers[i] = n.run
	}
	if system, ok := w.cfg.System.(node.JobSystem); ok {
		if w.jobs, err = system.Jobs(slices.Clone(peers[:w.cfg.Nodes])); err != nil {
			return fmt.Errorf("%s: %w", w.cfg.System.Name(), err)
		}
	}
	if err := node.ValidateWithJobs(containers, w.cfg.Nodes, w.jobs); err != nil {
		return fmt.Errorf("%s: %w", w.cfg.System.Name(), err)
	}
	return nil
}

func (w *World) withStartTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, w.cfg.StartTimeout,
		fmt.Errorf("the cluster was not ready within %s (--start-timeout, or the key start-timeout)",
			textfmt.Span(w.cfg.StartTimeout)))
}

// earlyImages prepares the agents' image. Meanwhile it asks for the system's image, if the nodes can
// use no other.
func (w *World) earlyImages(ctx context.Context) (map[string]node.Image, error) {
	images := map[string]node.Image{}
	return images, all(
		func() error {
			agents, err := AgentImage(ctx, w.traits.Arch)
			if err == nil {
				w.agentImage, err = w.runtime.EnsureImage(ctx, backend.AgentImage, agents, w.cfg.Logf)
			}
			return err
		},
		func() (err error) {
			if _, several := w.cfg.System.(node.ImageSet); !several {
				images[""], err = w.askImage(ctx, "")
			}
			return err
		},
	)
}

// placeNode starts a node's holder. To save time, it creates the container of an initial node
// meanwhile, unless Init has to run first.
func (w *World) placeNode(ctx context.Context, n *member) error {
	holder := func() error { return w.startHolder(ctx, n, w.holderName(n), n.run.Ports) }
	if w.traits.StrictOwners || n.number >= w.cfg.Nodes || len(n.run.Init) > 0 {
		return holder()
	}
	return all(holder, func() error {
		n.mu.Lock()
		defer n.mu.Unlock()
		return w.createNode(ctx, n, n.nextVariants(""))
	})
}

func (w *World) holderName(n *member) string { return fmt.Sprintf("%s-holder%d", w.prefix, n.number) }

func (w *World) startHolder(ctx context.Context, n *member, name string, ports []int) error {
	l := w.nodeLabels(agent.RoleHolder, n)
	s := w.named(backend.Spec{Name: name, Image: w.agentImage, Labels: l, Bridge: w.network.Name, Addr: n.addr}, n)
	s.Env = map[string]string{agent.EnvNode: l[agent.LabelNode]}
	s.Caps = []string{"FOWNER"} // to make the file of assertions readable, which the node's user owns
	if w.rtoMax {
		s.Sysctls = map[string]string{"net.ipv4.tcp_rto_max_ms": fmt.Sprint(harness.TCPBackoff.Milliseconds())}
	}
	if !w.network.Direct {
		s.Publish = ports
	}
	var hello agent.HolderHello
	holder, c, err := w.startAgent(ctx, w.withAssertions(s, n, agent.EnvAssertions), agent.RoleHolder, &hello)
	if err != nil {
		return err
	}
	n.holder, n.probePort = holder, hello.ProbePort
	go w.mind(holder, agent.RoleHolder, l[agent.LabelNode])
	n.ports = map[int]string{}
	if w.network.Direct {
		for _, port := range ports {
			n.ports[port] = net.JoinHostPort(n.addr.String(), strconv.Itoa(port))
		}
	} else {
		state, err := w.runtime.Inspect(ctx, c.ID)
		if err != nil {
			return fmt.Errorf("published ports of %s: %w", name, err)
		}
		for _, port := range ports {
			if n.ports[port] = state.Published[port]; n.ports[port] == "" {
				return fmt.Errorf("the engine did not publish port %d of %s", port, name)
			}
		}
	}
	n.first = n.ports[ports[0]]
	return nil
}

// nodeSpec returns the container of a node on its plain volume.
func (w *World) nodeSpec(n *member, c node.Container) backend.Spec {
	l := w.nodeLabels(backend.RoleNode, n)
	s := backend.Spec{
		Name: n.name, Image: w.images[c.Image].ref, Labels: l,
		Entrypoint: c.Entrypoint, Cmd: c.Cmd, Env: c.Env, User: c.User, Files: c.Files,
		Mounts: c.Mounts, Devices: c.Devices, Caps: c.Capabilities, CPUs: c.CPUs, Memory: c.Memory,
		ShmSize: c.ShmSize, Ulimits: c.Ulimits, WorkDir: c.WorkDir, StopSignal: c.StopSignal,
		Network: backend.Namespace(w.holderName(n)),
	}
	for _, v := range w.dataVolumes(n) {
		s.Binds = append(s.Binds, backend.Bind{Source: v.name, Target: v.dir})
	}
	return w.named(s, n)
}

// createNode creates a node's container with these variants, and before that its disk, if it has
// none. The caller holds the lock.
func (w *World) createNode(ctx context.Context, n *member, variants []string) error {
	if !n.hasDisk && n.run.DataDir != "" {
		if err := w.createDisk(ctx, n, variants); err != nil {
			return err
		}
	}
	s := w.interpose(n, w.nodeSpec(n, n.run.With(variants...)))
	container, err := w.runtime.Create(ctx, w.withAssertions(s, n, antithesis.EnvOutput))
	if err != nil {
		return err
	}
	n.variants = variants
	n.container.Store(container)
	return nil
}

// createDisk creates a node's volume, with what the image has there and what Init writes.
func (w *World) createDisk(ctx context.Context, n *member, variants []string) error {
	c := n.run // Init belongs to a version, but not to one start
	if slices.Contains(variants, harness.Upgraded) {
		c = c.With(harness.Upgraded)
	}
	s := w.nodeSpec(n, c)
	if err := w.createVolumes(ctx, w.dataVolumes(n), s.Labels); err != nil {
		return err
	}
	switch {
	case len(c.Init) > 0:
		if err := w.initialize(ctx, n, c); err != nil {
			ctx, cancel := detached(ctx, healTimeout)
			defer cancel()
			return errors.Join(err, w.removeDisk(ctx, n)) // the next attempt needs an empty one
		}
	case w.disks.mounts != "" && mayFill(w.images[c.Image].Image, c):
		if err := w.fillVolume(ctx, s); err != nil {
			return fmt.Errorf("fill the volume of node %d: %w", n.number, err)
		}
	}
	n.hasDisk = true
	return nil
}
