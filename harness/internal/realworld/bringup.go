//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
)

// startup creates a cluster's resources, and starts its nodes and jobs for the first time.
type startup struct {
	*cluster
	agents     *agents
	assertions *assertions
	containers *containers
	disks      *disks
	images     *images
	network    *network
	processes  *processes
	readiness  *readiness
	reaper     *reaper
}

// bringUp does the work of Start: the reaper before anything that it might have to remove, then
// the network, images and disks, then all addresses, and then the nodes.
func (su *startup) bringUp(ctx context.Context) error {
	built := budgetclock.Build(fmt.Sprintln("images", su.cfg.System.Name(), su.cfg.Name, su.cfg.FaultyDisks))
	defer built()
	images, err := su.earlyImages(ctx)
	if err != nil {
		return err
	}
	unbounded := ctx
	ctx, cancel := su.withStartTimeout(unbounded)
	defer cancel()
	if err := su.reaper.startReaper(ctx); err != nil {
		return err
	}
	if !su.reused() {
		if su.bridge, err = su.runtime.CreateNetwork(ctx, su.shared, labels(su.run, "network")); err != nil {
			return err
		}
	}

	if err := su.describeNodes(); err != nil {
		return err
	}
	if su.reused() && su.layout() != su.warm.layout {
		return errUnfit
	}
	if images, err = su.images.askImages(unbounded, images); err != nil {
		return err
	}
	if err := su.images.useImages(unbounded, images); err != nil {
		return err
	}
	if err := su.disks.startDisks(unbounded); err != nil { // it may have to build
		return err
	}
	built()
	ctx, cancel = su.withStartTimeout(unbounded) // for the nodes
	defer cancel()
	if err := su.assertions.createAssertionsVolume(ctx); err != nil {
		return err
	}
	var hello agent.HostHello
	tasks := []func() error{func() (err error) { hello, err = su.agents.startHost(ctx); return err }}
	for _, n := range su.nodes {
		tasks = append(tasks, func() error { return su.placeNode(ctx, n) })
	}
	err = all(
		func() error {
			if su.daemon != nil && !su.reused() {
				su.daemon.RemoveLeftovers(ctx, su.cfg.Logf)
			}
			return nil
		},
		func() error {
			if err := all(tasks...); err != nil {
				return err
			}
			return su.startNodes(ctx)
		})
	if err != nil {
		return err
	}
	ctx, cancel = su.withStartTimeout(unbounded)
	defer cancel()
	return su.network.chooseFilters(ctx, hello)
}

// describeNodes assigns the addresses, asks the system for its containers and jobs, and validates them.
func (su *startup) describeNodes() (err error) {
	su.nodes = make([]*member, su.cfg.Nodes+su.cfg.Spares)
	peers := make([]node.Peer, len(su.nodes))
	for i := range su.nodes {
		addr := backend.HostIn(su.bridge.Subnet, backend.FirstHost+i)
		peers[i] = node.Peer{Node: i, Addr: addr, Spare: i >= su.cfg.Nodes}
		su.nodes[i] = &member{number: i, name: fmt.Sprintf("%s-node%d", su.prefix, i), addr: addr}
	}
	for i, n := range su.nodes {
		known := slices.Clone(peers[:su.cfg.Nodes])
		if peers[i].Spare {
			known = append(known, peers[i])
		}
		n.run = su.cfg.Override.Apply(su.cfg.System.Container(i, known))
	}
	if err := su.giveDisks(); err != nil {
		return err
	}

	containers := xslices.Map(su.nodes, func(n *member) node.Container { return n.run })
	if system, ok := su.cfg.declared().(node.JobSystem); ok {
		if su.jobs, err = system.Jobs(slices.Clone(peers[:su.cfg.Nodes])); err != nil {
			return fmt.Errorf("%s: %w", su.cfg.System.Name(), err)
		}
	}
	if err := node.ValidateWithJobs(containers, su.cfg.Nodes, su.jobs); err != nil {
		return fmt.Errorf("%s: %w", su.cfg.System.Name(), err)
	}
	return nil
}

// giveDisks gives each node a data directory if the run has faulty disks. A role without data, such as a gateway, gets
// an empty one, so that a power loss of all nodes still includes it.
func (su *startup) giveDisks() error {
	if !su.cfg.FaultyDisks {
		return nil
	}
	if !slices.ContainsFunc(su.nodes, func(n *member) bool { return n.run.DataDir != "" }) {
		return fmt.Errorf("%s: node 0 has no data directory: "+
			"set the key data to the directory that power and disk faults should act on", su.cfg.System.Name())
	}

	for _, n := range su.nodes {
		n.run.DataDir = cmp.Or(n.run.DataDir, fileclass.NoDataDir)
	}
	return nil
}

// earlyImages prepares the agents' image. Meanwhile it asks for the system's image, if the nodes can
// use no other.
func (su *startup) earlyImages(ctx context.Context) (map[string]node.Image, error) {
	images := map[string]node.Image{}
	return images, all(
		func() error { return su.agents.prepareImage(ctx) },
		func() (err error) {
			if _, several := su.cfg.System.(node.ImageSet); !several {
				images[""], err = su.images.askImage(ctx, "")
			}
			return err
		},
	)
}

// placeNode starts a node's holder. To save time, it creates the container of an initial node
// meanwhile, unless Init has to run first.
func (su *startup) placeNode(ctx context.Context, n *member) error {
	holder := func() error { return su.startHolder(ctx, n, su.holderName(n), n.run.Ports) }
	if su.traits.StrictOwners || n.number >= su.cfg.Nodes || len(n.run.Init) > 0 {
		return holder()
	}
	return all(holder, func() error {
		n.mu.Lock()
		defer n.mu.Unlock()
		return su.containers.createNode(ctx, n, n.nextVariants(""))
	})
}

func (su *startup) startHolder(ctx context.Context, n *member, name string, ports []int) error {
	l := su.nodeLabels(agent.RoleHolder, n)
	s := backend.Spec{Name: name, Image: su.agents.image, Labels: l, Bridge: su.bridge.Name, Addr: n.addr}
	s = su.containers.named(s, n)
	s.Env = map[string]string{agent.EnvNode: l[agent.LabelNode]}
	s.Caps = []string{"FOWNER"} // to make the file of assertions readable, which the node's user owns
	s.Sysctls = map[string]string{}
	if su.reaper.rtoMax {
		s.Sysctls["net.ipv4.tcp_rto_max_ms"] = fmt.Sprint(harness.TCPBackoff.Milliseconds())
	}
	if su.warm != nil {
		s.Caps = append(s.Caps, "NET_ADMIN")            // to end the connections that a node leaves
		s.Sysctls["net.ipv4.tcp_no_metrics_save"] = "1" // or TCP would remember the delays of an earlier run
	}
	if !su.bridge.Direct {
		s.Publish = ports
	}
	s = su.assertions.withAssertions(s, n, agent.EnvAssertions)
	var hello agent.HolderHello
	holder, c, err := su.agents.startAgent(ctx, s, agent.RoleHolder, &hello)
	if err != nil {
		return err
	}
	n.holder, n.probePort = holder, hello.ProbePort
	go su.agents.mind(holder, agent.RoleHolder, l[agent.LabelNode])
	return su.findPorts(ctx, n, c.ID)
}
