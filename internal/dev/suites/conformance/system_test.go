package conformance

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
)

const witnessPackage = "github.com/assay-chaos/assay/internal/dev/suites/conformance/witness/assay-witness"

// system is a cluster of witnesses, in any world.
type system struct{}

var _ interface {
	sim.Recorder
	program.Direct
	docker.System
	harness.Reconfigurable
} = system{}

var look = witness.Request{Op: witness.Look}

// ask makes a request of a witness, the way that clients take in its world.
func ask(ctx context.Context, w harness.World, node int, q witness.Request) (witness.Reply, error) {
	switch w := w.(type) {
	case hasty:
		return ask(ctx, w.World, node, q)
	case inert:
		return ask(ctx, w.World, node, q)
	case *sim.World:
		answer, err := w.Call(ctx, node, q)
		r, _ := answer.(witness.Reply)
		return r, err
	case *program.World:
		conn, err := w.Dial(ctx, w.Addr(node))
		if err != nil {
			return witness.Reply{}, err
		}
		return witness.Ask(conn, q)
	}
	return askAt(ctx, w.(*docker.World).Addr(node), q)
}

func askAt(ctx context.Context, addr string, q witness.Request) (witness.Reply, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return witness.Reply{}, err
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	return witness.Ask(conn, q)
}

func (system) Name() string             { return "witness" }
func (system) Program() program.Program { return program.Program{Package: witnessPackage} }

func (system) Image(ctx context.Context, arch string) (docker.Image, error) {
	binary, err := docker.GoBinary(ctx, witnessPackage, arch)
	return docker.Image{Files: []docker.File{{Path: "/assay-witness", Data: binary}}, Entrypoint: []string{"/assay-witness"}}, err
}

func (system) Container(node int, peers []docker.Peer) docker.Container {
	c := docker.Container{Cmd: []string{"/data", strconv.Itoa(node)}, Ports: []int{witness.Port}, DataDir: "/data"}
	for _, p := range peers {
		if !p.Spare {
			c.Cmd = append(c.Cmd, p.Addr.String())
		}
	}
	return c
}

func (system) Ready(ctx context.Context, addr string) error {
	_, err := askAt(ctx, addr, look)
	return err
}

func (system) Serves(ctx context.Context, w *program.World, node int) error {
	_, err := ask(ctx, w, node, look)
	return err
}

func (system) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.New(client{world: w, node: node}), nil
}

func (system) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// client uses the memory of one witness as registers. They give a run its load, and promise nothing.
type client struct {
	kv.Store
	world harness.World
	node  int
}

func (client) Close() error { return nil }

func (c client) Get(ctx context.Context, key string) (string, error) {
	r, err := ask(ctx, c.world, c.node, witness.Request{Op: witness.Get, Name: key})
	return string(r.Data), err
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := ask(ctx, c.world, c.node, witness.Request{Op: witness.Put, Name: key, Data: []byte(value)})
	return err
}

// membersKey is where a witness remembers the members, once they have changed.
const membersKey = "members"

// Reconfigure tells each of the new members who they are. A cluster takes one change.
func (system) Reconfigure(ctx context.Context, w harness.World, _ int, c harness.Change) error {
	for _, node := range c.Add {
		if err := w.Start(context.WithoutCancel(ctx), node); err != nil {
			return err
		}
	}
	members := append(without(upTo(w.Nodes()), c.Remove), c.Add...)
	text, err := json.Marshal(members)
	for _, node := range members {
		err = errors.Join(err, client{world: w, node: node}.Put(ctx, membersKey, string(text)))
	}
	return err
}

func (system) Members(ctx context.Context, w harness.World, node int) (harness.Membership, error) {
	m := harness.Membership{Nodes: upTo(w.Nodes())}
	text, err := client{world: w, node: node}.Get(ctx, membersKey)
	if text != "" {
		err = json.Unmarshal([]byte(text), &m.Nodes)
	}
	return m, err
}

func upTo(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

func without[T comparable](all, these []T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return slices.Contains(these, x) })
}

func (system) AtRest(d *sim.Disk) (all []sim.Extent) {
	for _, name := range d.Files() {
		for at := int64(0); at < d.Size(name); at += witness.RecordSize {
			all = append(all, sim.Extent{File: name, From: at, To: min(at+witness.RecordSize, d.Size(name))})
		}
	}
	return all
}

func (system) Boot(h sim.Host) (sim.Node, error) {
	n := &twin{Host: h, syncing: map[uint64]witness.Reply{}}
	n.witness = witness.New(n, h.ID(), h.Nodes(), h.Rand().Uint64())
	h.Disk().Read(witness.Journal)
	h.Disk().Append(witness.Starts, []byte{1})
	h.WakeAt(h.Now())
	return n, nil
}

// twin is the witness as a state machine.
type twin struct {
	sim.Host
	witness    *witness.Witness
	syncing    map[uint64]witness.Reply // by request
	journaling bool
	resting    bool
}

// journalToken is that of a sync that no request waits for.
const journalToken = ^uint64(0)

func (n *twin) Send(to int, datagram []byte) { n.Host.Send(to, datagram) }
func (n *twin) Receive(_ int, msg any)       { n.witness.Hear(msg.([]byte)) }

func (n *twin) Wake() {
	n.witness.Tick()
	n.WakeAt(n.Now() + witness.Period)
	if !n.resting && !n.journaling {
		n.journaling = true
		n.Disk().Append(witness.Scratch, nil)
		n.Disk().Remove(witness.Scratch)
		n.Disk().Append(witness.Journal, bytes.Repeat([]byte{'j'}, witness.RecordSize))
		n.Disk().Sync(journalToken)
	}
}

func (n *twin) Request(id uint64, req any) {
	q := req.(witness.Request)
	r := n.witness.Do(q)
	switch q.Op {
	case witness.Rest:
		n.resting = true
	case witness.Append:
		n.Disk().Append(q.Name, q.Data)
	case witness.Read:
		if r.Data = n.Disk().Read(q.Name); n.Disk().Size(q.Name) < 0 {
			r.Err = "ENOENT"
		}
	case witness.Sync:
		n.syncing[id] = r
		n.Disk().Sync(id)
		return
	}
	n.Reply(id, r)
}

func (n *twin) Synced(token uint64) {
	if token == journalToken {
		n.journaling = false
		return
	}
	r := n.syncing[token]
	delete(n.syncing, token)
	r.Took = n.Now() - r.Monotonic
	n.Reply(token, r)
}
