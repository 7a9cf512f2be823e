package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/distance"
	"github.com/assay-chaos/assay/harness/internal/firstboot"
	"github.com/assay-chaos/assay/harness/internal/latency"
	"github.com/assay-chaos/assay/harness/internal/lifecycle"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// World is a simulated cluster. It runs on one goroutine at a time, and advances only during
// [World.Wait] or [World.Await]. Call its methods from its tasks, or from outside between those
// calls, but never from other goroutines or from nodes.
//
// A World has all methods of [harness.World] and [harness.FileWatcher]. In this world:
//
//   - After Kill, messages that the node has sent are still delivered. Messages to it are lost
//     if they arrive while it is down.
//   - After LosePower, calls to the node block until it is on again or their contexts are done.
//   - Cut also drops messages that are in flight. Traffic counts each arrival of a duplicate.
//   - Suspend is the same as Pause, and ClockOffset is exact.
//   - Crashes reports nodes that panicked or refused to start. Crashes and Log work after Close.
type World struct {
	controls    // life
	cfg         Config
	loop        virtual.Loop
	machines    []machine
	links       []link // by indexOf
	wideArea    *distance.Network
	life        *lifecycle.Cluster
	syncDelay   *latency.Sampler
	clientDelay *latency.Sampler
	bootDelay   *latency.Sampler
	spikes      latency.Spikes
	probeRand   rand.PCG
	messages    uint64 // ids given to messages
	stats       Stats
	reach       *reach // nil unless Config.Reach
	watch       *watch // the same, and unless the system is a Replicator

	calls     []call
	observed  bool // nothing may happen, see Observe
	freeCalls []uint32

	acting *machine // whose node is being called; nil: none
}

// controls gives the embedded field an unexported name.
type controls = lifecycle.Controls

var (
	_ harness.World        = (*World)(nil)
	_ harness.FileWatcher  = (*World)(nil)
	_ harness.SpikeWatcher = (*World)(nil)
)

// The kinds of items that a world has.
const (
	kindMessage = virtual.KindWorld + iota // from one node to another
	kindRequest                            // from a client to a node
	kindAnswer                             // from a node, or its machine, to a client
	kindWake                               // a node's timer
	kindSynced                             // a disk has synced
)

// New creates a world and boots its nodes at virtual time 0.
func New(cfg Config) (*World, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	plan, err := planBoot(cfg)
	if err != nil {
		return nil, err
	}
	return startWorld(cfg, plan)
}

// startWorld is New for a complete configuration.
func startWorld(cfg Config, plan firstboot.Plan) (_ *World, err error) {
	seed, places := cfg.Seed, cfg.Nodes+cfg.Spares
	w := &World{
		cfg:         cfg,
		machines:    make([]machine, places),
		links:       make([]link, places*(places+2)),
		syncDelay:   samplerOf(cfg.Disk.Sync),
		clientDelay: samplerOf(cfg.Net.Client),
		bootDelay:   samplerOf(cfg.Boot),
	}
	if cfg.Reach {
		w.reach = newReach(cfg.System)
		if w.watch, err = newWatch(cfg.System); err != nil {
			return nil, err
		}
	}
	w.loop.Init(virtual.Config{Name: "sim", Seed: seed, MaxAwait: cfg.MaxAwait, World: events{w}})
	w.life = lifecycle.New("sim", seed, &w.loop, network{w})
	w.controls, w.life.Plan = w.life, plan
	w.wideArea = distance.NewNetwork(places, network{w}.setDistance)
	for from := range places {
		for to := range places {
			w.links[w.linkIndex(from, to)] = link{delay: samplerOf(cfg.Net.Latency)}
		}
	}
	for _, l := range cfg.Net.Links {
		w.links[w.linkIndex(l.Link.From, l.Link.To)].delay = samplerOf(l.Latency)
	}
	for i := range w.machines {
		m := &w.machines[i]
		*m = machine{
			w: w, id: i, wakeAt: -1,
			errRefused: harness.Definite(fmt.Errorf("sim: node %d: %w", i, ErrRefused)),
			errReset:   fmt.Errorf("sim: node %d: %w", i, ErrReset),
		}
		m.log.Watch = cfg.Logs.Attach(i)
		m.life = w.life.Add(m)
		m.disk = Disk{m: m, files: map[string]*file{}}
		m.disk.model = disk.New[diskTarget](&m.felt, &m.disk.ledger)
	}
	w.seedStreams()
	for i := range cfg.Nodes {
		if err := w.firstStart(&w.machines[i]); err != nil {
			return nil, harness.FailedStart(context.Background(), w, err)
		}
	}
	return w, nil
}

// firstStart starts a node when the world begins. There is no cluster, and nothing
// to be judged, if one refuses then without a fault.
func (w *World) firstStart(m *machine) error {
	boot := func() { _ = m.life.Boot() } // machine.Boot reports failures through the loop
	w.guard(boot)
	w.life.Ready(m.id)
	if w.life.InterruptedBoot(m.id).Step > 0 {
		if w.guard(boot); !m.up {
			w.life.Fail(m.id, errors.New(m.life.Crash().How))
		}
	} else if w.loop.Err() == nil && !m.up {
		m.fail(errors.New(m.life.Crash().How + "\n" + m.life.Crash().Log))
	}
	return w.loop.Err()
}

// events is the World as its loop sees it.
type events struct{ *World }

// Happen implements [virtual.World].
func (w events) Happen(slot uint32, it *virtual.Item) {
	m := &w.machines[it.Node]
	if it.Kind != kindAnswer {
		w.happenAt(m, slot, it)
		return
	}
	id, resp, how := it.ID, it.Msg, it.Aux
	w.loop.Release(slot)
	if w.toClients(m).passes() {
		w.returned(m, id, resp, how)
	} else {
		w.retransmit(id, func() { w.sendAnswer(m, id, resp, how) })
	}
}

// arrived marks, in an item's aux, a message that has passed the network and
// waits for a paused process.
const arrived = 1

// happenAt carries out what concerns a node's process.
func (w *World) happenAt(m *machine, slot uint32, it *virtual.Item) {
	// What the network and the disk do does not need the process.
	switch it.Kind {
	case kindMessage:
		from := int(it.From)
		if it.Aux != arrived {
			l := &w.links[w.linkIndex(from, m.id)]
			if l.cuts > 0 {
				w.dropped(&w.stats.Cut, "cut", from, m.id, it.ID, it.Msg)
				w.loop.Release(slot)
				return
			}
			l.traffic.Delivered++
		}
		if !m.up {
			w.dropped(&w.stats.Down, "down", from, m.id, it.ID, it.Msg)
			w.loop.Release(slot)
			return
		}
		if most := w.cfg.Net.Backlog; m.paused && most > 0 {
			if m.backlog == most {
				w.dropped(&w.stats.Lost, "no room", from, m.id, it.ID, it.Msg)
				w.loop.Release(slot)
				return
			}
			m.backlog++
		}
	case kindRequest:
		if it.Aux != arrived && !w.fromClients(m).passes() {
			id, req := it.ID, it.Msg
			w.loop.Release(slot)
			w.retransmit(id, func() { w.sendRequest(m, id, req) })
			return
		}
	case kindSynced:
		if !m.up || it.Inc != m.inc {
			w.loop.Release(slot)
			return
		}
		if it.Msg == nil { // else it failed while the process was paused
			it.Msg = m.disk.finishSync(it.Aux)
		}
	}
	if m.paused {
		if it.Kind == kindMessage || it.Kind == kindRequest {
			it.Aux = arrived
		}
		m.held = append(m.held, slot)
		return
	}

	kind, msg, id, from := it.Kind, it.Msg, it.ID, int(it.From)
	w.loop.Release(slot)
	switch kind {
	case kindMessage:
		w.stats.Delivered++
		w.reach.arrived(m, msg)
		if w.cfg.Trace != nil {
			w.trace(Event{Kind: EventDeliver, Node: m.id, Peer: from, ID: id, Msg: msg})
		}
		m.work++
		w.acting = m
		m.node.Receive(from, msg)
		w.acting = nil
	case kindRequest:
		w.serve(m, id, msg)
	case kindWake:
		m.wakeDue()
	case kindSynced:
		if w.cfg.Trace != nil {
			w.trace(Event{Kind: EventSynced, Node: m.id, Peer: -1, ID: id})
		}
		m.work++
		w.acting = m
		err, _ := msg.(error)
		m.synced(id, err)
		w.acting = nil
	}
}

// later has f called after d.
func (w *World) later(d time.Duration, f func()) virtual.Timer { return w.loop.At(w.loop.After(d), f) }

// machine finds a node's machine.
func (w *World) machine(node int) (*machine, error) {
	if err := w.life.Check(node); err != nil {
		return nil, err
	}
	return &w.machines[node], nil
}

// Name implements [harness.World].
func (w *World) Name() string { return "sim" }

// System implements [harness.World].
func (w *World) System() harness.System { return w.cfg.System }

// Nodes implements [harness.World].
func (w *World) Nodes() int { return w.cfg.Nodes }

// Spares implements [harness.World].
func (w *World) Spares() int { return w.cfg.Spares }

// Node returns a running node for inspection, or nil if the node is down or does not exist.
func (w *World) Node(i int) Node {
	if i < 0 || i >= len(w.machines) {
		return nil
	}
	return w.machines[i].node
}

// Disk returns a node's disk, or nil if the node does not exist.
func (w *World) Disk(i int) *Disk {
	if i < 0 || i >= len(w.machines) {
		return nil
	}
	return &w.machines[i].disk
}

// Close implements [harness.World]. Blocked tasks receive their contexts' errors and run to
// completion.
func (w *World) Close(context.Context) error {
	w.loop.Close()
	for i := range w.machines {
		w.machines[i].node, w.machines[i].up = nil, false
	}
	return nil
}
