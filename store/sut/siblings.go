package sut

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/store/client"
)

var _ harness.Lister = (*httpSiblings)(nil)

// httpSiblings is a client of one real node with causal stamps. docs/reference/workloads.md states
// its contract.
type httpSiblings struct {
	httpClient
	seen map[string]string
}

// Invoke performs a Write, Add or Delete over HTTP.
func (c *httpSiblings) Invoke(ctx context.Context, key string, op *history.Op) (err error) {
	stored, quorums := c.StoredKey(key), c.quorumOptions(op)
	withContext := append(c.quorumOptions(op), client.Context(c.seen[key]))
	switch op.F {
	case history.Add:
		_, err = c.node.Put(ctx, stored, c.Encode(key, op.Arg), quorums...)
	case history.Write:
		_, err = c.node.Put(ctx, stored, c.Encode(key, op.Arg), withContext...)
	case history.Delete:
		if c.seen[key] == "" { // it has seen nothing, and takes nothing out
			return nil
		}
		_, err = c.node.Delete(ctx, stored, withContext...)
	default:
		return simstore.ErrOneValue
	}
	if err = known(err); err != nil && !harness.IsDefinite(err) {
		clear(c.seen)
	}
	return err
}

// InvokeAll reads all values of a key over HTTP.
func (c *httpSiblings) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	r, err := c.node.Get(ctx, c.StoredKey(key), c.quorumOptions(op)...)
	if err != nil {
		return nil, known(err)
	}
	if c.seen == nil {
		c.seen = make(map[string]string)
	}
	c.seen[key] = r.Context
	return c.DecodeAll(key, r.Siblings)
}
