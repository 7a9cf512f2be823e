package nightly

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/subject"
)

// forwarder is a store in which node 0 owns the data. The other nodes forward requests to it, and resend them. Its
// fields are bugs.
type forwarder struct {
	duplicates bool // the owner applies a resent write again
	cache      bool // node 1 answers every fifth read from an old reply
	drop       bool // node 2 acknowledges every seventh write without forwarding it
	crash      bool // the owner panics on one value
}

func (f forwarder) subject(settings ...string) *subject.Subject {
	s := &subject.Subject{Name: f.Name()}
	for _, name := range settings {
		s.Settings = append(s.Settings, subject.Setting{
			Name: name, System: f, Unfelt: "clock,kill,power",
			Promises: []subject.Promise{{Claim: "linearizable"}, {Claim: "no-stale-read"}, {Claim: "no-lost-write"}},
		})
	}
	return s
}

func (forwarder) Name() string { return "forwarder" }

func (f forwarder) Boot(h sim.Host) (sim.Node, error) {
	return &forwardingNode{forwarder: f, host: h, data: map[string]string{}, applied: map[forwarded]bool{}}, nil
}

func (forwarder) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.New(forwarderClient{w.(*sim.World), node}), nil
}

func (forwarder) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// forwarded is a request or, if the owner sends it, the reply.
type forwarded struct {
	id         uint64
	node       int
	put        bool
	key, value string
}

type unanswered struct {
	forwarded
	due     time.Duration
	resends int
}

// mostResends keeps a run cheap whose owner has crashed for good.
const mostResends = 50

type forwardingNode struct {
	forwarder
	host     sim.Host
	data     map[string]string
	applied  map[forwarded]bool
	waiting  []unanswered
	requests int
}

func (n *forwardingNode) apply(m forwarded) string {
	if n.crash && m.node == 2 && m.value == "77" {
		panic("value 77")
	}
	if m.put && (n.duplicates || !n.applied[m]) {
		n.data[m.key], n.applied[m] = m.value, true
	}
	return n.data[m.key]
}

func (n *forwardingNode) Request(id uint64, request any) {
	m := request.(forwarded)
	m.id, m.node = id, n.host.ID()
	n.requests++
	switch {
	case m.node == 0:
		n.host.Reply(id, n.apply(m))
	case n.drop && m.node == 2 && m.put && n.requests%7 == 0:
		n.host.Reply(id, m.value)
	case n.cache && m.node == 1 && !m.put && n.requests%5 == 0 && n.data[m.key] != "":
		n.host.Reply(id, n.data[m.key])
	default:
		n.forward(m, 0)
	}
}

func (n *forwardingNode) forward(m forwarded, resends int) {
	n.host.Send(0, m)
	n.waiting = append(n.waiting, unanswered{m, n.host.Now() + 30*time.Millisecond, resends})
	n.host.WakeAt(n.waiting[0].due)
}

func (n *forwardingNode) Receive(from int, message any) {
	m := message.(forwarded)
	if n.host.ID() == 0 {
		m.value = n.apply(m)
		n.host.Send(from, m)
	} else if i := slices.IndexFunc(n.waiting, func(u unanswered) bool { return u.id == m.id }); i >= 0 {
		n.waiting = slices.Delete(n.waiting, i, i+1)
		n.data[m.key] = m.value
		n.host.Reply(m.id, m.value)
	}
}

func (n *forwardingNode) Wake() {
	for len(n.waiting) > 0 && n.waiting[0].due <= n.host.Now() {
		u := n.waiting[0]
		n.waiting = n.waiting[1:]
		if u.resends < mostResends {
			n.forward(u.forwarded, u.resends+1)
		}
	}
	if len(n.waiting) > 0 {
		n.host.WakeAt(n.waiting[0].due)
	}
}

func (*forwardingNode) Synced(uint64) {}

type forwarderClient struct {
	world *sim.World
	node  int
}

func (c forwarderClient) Get(ctx context.Context, key string) (string, error) {
	reply, err := c.world.Call(ctx, c.node, forwarded{key: key})
	value, _ := reply.(string)
	return value, err
}

func (c forwarderClient) Put(ctx context.Context, key, value string) error {
	_, err := c.world.Call(ctx, c.node, forwarded{put: true, key: key, value: value})
	return err
}

func (c forwarderClient) Delete(ctx context.Context, key string) error { return c.Put(ctx, key, "") }

func (forwarderClient) Swap(context.Context, string, string, string) (bool, string, error) {
	return false, "", harness.Definite(errors.ErrUnsupported)
}

func (forwarderClient) Close() error { return nil }
