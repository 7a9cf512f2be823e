//go:build !wasip1

package docker

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// World is a cluster of containers. It implements [harness.World].
type World struct {
	*harness.RealExecutor

	cfg    Config
	engine backend
	run    string // label of everything that belongs to this run
	prefix string // of the containers' names

	network string // name of the run's network
	route   route

	agentImage string
	images     map[string]nodeImage // by the names in [Container.Image] and [Variant.Image]
	nodes      []*member
	jobs       []Job
	processes  processAgents
	disks      disks
	loadBegan  atomic.Int64 // see WatchFiles
	logClock   struct {
		once  sync.Once
		delta int64 // from the stamps of the runtime to the executor's clock
	}

	reaper   *channel
	rtoMax   bool // the kernel has net.ipv4.tcp_rto_max_ms
	host     *channel
	filters  []*channel // by node; nil if the host's agent cuts the links
	cutErr   error      // why links cannot be cut
	countErr error      // why packets cannot be counted
	cuts     cuts
	links    linkAgents

	clockAgents atomic.Int64 // numbers them
	clockTrial  clockTrial
	preparing   sync.WaitGroup // clock agents that nobody waits for yet

	losses   losses
	watcher  watcher
	unfollow context.CancelFunc // ends the watching

	failed chan struct{} // closed when the first start of a node has failed

	closing  atomic.Bool
	closed   chan struct{} // when Close has begun
	close    sync.Once
	closeErr error
	unwatch  func() bool
}

var _ harness.World = (*World)(nil)

// Start starts a cluster and returns when every node is ready. The cluster runs until Close is
// called or ctx is done. Start fails immediately with [ErrNoEngine] if there is no engine or, for
// [Config.Local], with [ErrNoNamespaces].
func Start(ctx context.Context, cfg Config) (*World, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	engine, err := openBackend(ctx, cfg.Local)
	if err != nil {
		return nil, err
	}
	var id [4]byte
	_, _ = rand.Read(id[:]) // never fails
	run := hex.EncodeToString(id[:])
	w := &World{
		RealExecutor: harness.NewRealExecutor(),
		cfg:          cfg, engine: engine, rtoMax: engine.rtoMax, run: run, prefix: cfg.Name + "-" + run,
		cuts:    cuts{byID: map[string]cut{}},
		failed:  make(chan struct{}),
		closed:  make(chan struct{}),
		watcher: watcher{nodes: map[int]*asked{}},
	}
	w.losses.now, w.losses.closed = w.Now, &w.closing
	follow, unfollow := context.WithCancel(context.WithoutCancel(ctx))
	w.unfollow = unfollow
	go w.watch(follow)
	if err := w.bringUp(ctx); err != nil {
		if slices.ContainsFunc(w.nodes, func(n *member) bool { return n.container.Load() != nil || len(n.past) > 0 }) {
			err = harness.FailedStart(ctx, w, err)
		}
		return nil, errors.Join(err, w.abandon(context.WithoutCancel(ctx)))
	}
	go w.losses.watch(w.closed)
	w.unwatch = context.AfterFunc(ctx, func() {
		if err := w.Close(context.Background()); err != nil {
			w.cfg.Logf("%v", err)
		}
	})
	return w, nil
}

// Run returns the value of the label [agent.LabelRun] on all of this world's resources.
func (w *World) Run() string { return w.run }

// Name implements [harness.World].
func (w *World) Name() string { return w.engine.world }

// System implements [harness.World].
func (w *World) System() harness.System { return w.cfg.System }

// Nodes implements [harness.World].
func (w *World) Nodes() int { return w.cfg.Nodes }

// Spares implements [harness.World].
func (w *World) Spares() int { return w.cfg.Spares }

// Addr returns the host:port at which clients in this process reach a node's first port. The
// address does not change when the node restarts.
func (w *World) Addr(node int) string { return w.nodes[node].first }

// PortAddr returns the client address of a port in [Container.Ports], or "" for any other port.
func (w *World) PortAddr(node, port int) string { return w.nodes[node].ports[port] }

// Supports implements [harness.World].
func (w *World) Supports(c harness.Capability) error {
	if NeedsFaultyDisks(c) {
		return w.disks.supports(c)
	}
	switch c {
	case harness.CanKill, harness.CanTerminate, harness.CanPause:
		return nil
	case harness.CanSuspend, harness.CanLimitCPU, harness.CanLimitMemory, harness.CanLimitDescriptors:
		_, err := w.processAgent(c)
		return err
	case harness.CanCut:
		return w.cutErr
	case harness.CanCutClients:
		return w.countErr // no probe can stand in for the counts
	case harness.CanChooseMoment:
		return harness.ErrNoMoments
	case harness.CanAimAtSites, harness.CanDelayFailpoints:
		return harness.ErrNoSites
	case harness.CanInterruptBoot:
		return harness.ErrNoBootFaults
	case harness.CanSkewTimers:
		return errTimers
	case harness.CanImpair, harness.CanDuplicate, harness.CanReset:
		return w.startLinks()
	case harness.CanReconfigure:
		return harness.CheckReconfigurable(w.cfg.System)
	case harness.CanClock:
		if err := w.clockable(); err != nil {
			return err
		}
		return w.tryClocks()
	}
	return fmt.Errorf("unknown capability %q", c)
}

// NodeAddr returns the address at which other nodes reach a node on the cluster's network.
func (w *World) NodeAddr(node int) netip.Addr { return w.nodes[node].addr }

func (w *World) check(node int) error {
	if most := w.cfg.Nodes + w.cfg.Spares - 1; node < 0 || node > most {
		return fmt.Errorf("no node %d: the cluster has nodes 0 to %d", node, most)
	}
	return nil
}

func (w *World) node(number int) (*member, error) {
	if err := w.check(number); err != nil {
		return nil, err
	}
	if w.closing.Load() {
		return nil, harness.ErrClosed
	}
	return w.nodes[number], nil
}

// lock gives a node to change, for as long as nobody else does. Waiting for it
// may take the caller past the closing of the world.
func (w *World) lock(number int) (n *member, unlock func(), err error) {
	if n, err = w.node(number); err != nil {
		return nil, nil, err
	}
	n.mu.Lock()
	if w.closing.Load() {
		n.mu.Unlock()
		return nil, nil, harness.ErrClosed
	}
	return n, n.mu.Unlock, nil
}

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
	subnet, err := w.openNetwork(ctx)
	if err != nil {
		return err
	}
	w.links.network = subnet

	w.nodes = make([]*member, w.cfg.Nodes+w.cfg.Spares)
	peers := make([]Peer, len(w.nodes))
	for i := range w.nodes {
		addr := hostIn(subnet, firstHost+i)
		peers[i] = Peer{Node: i, Addr: addr, Spare: i >= w.cfg.Nodes}
		w.nodes[i] = &member{number: i, name: fmt.Sprintf("%s-node%d", w.prefix, i), addr: addr}
	}
	containers := make([]Container, len(w.nodes))
	for i, n := range w.nodes {
		known := slices.Clone(peers[:w.cfg.Nodes])
		if peers[i].Spare {
			known = append(known, peers[i])
		}
		n.run = w.cfg.Override.Apply(w.cfg.System.Container(i, known))
		if w.cfg.FaultyDisks && n.run.DataDir == "" {
			return fmt.Errorf("%s: node %d has no data directory: set the key data to the directory that power and disk faults should act on", w.cfg.System.Name(), n.number)
		}
		containers[i] = n.run
	}
	if system, ok := w.cfg.System.(JobSystem); ok {
		if w.jobs, err = system.Jobs(slices.Clone(peers[:w.cfg.Nodes])); err != nil {
			return fmt.Errorf("%s: %w", w.cfg.System.Name(), err)
		}
	}
	if err := node.ValidateWithJobs(containers, w.cfg.Nodes, w.jobs); err != nil {
		return fmt.Errorf("%s: %w", w.cfg.System.Name(), err)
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
	tasks := []func() error{func() (err error) { hello, err = w.startHost(ctx, subnet); return err }}
	for _, n := range w.nodes {
		tasks = append(tasks, func() error { return w.placeNode(ctx, n) })
	}
	err = all(
		func() error { w.cleanUp(ctx); return nil },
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

func (w *World) withStartTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, w.cfg.StartTimeout,
		fmt.Errorf("the cluster was not ready within %s (--start-timeout, or the key start-timeout)", textfmt.Span(w.cfg.StartTimeout)))
}

// earlyImages prepares the agents' image. Meanwhile it asks for the system's image, if the nodes can
// use no other.
func (w *World) earlyImages(ctx context.Context) (map[string]Image, error) {
	images := map[string]Image{}
	return images, all(
		func() (err error) {
			w.agentImage, err = w.engine.ensureAgentImage(ctx, w.cfg.Logf)
			if e, ok := w.engine.daemon(); ok {
				e.agentImage = w.agentImage
			}
			return err
		},
		func() (err error) {
			if _, several := w.cfg.System.(ImageSet); !several {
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
	// Podman looks up the owner of a network namespace when it creates a container.
	if e, ok := w.engine.daemon(); ok && e.podman || n.number >= w.cfg.Nodes || len(n.run.Init) > 0 {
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
	l := labels(w.run, agent.RoleHolder)
	l[agent.LabelNode] = strconv.Itoa(n.number)
	s := w.named(spec{name: name, image: w.agentImage, labels: l, network: w.network, addr: n.addr}, n)
	s.env = map[string]string{agent.EnvNode: l[agent.LabelNode]}
	s.caps = []string{"FOWNER"} // to make the file of assertions readable, which the node's user owns
	if w.rtoMax {
		s.sysctls = map[string]string{"net.ipv4.tcp_rto_max_ms": fmt.Sprint(harness.TCPBackoff.Milliseconds())}
	}
	if !w.route.direct {
		s.publish, s.publishOn = ports, w.route.bind
	}
	var hello agent.HolderHello
	holder, c, err := w.engine.startAgent(ctx, w.withAssertions(s, n, agent.EnvAssertions), agent.RoleHolder, &hello)
	if err != nil {
		return err
	}
	n.holder, n.probePort = holder, hello.ProbePort
	go w.mind(holder, agent.RoleHolder, l[agent.LabelNode])
	n.ports = map[int]string{}
	if w.route.direct {
		for _, port := range ports {
			n.ports[port] = net.JoinHostPort(n.addr.String(), strconv.Itoa(port))
		}
	} else {
		inspect, err := w.engine.ContainerInspect(ctx, c.GetContainerID())
		if err != nil {
			return fmt.Errorf("published ports of %s: %w", name, err)
		}
		published := map[int]string{}
		for port, bindings := range inspect.NetworkSettings.Ports {
			if len(bindings) > 0 {
				published[port.Int()] = net.JoinHostPort(w.route.host, bindings[0].HostPort)
			}
		}
		for _, port := range ports {
			if n.ports[port] = published[port]; n.ports[port] == "" {
				return fmt.Errorf("the engine did not publish port %d of %s", port, name)
			}
		}
	}
	n.first = n.ports[ports[0]]
	return nil
}

// nodeSpec returns the container of a node on its plain volume.
func (w *World) nodeSpec(n *member, c Container) spec {
	l := labels(w.run, roleNode)
	l[agent.LabelNode] = strconv.Itoa(n.number)
	s := spec{
		name: n.name, image: w.images[c.Image].ref, labels: l,
		entrypoint: c.Entrypoint, cmd: c.Cmd, env: c.Env, user: c.User, files: c.Files,
		mounts: c.Mounts, devices: c.Devices, caps: c.Capabilities, cpus: c.CPUs, memory: c.Memory,
		shmSize: c.ShmSize, ulimits: c.Ulimits, workDir: c.WorkDir, signal: c.StopSignal,
		network: "container:" + w.holderName(n),
	}
	for _, v := range w.dataVolumes(n) {
		s.binds = append(s.binds, v.name+":"+v.dir)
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
	created, err := w.engine.create(ctx, w.withAssertions(w.interpose(n, w.nodeSpec(n, n.run.With(variants...))), n, antithesis.EnvOutput))
	if err != nil {
		return err
	}
	n.variants = variants
	n.container.Store(&box{created})
	return nil
}

// createDisk creates a node's volume, with what the image has there and what Init writes.
func (w *World) createDisk(ctx context.Context, n *member, variants []string) error {
	c := n.run // Init belongs to a version, but not to one start
	if slices.Contains(variants, harness.Upgraded) {
		c = c.With(harness.Upgraded)
	}
	s := w.nodeSpec(n, c)
	if err := w.createVolumes(ctx, w.dataVolumes(n), s.labels); err != nil {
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

func lastBytes(b []byte, n int) []byte {
	return b[max(0, len(b)-n):]
}

// all runs tasks side by side and joins their errors in order.
func all(tasks ...func() error) error {
	errs := make([]error, len(tasks))
	var wg sync.WaitGroup
	for i, task := range tasks {
		wg.Go(func() { errs[i] = task() })
	}
	wg.Wait()
	return errors.Join(errs...)
}
