package simstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/store/replica"
)

// This file has the simulated client of a store with causal stamps. docs/reference/workloads.md states its contract.

var _ harness.Lister = (*simSiblings)(nil)

// ErrOneValue is the error of an operation that expects a key to have a single value.
var ErrOneValue = harness.Definite(errors.New("a key with causal stamps can have several values: use read-all, write, add and delete"))

// simSiblings is a client of one simulated node.
type simSiblings struct {
	simClient
	seen map[string]replica.Context
	// See contexts.go. put has the context of the last put since a key was read.
	shared *sharedState
	put    map[string]replica.Context
}

// Invoke performs a Write, Add or Delete.
func (c *simSiblings) Invoke(ctx context.Context, key string, op *history.Op) error {
	q := replica.Request{Key: c.StoredKey(key), Op: replica.Put}
	q.R, q.W = c.Quorums(op)
	switch op.F {
	case history.Add:
		q.Value = c.Encode(key, op.Arg)
	case history.Write:
		q.Value, q.Context = c.Encode(key, op.Arg), c.context(key, op)
	case history.Delete:
		q.Op = replica.Delete
		if q.Context = c.context(key, op); q.Context == nil {
			q.Context = replica.Context{} // it has seen nothing
		}
	default:
		return ErrOneValue
	}
	if !covers(q.Context, c.seen[key]) {
		op.SetPartialContext()
	}
	p, err := c.ask(ctx, q)
	switch {
	case err == nil:
		c.remember(key, q, p)
	case !harness.IsDefinite(err):
		clear(c.seen)
		clear(c.put)
	}
	return err
}

// InvokeAll reads all values of a key.
func (c *simSiblings) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	q := replica.Request{Op: replica.Get, Key: c.StoredKey(key)}
	q.R, q.W = c.Quorums(op)
	p, err := c.ask(ctx, q)
	if err != nil {
		return nil, err
	}
	if p.Siblings == nil {
		return nil, fmt.Errorf("node %d answered without siblings", c.node)
	}
	c.remember(key, q, p)
	c.seen[key] = p.Siblings.Context
	return c.DecodeAll(key, valuesOf(p.Siblings))
}

func valuesOf(s *replica.Siblings) [][]byte {
	all := make([][]byte, len(s.Values))
	for i := range s.Values {
		all[i] = s.Values[i].Value
	}
	return all
}
