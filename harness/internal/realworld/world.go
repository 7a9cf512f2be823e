//go:build !wasip1

package realworld

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// World is a cluster of containers. It implements [harness.World].
type World struct {
	*harness.RealExecutor

	cfg     Config
	name    string
	runtime backend.Runtime
	daemon  backend.Daemon // the same as runtime, or nil
	traits  backend.Traits
	run     string // label of everything that belongs to this run
	prefix  string // of the containers' names

	network backend.Network

	agentImage string
	images     map[string]nodeImage // by the names in [node.Container.Image] and [node.Variant.Image]
	nodes      []*member
	jobs       []node.Job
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
	wideArea wideArea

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

// Start opens a runtime and starts a cluster on it, as the world with the given name. It returns when
// every node is ready. The cluster runs until Close is called or ctx is done.
func Start(ctx context.Context, name string, cfg Config, open backend.Open) (*World, error) {
	if err := cfg.validate(name); err != nil {
		return nil, err
	}
	w, err := newWorld(ctx, name, cfg, open)
	if err != nil {
		return nil, err
	}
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

// newWorld opens a runtime, and returns a world that has no resources yet.
func newWorld(ctx context.Context, name string, cfg Config, open backend.Open) (*World, error) {
	runtime, err := open(ctx)
	if err != nil {
		return nil, err
	}
	var id [4]byte
	_, _ = rand.Read(id[:]) // never fails
	run := hex.EncodeToString(id[:])
	w := &World{
		RealExecutor: harness.NewRealExecutor(),
		cfg:          cfg, name: name, runtime: runtime, traits: runtime.Traits(), run: run, prefix: cfg.Name + "-" + run,
		cuts:    cuts{byID: map[string]cut{}},
		failed:  make(chan struct{}),
		closed:  make(chan struct{}),
		unwatch: func() bool { return false },
		watcher: watcher{nodes: map[int]*asked{}},
	}
	w.daemon, _ = runtime.(backend.Daemon)
	w.wideArea = wideArea{receiver: w.receiver, address: w.endAddr}
	w.rtoMax = w.traits.RTOMax
	w.losses.now, w.losses.closed = w.Now, &w.closing
	follow, unfollow := context.WithCancel(context.WithoutCancel(ctx))
	w.unfollow = unfollow
	go w.watch(follow)
	return w, nil
}

// Run returns the value of the label [agent.LabelRun] on all of this world's resources.
func (w *World) Run() string { return w.run }

// Name implements [harness.World].
func (w *World) Name() string { return w.name }

// System implements [harness.World].
func (w *World) System() harness.System { return w.cfg.System }

// Nodes implements [harness.World].
func (w *World) Nodes() int { return w.cfg.Nodes }

// Spares implements [harness.World].
func (w *World) Spares() int { return w.cfg.Spares }

// Addr returns the host:port at which clients in this process reach a node's first port. The
// address does not change when the node restarts.
func (w *World) Addr(node int) string { return w.nodes[node].first }

// PortAddr returns the client address of a port in [node.Container.Ports], or "" for any other port.
func (w *World) PortAddr(node, port int) string { return w.nodes[node].ports[port] }

// Supports implements [harness.World].
func (w *World) Supports(c harness.Capability) error {
	if node.NeedsFaultyDisks(c) {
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

// lock locks a node for a change. It fails if the world is closed, also during the wait.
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

func lastBytes(b []byte, n int) []byte {
	return b[max(0, len(b)-n):]
}

// all runs tasks concurrently, and joins their errors in order.
func all(tasks ...func() error) error {
	errs := make([]error, len(tasks))
	var wg sync.WaitGroup
	for i, task := range tasks {
		wg.Go(func() { errs[i] = task() })
	}
	wg.Wait()
	return errors.Join(errs...)
}
