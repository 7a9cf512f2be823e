package roles

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// store is a correct register store. Node 0 is the primary and serves all clients. In a cluster of
// five, nodes 1 and 2 copy its data, and nodes 3 and 4 are sentinels, which store nothing.
type store struct {
	setupErr  error
	setupTime time.Duration
}

const sentinels = 3 // the first one

func (store) Name() string { return "shaped" }

func (store) Roles(nodes int) ([]harness.Role, error) {
	primary := harness.Role{Name: "primary", Nodes: []int{0}}
	switch nodes {
	case 1:
		return []harness.Role{primary}, nil
	case 5:
		return []harness.Role{primary, {Name: "replica", Nodes: []int{1, 2}}, {Name: "sentinel", Nodes: []int{3, 4}, NoClients: true}}, nil
	}
	return nil, errors.New("use 1 or 5")
}

type (
	createTable struct{}
	get         struct{ key string }
	put         struct {
		key   string
		value history.Value
	}
	snapshot map[string]history.Value
)

type node struct {
	host    sim.Host
	booted  time.Duration
	data    snapshot
	pending map[uint64]any // requests that wait for a sync
}

func (store) Boot(h sim.Host) (sim.Node, error) {
	n := &node{host: h, booted: h.Now(), data: snapshot{}, pending: map[uint64]any{}}
	for line := range strings.Lines(string(h.Disk().Read("log"))) {
		var p put
		if _, err := fmt.Sscanf(line, "%s %d;\n", &p.key, &p.value); err != nil {
			break // a torn write
		}
		n.data[p.key] = p.value
	}
	if size := h.Disk().Size("log"); size > 0 {
		h.Disk().Truncate("log", int64(strings.LastIndex(string(h.Disk().Read("log")), ";\n")+2))
	}
	h.Disk().Read("copy") // a file that is never read would not count as data
	h.WakeAt(h.Now())
	return n, nil
}

func (n *node) log(p put) { n.host.Disk().Append("log", fmt.Appendf(nil, "%s %d;\n", p.key, p.value)) }

func (n *node) Request(id uint64, req any) {
	if _, ok := req.(createTable); ok {
		n.host.Disk().Append("table", []byte("registers"))
	}
	if n.host.Disk().Size("table") <= 0 {
		n.host.Reply(id, errors.New("there is no table"))
		return
	}
	if p, ok := req.(put); ok {
		n.log(p)
	}
	n.pending[id] = req
	n.host.Disk().Sync(id)
}

func (n *node) Synced(id uint64) {
	value := history.Nil
	switch q := n.pending[id].(type) {
	case put:
		n.data[q.key] = q.value
	case get:
		if v, ok := n.data[q.key]; ok {
			value = v
		}
	}
	delete(n.pending, id)
	n.host.Reply(id, value)
}

func (n *node) Wake() {
	for peer := range n.host.Nodes() {
		if peer != n.host.ID() {
			n.host.Send(peer, maps.Clone(n.data))
		}
	}
	n.host.WakeAt(n.host.Now() + 50*time.Millisecond)
}

func (n *node) Receive(from int, msg any) {
	if from != 0 || n.host.ID() >= sentinels {
		return
	}
	n.data = maps.Clone(msg.(snapshot))
	n.host.Disk().Append("copy", fmt.Append(nil, n.data))
	n.host.Disk().Sync(0)
}

func (s store) Setup(ctx context.Context, w harness.World) error {
	if err := errors.Join(w.Sleep(ctx, s.setupTime), s.setupErr); err != nil {
		return err
	}
	_, err := simOf(w).Call(ctx, 0, createTable{})
	return err
}

func simOf(w harness.World) *sim.World {
	if u, ok := w.(*upgradable); ok {
		return u.World
	}
	return w.(*sim.World)
}

func (store) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	if node >= sentinels {
		panic("a client was opened for a sentinel")
	}
	return client{simOf(w)}, nil
}

func (store) Inspect(_ context.Context, w harness.World, at int, keys []string) ([]harness.Replica, error) {
	n, ok := simOf(w).Node(at).(*node)
	if !ok {
		return nil, errors.New("the node is down")
	}
	replicas := make([]harness.Replica, len(keys))
	for i, key := range keys {
		replicas[i].Value, replicas[i].Present = n.data[key]
	}
	return replicas, nil
}

type client struct{ world *sim.World }

func (c client) Invoke(ctx context.Context, key string, op *history.Op) error {
	var req any = get{key}
	if op.F == history.Write {
		req = put{key, op.Arg}
	}
	op.ServedBy(0)
	resp, err := c.world.Call(ctx, 0, req)
	if refusal, ok := resp.(error); ok {
		return harness.Definite(refusal)
	}
	if err == nil && op.F == history.Read {
		op.Out = resp.(history.Value)
	}
	return err
}

func (client) Close() error { return nil }
