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
	Coding
}

// Open connects a client to a node.
func (s *System) Open(_ context.Context, world harness.World, node int) (harness.Client, error) {
	w, ok := world.(*sim.World)
	if !ok {
		return nil, unknownWorld(world)
	}
	if most := w.Nodes() + w.Spares() - 1; node < 0 || node > most {
		return nil, fmt.Errorf("node %d: the nodes are 0 to %d", node, most)
	}

	shared := s.sharedIn(w)
	c := simClient{world: w, node: node, Coding: Coding{&s.profile, shared.empty}}
	if !s.profile.Causal() {
		return &c, nil
	}
	return &simSiblings{
		simClient: c,
		shared:    shared,
		seen:      map[string]replica.Context{},
		put:       map[string]replica.Context{},
	}, nil
}

// Invoke asks the node.
func (c *simClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	q, err := c.Request(key, op)
	if err != nil {
		return err
	}
	p, err := c.ask(ctx, q)
	switch {
	case mismatched(p):
		return c.Mismatch(key, p.Found, p.Value)
	case err != nil || op.F != history.Read:
		return err
	}
	op.Out = history.Nil
	if p.Found {
		op.Out, err = c.Decode(key, p.Value)
	}
	return err
}

// ask sends a request. What the connection and the node know of the outcome is in
// the error: see [sim.World.Call] and [replica.Error].
func (c *simClient) ask(ctx context.Context, q replica.Request) (replica.Reply, error) {
	p, err := call[replica.Reply](ctx, c.world, c.node, q)
	if p.Err == nil {
		return p, err
	}
	if p.Err.Definite {
		return p, harness.Definite(p.Err)
	}
	return p, p.Err
}

// call sends a request to a node, whose answer must be a T. With an error it returns the zero T.
func call[T any](ctx context.Context, w *sim.World, node int, request any) (typed T, err error) {
	answer, err := w.Call(ctx, node, request)
	if err != nil {
		return typed, err
	}
	typed, ok := answer.(T)
	if !ok {
		return typed, fmt.Errorf("node %d answered with a %T", node, answer)
	}
	return typed, nil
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
	wall, err := call[int64](ctx, c.world, c.node, clockQuestion{})
	if err != nil {
		return time.Time{}, err
	}
	return time.Unix(0, wall), nil
}

func (c *simClient) Close() error { return nil }

// Inspect reads a node's storage directly, for the keys that the node is a replica of.
func (s *System) Inspect(_ context.Context, world harness.World, id int, keys []string) ([]harness.Replica, error) {
	w, ok := world.(*sim.World)
	if !ok {
		return nil, unknownWorld(world)
	}
	n, ok := w.Node(id).(*node)
	if !ok {
		return nil, fmt.Errorf("node %d: %w", id, errDown)
	}

	c := Coding{&s.profile, s.sharedIn(w).empty}
	out := make([]harness.Replica, len(keys))
	for i, name := range keys {
		key := c.StoredKey(name)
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
func (c Coding) show(key string, rec replica.Record) (*harness.Replica, error) {
	r := &harness.Replica{Stamp: versionText(rec.Stamp, rec.Siblings)}
	if rec.Absent() {
		return r, nil
	}
	var siblings [][]byte
	if rec.Siblings != nil {
		siblings = valuesOf(rec.Siblings)
	}
	return r, c.Held(r, key, rec.Value, siblings)
}

var errDown = errors.New("the process is down, so its replica cannot be read: start it first")
