package program

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/distance"
	"github.com/assay-chaos/assay/harness/internal/latency"
	"github.com/assay-chaos/assay/harness/internal/lifecycle"
	"github.com/assay-chaos/assay/harness/internal/random"
	"github.com/assay-chaos/assay/harness/internal/remote"
	"github.com/assay-chaos/assay/harness/internal/sites"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	nodespec "github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/internal/domain/filelog"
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
	programs         map[string]*machine.Executable // of the nodes, by name
	cluster          *machine.Cluster
	nodes            []node // the spares come last
	clients          *machine.Machine
	remote           *remote.System
	life             *lifecycle.Cluster
	wideArea         *distance.Network
	spikes           latency.Spikes
	tracer           *tracer // nil without Config.Trace
	meters           *meters // nil: no code is counted
	sites            sites.Table
	trapRand         rand.PCG
	crashPoints      *crashRecorder // nil: no states are recorded

	assertions antithesis.Collector
	asserting  map[*machine.Executable]bool // the programs whose assertions are collected
}

// controls gives the embedded field an unexported name.
type controls = lifecycle.Controls

var (
	_ harness.World         = (*World)(nil)
	_ harness.FileWatcher   = (*World)(nil)
	_ harness.DiskSyncer    = (*World)(nil)
	_ harness.CommandRunner = (*World)(nil)
)

// clock adapts the event loop for machines.
type clock struct{ *virtual.Loop }

func (c clock) At(at int64, f func()) { c.Loop.At(at, f) }

func newWorld(cfg Config, programs map[string]*machine.Executable) *World {
	w := &World{cfg: cfg, programs: programs, trapRand: random.Stream(cfg.Seed, forTraps, 0, 0)}
	w.Executor = &w.loop
	w.loop.Init(virtual.Config{Name: "program", Seed: cfg.Seed, MaxAwait: time.Hour + cfg.StartTimeout, World: hostEvents{&w.loop}})
	var names []string
	aliases := map[string][]int{}
	containers := cfg.containers()
	for i, c := range containers {
		names = append(names, cmp.Or(c.Hostname, fmt.Sprintf("node%d", i)))
		for _, alias := range append([]string{nodespec.NumberedName(containers, i)}, c.Aliases...) {
			if alias = strings.ToLower(alias); alias != "" {
				aliases[alias] = append(aliases[alias], i)
			}
		}
	}
	w.nodes = make([]node, len(names))
	on := machine.Config{
		Clock: clock{&w.loop}, Names: append(names, "clients"), Seed: cfg.Seed, Epoch: virtual.Epoch, Fail: w.loop.Fail,
		Aliases: aliases, Fuel: cfg.fuel, Record: cfg.Record, Files: cfg.files, ShuttingDown: cfg.shuttingDown,
		Sync: w.syncDelays(),
	}
	if cfg.files != nil {
		cfg.files.Nodes = make([][]*filelog.Event, len(w.nodes))
	}
	if cfg.Trace != nil {
		w.tracer = newTracer(w, cfg.Trace)
		on.Observer = w.tracer
	}
	w.cluster = machine.New(on)
	w.life = lifecycle.New("program", cfg.Seed, &w.loop, network{w})
	w.controls = w.life
	w.wideArea = distance.NewNetwork(len(w.nodes), network{w}.setDistance)
	for i := range w.nodes {
		n := &w.nodes[i]
		*n = node{Machine: w.cluster.Machine(i), w: w, id: i, ports: containers[i].Ports, life: w.life.Add(n)}
		n.WatchLog(cfg.Logs.Attach(i))
	}
	w.clients = w.cluster.Machine(len(names))
	w.planSnapshots()
	return w
}

func (w *World) container(i int) nodespec.Container { return w.cfg.container(i) }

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

// SyncDisks implements [harness.DiskSyncer]. It takes no time.
func (w *World) SyncDisks(context.Context) error {
	for i := range w.nodes {
		w.nodes[i].SyncDisk()
	}
	return w.loop.Closed()
}

// RunCommand always returns an error that wraps errors.ErrUnsupported and says why.
func (w *World) RunCommand(context.Context, int, []string) (string, error) {
	return "", remote.ErrNoCommands
}

// Close implements [harness.World].
func (w *World) Close(context.Context) error {
	w.shut()
	return nil
}

// PeakMemory estimates how many bytes the nodes and the clients have needed at most. Call it after Close.
func (w *World) PeakMemory() int64 { return w.cluster.PeakMemory() }

func (w *World) shut() {
	w.finishSnapshots()
	w.loop.Close()
	w.cluster.Close()
	w.meters.close()
}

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
