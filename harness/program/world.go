package program

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/lifecycle"
	"github.com/assay-chaos/assay/harness/internal/remote"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// World is a cluster of programs on simulated machines.
//
// A World has all methods of [harness.World] and [harness.FileWatcher]. In this world:
//
//   - TCP retransmits what Cut drops, so a connection that outlives the cut loses nothing.
//     Datagrams are lost. Traffic counts TCP segments and UDP datagrams.
//   - Disk faults act on all files of a machine, also on those outside its DataDir.
//   - Suspend is the same as Pause, and ClockOffset is exact.
//   - Crashes and Log work after Close.
type World struct {
	controls         // life
	harness.Executor // the loop
	loop             virtual.Loop
	cfg              Config
	server           *machine.Executable
	cluster          *machine.Cluster
	nodes            []node // those that may come later last
	clients          *machine.Machine
	remote           *remote.System
	life             *lifecycle.Cluster
	tracer           *tracer // nil: nobody follows operations
}

// controls gives the embedded field an unexported name.
type controls = lifecycle.Controls

var (
	_ harness.World       = (*World)(nil)
	_ harness.FileWatcher = (*World)(nil)
)

// clock is a loop as machines see it.
type clock struct{ *virtual.Loop }

func (c clock) At(at int64, f func()) { c.Loop.At(at, f) }

func newWorld(cfg Config, server *machine.Executable) *World {
	w := &World{cfg: cfg, server: server}
	w.Executor = &w.loop
	w.loop.Init(virtual.Config{Name: "program", Seed: cfg.Seed, MaxAwait: time.Hour + cfg.StartTimeout})
	var names []string
	for i := range cfg.Nodes + cfg.Spares {
		names = append(names, fmt.Sprintf("node%d", i))
	}
	w.nodes = make([]node, len(names))
	on := machine.Config{
		Clock: clock{&w.loop}, Names: append(names, "clients"), Seed: cfg.Seed, Epoch: virtual.Epoch, Fail: w.loop.Fail,
		Fuel: cfg.fuel, Record: cfg.Record,
	}
	if cfg.Trace != nil {
		w.tracer = newTracer(w, cfg.Trace)
		on.Observer = w.tracer
	}
	w.cluster = machine.New(on)
	w.life = lifecycle.New("program", cfg.Seed, &w.loop, network{w})
	w.controls = w.life
	for i := range w.nodes {
		n := &w.nodes[i]
		*n = node{Machine: w.cluster.Machine(i), w: w, id: i, life: w.life.Add(n)}
	}
	w.clients = w.cluster.Machine(len(names))
	return w
}

// container says how a node is run.
func (w *World) container(i int) docker.Container {
	var peers []docker.Peer
	for j := range w.nodes {
		if spare := j >= w.cfg.Nodes; !spare || j == i {
			peers = append(peers, docker.Peer{Node: j, Addr: w.nodes[j].Addr(), Spare: spare})
		}
	}
	return w.cfg.System.Container(i, peers)
}

// Name implements [harness.World].
func (w *World) Name() string { return "program" }

// System implements [harness.World].
func (w *World) System() harness.System { return Clients(w.cfg.System) }

// Nodes implements [harness.World].
func (w *World) Nodes() int { return w.cfg.Nodes }

// Spares implements [harness.World].
func (w *World) Spares() int { return w.cfg.Spares }

// Hash returns a hash of all host calls and their results. Runs with equal hashes are identical.
func (w *World) Hash() uint64 { return w.cluster.Trail().Hash() }

// Parted returns the number of the first host call in which two runs differ, if there is one.
func (w *World) Parted(other *World) (call int, parted bool) {
	return w.cluster.Trail().Parted(other.cluster.Trail())
}

// Close implements [harness.World].
func (w *World) Close(context.Context) error {
	w.shut()
	return nil
}

func (w *World) shut() {
	w.loop.Close()
	w.cluster.Close()
}

// node finds a node.
func (w *World) node(i int) (*node, error) {
	if err := w.life.Check(i); err != nil {
		return nil, err
	}
	return &w.nodes[i], nil
}

// ends returns the machines of a link. That of the clients comes after the nodes.
func (w *World) ends(l harness.Link) (from, to int) {
	switch harness.Clients {
	case l.From:
		return len(w.nodes), l.To
	case l.To:
		return l.From, len(w.nodes)
	}
	return l.From, l.To
}

// Clients returns the system to use in a test in this world. It forwards all calls to the client
// program. A [Direct] system is returned unchanged.
func Clients(s System) harness.System {
	if _, ok := s.(Direct); ok {
		return s
	}
	_, changes := s.(harness.Reconfigurable)
	switch _, leads := s.(harness.Led); {
	case changes && leads:
		return struct {
			reconfigurable
			led
		}{reconfigurable: reconfigurable{clients{s}}}
	case changes:
		return reconfigurable{clients{s}}
	case leads:
		return struct {
			clients
			led
		}{clients: clients{s}}
	}
	return clients{s}
}

type clients struct{ System }

// errWorld says that a test runs elsewhere.
var errWorld = errors.New("program: these clients work only in the program world")

func (clients) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	p, ok := w.(*World)
	if !ok {
		return nil, errWorld
	}
	return p.remote.Open(ctx, w, node)
}

func (clients) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	p, ok := w.(*World)
	if !ok {
		return nil, errWorld
	}
	return p.remote.Inspect(ctx, w, node, keys)
}

// reconfigurable are the clients of a system that is.
type reconfigurable struct{ clients }

func (reconfigurable) Reconfigure(ctx context.Context, w harness.World, via int, c harness.Change) error {
	return w.(*World).remote.Reconfigure(ctx, w, via, c)
}

func (reconfigurable) Members(ctx context.Context, w harness.World, node int) (harness.Membership, error) {
	return w.(*World).remote.Members(ctx, w, node)
}

// led is added to the clients of a system that is [harness.Led].
type led struct{}

func (led) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return w.(*World).remote.Leader(ctx, w, node)
}
