package simstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// simClient is a client of one simulated node.
type simClient struct {
	world *sim.World
	node  int
	coding
}

func openSim(w *sim.World, node int, p *Profile, shared *sharedState) (harness.Client, error) {
	if most := w.Nodes() + w.Spares() - 1; node < 0 || node > most {
		return nil, fmt.Errorf("node %d: the nodes are 0 to %d", node, most)
	}
	c := simClient{world: w, node: node, coding: coding{p, shared.empty}}
	if p.Causal() {
		return &simSiblings{simClient: c, shared: shared, seen: map[string]replica.Context{}, put: map[string]replica.Context{}}, nil
	}
	return &c, nil
}

// Invoke asks the node.
func (c *simClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	q, err := c.request(key, op)
	if err != nil {
		return err
	}
	p, err := c.ask(ctx, q)
	switch {
	case mismatched(p):
		return c.mismatch(key, p.Found, p.Value)
	case err != nil || op.F != history.Read:
		return err
	}
	op.Out = history.Nil
	if p.Found {
		op.Out, err = c.decode(key, p.Value)
	}
	return err
}

// ask sends a request. What the connection and the node know of the outcome is in
// the error: see [sim.World.Call] and [replica.Error].
func (c *simClient) ask(ctx context.Context, q replica.Request) (replica.Reply, error) {
	answer, err := c.world.Call(ctx, c.node, q)
	if err != nil {
		return replica.Reply{}, err
	}
	p, ok := answer.(replica.Reply)
	switch {
	case !ok:
		return p, fmt.Errorf("node %d answered with a %T", c.node, answer)
	case p.Err == nil:
		return p, nil
	case p.Err.Definite:
		return p, harness.Definite(p.Err)
	}
	return p, p.Err
}

// mismatched says that a CAS was refused because the key was not as expected.
func mismatched(p replica.Reply) bool { return p.Err != nil && p.Err.Code == replica.CodeMismatch }

// Get implements workloads.KV.
func (c *simClient) Get(ctx context.Context, key string) (string, error) {
	p, err := c.ask(ctx, replica.Request{Op: replica.Get, Key: key})
	return string(p.Value), err
}

// Put implements workloads.KV.
func (c *simClient) Put(ctx context.Context, key, value string) error {
	_, err := c.ask(ctx, replica.Request{Op: replica.Put, Key: key, Value: []byte(value)})
	return err
}

// CAS implements workloads.KV.
func (c *simClient) CAS(ctx context.Context, key, old, value string) (bool, error) {
	q := replica.Request{Op: replica.CAS, Key: key, Value: []byte(value), ExpectAbsent: old == ""}
	if old != "" {
		q.Expect = []byte(old)
	}
	p, err := c.ask(ctx, q)
	if mismatched(p) {
		return false, nil
	}
	return err == nil, err
}

// Now implements workloads.Clock.
func (c *simClient) Now(ctx context.Context) (time.Time, error) {
	answer, err := c.world.Call(ctx, c.node, clockQuestion{})
	if err != nil {
		return time.Time{}, err
	}
	wall, ok := answer.(int64)
	if !ok {
		return time.Time{}, fmt.Errorf("node %d answered with a %T", c.node, answer)
	}
	return time.Unix(0, wall), nil
}

func (c *simClient) Close() error { return nil }

// inspectSim reads a node's storage behind its back.
func inspectSim(w *sim.World, id int, keys []string, c coding) ([]harness.Replica, error) {
	n, ok := w.Node(id).(*node)
	if !ok {
		return nil, fmt.Errorf("node %d: %w", id, errDown)
	}
	out := make([]harness.Replica, len(keys))
	for i, name := range keys {
		key := c.storedKey(name)
		if !n.core.Placement().Holds(replica.NodeID(id), key) {
			out[i].Elsewhere = true
			continue
		}
		rec, found, err := n.log.Get(key)
		if errors.Is(err, replica.ErrCorrupt) || !found {
			continue // what cannot be read is not there
		}
		e := n.log.lookup(key)
		if e.shown == nil {
			if e.shown, err = c.show(name, rec); err != nil {
				return nil, fmt.Errorf("node %d, key %q: %w", id, name, err)
			}
		}
		out[i] = *e.shown
	}
	return out, nil
}

// show returns a record in the terms of the harness.
func (c coding) show(key string, rec replica.Record) (*harness.Replica, error) {
	r := &harness.Replica{Stamp: versionText(rec.Stamp, rec.Siblings)}
	if rec.Absent() {
		return r, nil
	}
	var siblings [][]byte
	if rec.Siblings != nil {
		siblings = valuesOf(rec.Siblings)
	}
	return r, c.held(r, key, rec.Value, siblings)
}

var errDown = errors.New("the process is down, so its replica cannot be read: start it first")
