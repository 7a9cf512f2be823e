package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/firstboot"
	"github.com/assay-chaos/assay/harness/internal/remote"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	nodespec "github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/internal/base/testcache"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/filelog"
)

// Program describes what to build. Its fields are:
//
//	Package  string   // a main package, resolved in Dir, or with a
//	                  // version, as in go.etcd.io/etcd/server/v3@v3.5.4
//	Dir      string   // a directory of its module; "" is the current one
//	Tags     []string // build tags
//	Test     bool     // build the package's test binary
//	Flags    []string // more flags of go build
//	Overlay  string   // a file as go build -overlay takes it
//	Fixes    []Fix    // for modules that do not build; override the built-in fixes
//	Versions []string // of dependencies, in place of those in go.mod,
//	                  // as in github.com/hashicorp/raft@v1.7.3
type Program = build.Program

// Fix, in the Fixes of a [Program], makes a dependency build for the simulated host
// (GOOS=wasip1). The module is not modified. Its fields are:
//
//	Module string            // a prefix of its path@version
//	Build  []string          // files to build despite their build constraints
//	Skip   []string          // files to omit
//	Add    map[string]string // more files, with their content
//
// A package that does not compile gets its Unix files without a Fix. One is needed if the package
// compiles but its files for wasip1 are stubs, or if it needs new code. Files are named by their paths
// in the module:
//
//	program.Fix{
//		Module: "github.com/gofrs/flock@",
//		Build:  []string{"flock_unix.go"},
//		Skip:   []string{"flock_others.go"},
//	}
//
// A server's fixes also apply to its clients, where they fit. A replace line in go.mod that points to a
// patched copy also works.
type Fix = build.Fix

// A System is a system under test whose nodes are Go programs. A node.System needs only a
// Program method to implement it. Conversely, assay.Test and assay.Main build the images of a System
// that has no Image method from its programs, unless it is [Direct].
type System interface {
	harness.System
	// Program returns the program of the nodes whose container has no Image.
	Program() Program
	// Container returns one node's arguments, environment, ports and data directory. Its Image names a
	// program of a [ProgramSet].
	Container(node int, peers []nodespec.Peer) nodespec.Container
	// Ready returns nil when the node at addr serves. It runs in the client program.
	Ready(ctx context.Context, addr string) error
}

// Config describes the cluster to start.
type Config struct {
	System System
	Nodes  int
	// Spares is the number of nodes that may join later; see [harness.World].
	Spares int
	Seed   uint64
	// StartTimeout bounds the virtual time until all nodes are ready. Zero means
	// [harness.DefaultStartTimeout].
	StartTimeout time.Duration
	// Args and Env are passed to the client program. That is the running program, which must call
	// assay.Main or assay.Test with System, unless System implements [WithClients]. In a test of a
	// main package it is the command, unless Args has -test.run.
	Args, Env []string
	// Override is applied to the container of every node.
	Override nodespec.Override
	// BootFaults interrupt the first start of some nodes; see [harness.BootInterruptions]. Init is not
	// interrupted.
	BootFaults []harness.BootInterruption
	// Preempt deschedules the nodes' goroutines at seeded points within computations, for up to 32 ms.
	Preempt bool
	// Cached, unless it is zero, has the hashes of programs that this machine built earlier. They run
	// in place of the current sources. It is an error if the cache no longer has them.
	Cached Programs
	// Building receives progress reports, at growing intervals, during a build. It may be nil.
	Building func(doing string)
	// Record, if not nil, receives the text of a range of host calls.
	Record *Record
	// Trace, if not nil, receives the messages of selected operations.
	Trace *Trace
	// Logs, if not nil, receives all output of the nodes. Pass it to [harness.Run] too.
	Logs *harness.LogWatch
	// Cover, if not nil, receives the coverage of the nodes' code.
	Cover *Cover
	// Calls, if not nil, receives the nodes' calls of selected functions.
	Calls *Calls
	// Snapshots receive the state of the nodes at their times.
	Snapshots []*Snapshot

	fuel         uint64                // see machine.Config
	shuttingDown time.Duration         // see machine.Config
	crashPoints  *crashpoint.Recording // receives disk states from the start of the history; may be nil
	files        *filelog.Log          // receives the nodes' file operations; may be nil
	clientsOnly  bool                  // no node is started
}

// StartTimeout was the fixed time that the nodes had to be ready.
//
// Deprecated: set [Config.StartTimeout].
const StartTimeout = time.Minute

// validate checks the size of the cluster and the containers of its nodes.
func (cfg *Config) validate() error {
	switch {
	case cfg.System == nil:
		return errors.New("program: Config.System is nil: set it to the system under test")
	case cfg.Nodes < 1 || cfg.Spares < 0:
		return fmt.Errorf("program: %d nodes and %d spares: use at least 1 node and at least 0 spares", cfg.Nodes, cfg.Spares)
	}
	if err := nodespec.ValidateCluster(cfg.containers(), cfg.Nodes); err != nil {
		return fmt.Errorf("program: %s: %w", cfg.System.Name(), err)
	}
	return nil
}

// container returns a node's container, with the override applied.
func (cfg *Config) container(i int) nodespec.Container {
	var peers []nodespec.Peer
	for j := range cfg.Nodes + cfg.Spares {
		if spare := j >= cfg.Nodes; !spare || j == i {
			peers = append(peers, nodespec.Peer{Node: j, Addr: machine.Address(j), Spare: spare})
		}
	}
	return cfg.Override.Apply(cfg.System.Container(i, peers))
}

// containers returns the containers of the nodes, then of the spares.
func (cfg *Config) containers() []nodespec.Container {
	all := make([]nodespec.Container, cfg.Nodes+cfg.Spares)
	for i := range all {
		all[i] = cfg.container(i)
	}
	return all
}

// Start builds the programs, boots the nodes, and returns when all are ready. After a fault of the
// first start it also returns if one is not; see [harness.BootInterrupter].
func Start(ctx context.Context, cfg Config) (*World, error) {
	testcache.Disable()
	cfg.StartTimeout = cmp.Or(cfg.StartTimeout, harness.DefaultStartTimeout)
	programs, err := BuildFor(ctx, cfg)
	if err != nil {
		return nil, err
	}
	plan, err := planBoot(ctx, cfg, *programs.nodes, programs.clients)
	if err != nil {
		return nil, err
	}
	return startWorld(ctx, cfg, *programs.nodes, programs.clients, plan)
}

// startWorld is Start for programs that are built.
func startWorld(ctx context.Context, cfg Config, nodes map[string]*machine.Executable, clients *machine.Executable,
	plan firstboot.Plan) (_ *World, err error) {
	w := newWorld(cfg, nodes)
	w.life.Plan = plan
	if w.meters, err = newMeters(&cfg, w.programs); err != nil {
		w.shut()
		return nil, err
	}
	if err := w.boot(ctx, clients); err != nil {
		if _, failure := w.FailedBoot(); failure != nil && ctx.Err() == nil && w.loop.Err() == nil {
			return w, nil
		}
		if slices.ContainsFunc(w.nodes, func(n node) bool { return n.Status().Incarnation > 0 }) {
			err = harness.FailedStart(ctx, w, err)
		}
		w.shut()
		return nil, err
	}
	return w, nil
}

// boot starts the clients' program, if there is one, and the nodes, and waits for them.
func (w *World) boot(ctx context.Context, clients *machine.Executable) error {
	cluster := remote.Cluster{Spares: w.cfg.Spares}
	containers := w.cfg.containers()
	for i, c := range containers {
		cluster.Nodes = append(cluster.Nodes,
			remote.Node{Addr: w.nodes[i].Addr(), Ports: c.Ports, Variants: slices.Sorted(maps.Keys(c.Variants))})
	}
	if clients != nil {
		if err := w.clients.Start(clients, machine.Program{
			Args:   append([]string{"clients"}, w.cfg.Args...),
			Env:    slices.Concat([]string{"HOME=/tmp"}, w.cfg.Env, clientsEnv(w.cfg.System)),
			Exited: w.clientsExited,
		}); err != nil {
			return err
		}
	}
	for i := range w.cfg.Nodes {
		if len(containers[i].After) > 0 || w.cfg.clientsOnly {
			continue
		}
		if err := w.nodes[i].life.Boot(); err != nil {
			return err
		}
	}
	return w.Await(ctx, func(ctx context.Context) (err error) {
		ctx, cancel := w.Timeout(ctx, w.cfg.StartTimeout)
		defer cancel()
		if clients != nil {
			if w.remote, err = remote.Connect(ctx, line{w}, cluster); err != nil {
				return err
			}
		}
		if w.cfg.clientsOnly {
			return nil
		}
		var first error
		started, ready := make([]bool, w.cfg.Nodes), make([]bool, w.cfg.Nodes)
		err = w.All(ctx, w.cfg.Nodes, func(ctx context.Context, i int) (err error) {
			if after := containers[i].After; len(after) > 0 {
				pending := func(other int) bool {
					return !ready[other] && !(started[other] && containers[i].Until[other] == nodespec.Started)
				}
				for slices.ContainsFunc(after, pending) {
					if err := w.Sleep(ctx, startPoll); err != nil {
						return err // the task of the other node reports the cause
					}
				}
				err = w.nodes[i].life.Boot()
			}
			if started[i] = err == nil; started[i] {
				err = w.awaitFirstStart(ctx, i)
			}
			if ready[i] = err == nil; err != nil && first == nil {
				first = err
				cancel() // the cluster cannot start without this node
			}
			return err
		})
		return cmp.Or(first, err)
	})
}

// clientsExited ends the run, which cannot go on without its clients.
func (w *World) clientsExited(e machine.Exit) {
	how := e.How
	if w.remote == nil {
		how += " before reaching assay.Main or assay.Test. It runs on a simulated machine, " +
			"without this process's flags, environment and files: make it reach that call without them, " +
			"or use a different program (see program.WithClients)"
	}
	w.loop.Fail(fmt.Errorf("the client program %s; this is an error in assay or in the test's own code, "+
		"not a crash of the store; the end of its log:\n%s", how, e.Log))
}

// awaitReady polls a node until it is ready.
func (w *World) awaitReady(ctx context.Context, i int) error {
	n := &w.nodes[i]
	said := errors.New("it never answered")
	for {
		err := w.ready(ctx, i)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil {
			said = err
		}
		if errors.Is(err, errors.ErrUnsupported) && w.readiesNodes() { // waiting would not help
			return fmt.Errorf("program: the readiness check of node %d: %v", i, err)
		}
		if how := n.life.Crash().How; how != "" {
			w.life.Fail(i, fmt.Errorf("%s before it was ready", how))
			return fmt.Errorf("program: node %d %s before it was ready%s", i, how, n.diagnosis())
		}
		if err := w.Sleep(ctx, 50*time.Millisecond); errors.Is(err, context.DeadlineExceeded) {
			w.life.Fail(i, fmt.Errorf("was not ready within %s (--start-timeout): %w", textfmt.Span(w.cfg.StartTimeout), said))
			diagnosis := n.diagnosis() + w.advice(ctx, i)
			return fmt.Errorf("program: node %d was not ready after %v (--start-timeout): %w%s",
				i, w.cfg.StartTimeout, said, diagnosis)
		} else if err != nil {
			return err
		}
	}
}

func (w *World) ready(ctx context.Context, node int) error {
	ctx, cancel := w.Timeout(ctx, 5*time.Second)
	defer cancel()
	return w.Ready(ctx, node)
}

var _ harness.ReadyChecker = (*World)(nil)

// Ready implements [harness.ReadyChecker].
func (w *World) Ready(ctx context.Context, node int) error {
	if _, err := w.node(node); err != nil {
		return err
	}
	if s, ok := w.cfg.System.(Direct); ok {
		return s.Serves(ctx, w, node)
	}
	if w.readiesNodes() {
		return w.remote.NodeReady(ctx, w, node)
	}
	return w.remote.Ready(ctx, w.Addr(node))
}

func (w *World) readiesNodes() bool {
	_, ok := w.cfg.System.(harness.NodeReadier)
	return ok
}

// line is the connection to the client program.
type line struct{ w *World }

func (l line) Now() time.Time { return virtual.Epoch.Add(time.Duration(l.w.loop.Now())) }

func (l line) Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return l.w.loop.Timeout(ctx, d)
}

// Call implements [remote.Line].
func (l line) Call(ctx context.Context, request []byte) (answer []byte, err error) {
	err = l.w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return harness.Definite(err)
		}
		defer t.Leave(c)
		done := false
		forget := l.w.clients.Call(request, l.w.tracer.take(t.Worker()), func(reply []byte, err error) {
			if err != nil {
				return // the program has exited, which clientsExited reports
			}
			answer, done = reply, true
			l.w.loop.Wake(t)
		})
		for !done && c.Err() == nil {
			t.Park("the client program")
		}
		if !done {
			forget()
			return c.Err()
		}
		return nil
	})
	return answer, err
}
