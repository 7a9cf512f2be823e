package simstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/store/client"
	"github.com/assay-chaos/assay/store/replica"
)

// This file has the clients of a store with causal stamps. docs/reference/workloads.md states their contract.

var (
	_ harness.Lister = (*simSiblings)(nil)
	_ harness.Lister = (*httpSiblings)(nil)
)

var errOneValue = harness.Definite(errors.New("a key with causal stamps can have several values: use read-all, write, add and delete"))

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
	q := replica.Request{Key: c.storedKey(key), Op: replica.Put}
	q.R, q.W = c.quorums(op)
	switch op.F {
	case history.Add:
		q.Value = c.encode(key, op.Arg)
	case history.Write:
		q.Value, q.Context = c.encode(key, op.Arg), c.context(key, op)
	case history.Delete:
		q.Op = replica.Delete
		if q.Context = c.context(key, op); q.Context == nil {
			q.Context = replica.Context{} // it has seen nothing
		}
	default:
		return errOneValue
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
	q := replica.Request{Op: replica.Get, Key: c.storedKey(key)}
	q.R, q.W = c.quorums(op)
	p, err := c.ask(ctx, q)
	if err != nil {
		return nil, err
	}
	if p.Siblings == nil {
		return nil, fmt.Errorf("node %d answered without siblings", c.node)
	}
	c.remember(key, q, p)
	c.seen[key] = p.Siblings.Context
	return c.decodeAll(key, valuesOf(p.Siblings))
}

// httpSiblings is a client of one real node.
type httpSiblings struct {
	httpClient
	seen map[string]string
}

// Invoke performs a Write, Add or Delete over HTTP.
func (c *httpSiblings) Invoke(ctx context.Context, key string, op *history.Op) (err error) {
	stored, quorums := c.storedKey(key), c.quorumOptions(op)
	withContext := append(c.quorumOptions(op), client.Context(c.seen[key]))
	switch op.F {
	case history.Add:
		_, err = c.node.Put(ctx, stored, c.encode(key, op.Arg), quorums...)
	case history.Write:
		_, err = c.node.Put(ctx, stored, c.encode(key, op.Arg), withContext...)
	case history.Delete:
		if c.seen[key] == "" { // it has seen nothing, and takes nothing out
			return nil
		}
		_, err = c.node.Delete(ctx, stored, withContext...)
	default:
		return errOneValue
	}
	if err = known(err); err != nil && !harness.IsDefinite(err) {
		clear(c.seen)
	}
	return err
}

// InvokeAll reads all values of a key over HTTP.
func (c *httpSiblings) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	r, err := c.node.Get(ctx, c.storedKey(key), c.quorumOptions(op)...)
	if err != nil {
		return nil, known(err)
	}
	if c.seen == nil {
		c.seen = make(map[string]string)
	}
	c.seen[key] = r.Context
	return c.decodeAll(key, r.Siblings)
}

// known marks what is certain of an operation that failed.
func known(err error) error {
	if client.Definite(err) {
		return harness.Definite(err)
	}
	return err
}

func valuesOf(s *replica.Siblings) [][]byte {
	all := make([][]byte, len(s.Values))
	for i := range s.Values {
		all[i] = s.Values[i].Value
	}
	return all
}
