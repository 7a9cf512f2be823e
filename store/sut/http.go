package sut

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/store/client"
	"github.com/assay-chaos/assay/store/replica"
)

// Where a real node listens for the others, and for clients.
const (
	peerPort   = 7800
	clientPort = 7801
)

// Ready returns nil when the node serves. That it finds its peers is not asked:
// a store that comes up while its network is cut has to serve too.
func (s *System) Ready(ctx context.Context, addr string) error {
	c := client.New(addr)
	defer c.Close()
	h, err := c.Health(ctx)
	if err == nil && !h.Ready {
		err = errors.New(h.Error)
	}
	return err
}

// httpClient is a client of one real node.
type httpClient struct {
	node *client.Client
	simstore.Coding
}

// openHTTP connects to the node at addr. Nothing is sent before the first
// operation.
func openHTTP(addr string, p simstore.Profile) harness.Client {
	c := httpClient{client.New(addr), simstore.Coding{Profile: &p}}
	if p.Causal() {
		return &httpSiblings{httpClient: c}
	}
	return &c
}

// Invoke performs the operation over HTTP. What is known of the outcome is in
// the error: see [client.Definite].
func (c *httpClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	q, err := c.Request(key, op)
	if err != nil {
		return err
	}
	quorums := c.quorumOptions(op)
	switch q.Op {
	case replica.Put:
		_, err = c.node.Put(ctx, q.Key, q.Value, quorums...)
	case replica.Delete:
		_, err = c.node.Delete(ctx, q.Key, quorums...)
	case replica.CAS:
		_, err = c.node.CAS(ctx, q.Key, q.Expect, q.Value)
		if seen, ok := client.Mismatch(err); ok {
			return c.Mismatch(key, seen.Found, seen.Value)
		}
	default:
		var r client.Record
		r, err = c.node.Get(ctx, q.Key, quorums...)
		op.Out = history.Nil
		if err == nil && r.Found {
			op.Out, err = c.Decode(key, r.Value)
		}
	}
	return known(err)
}

// quorumOptions returns the R and W that the request of an operation brings, if any.
func (c *httpClient) quorumOptions(op *history.Op) []client.Option {
	if r, w := c.Quorums(op); r > 0 {
		return []client.Option{client.R(r), client.W(w)}
	}
	return nil
}

// Get implements workloads.KV.
func (c *httpClient) Get(ctx context.Context, key string) (string, error) {
	r, err := c.node.Get(ctx, key)
	return string(r.Value), known(err)
}

// Put implements workloads.KV.
func (c *httpClient) Put(ctx context.Context, key, value string) error {
	_, err := c.node.Put(ctx, key, []byte(value))
	return known(err)
}

// CAS implements workloads.KV.
func (c *httpClient) CAS(ctx context.Context, key, old, value string) (bool, error) {
	var expect []byte
	if old != "" {
		expect = []byte(old)
	}
	_, err := c.node.CAS(ctx, key, expect, []byte(value))
	if _, refused := client.Mismatch(err); refused {
		return false, nil
	}
	return err == nil, known(err)
}

// Now implements workloads.Clock.
func (c *httpClient) Now(ctx context.Context) (time.Time, error) {
	h, err := c.node.Health(ctx)
	return time.Unix(0, h.WallNS), known(err)
}

func (c *httpClient) Close() error {
	c.node.Close()
	return nil
}

// inspectHTTP reads what the node at addr itself holds.
func inspectHTTP(ctx context.Context, addr string, keys []string, p simstore.Profile) ([]harness.Replica, error) {
	c := client.New(addr)
	defer c.Close()
	stored := make([]string, len(keys))
	for i, key := range keys {
		stored[i] = p.StoredKey(key)
	}
	recs, err := c.Local(ctx, stored...)
	if err != nil {
		return nil, err
	}
	out := make([]harness.Replica, len(keys))
	for i, r := range recs {
		if r.Elsewhere {
			out[i].Elsewhere = true
			continue
		}
		if r.Siblings == nil { // theirs is a digest, and the node does not tell their context
			out[i].Stamp = r.Stamp
		}
		if !r.Found {
			continue
		}
		replylog.NoteStored(ctx, string(r.Value))
		if err := (simstore.Coding{Profile: &p}).Held(&out[i], keys[i], r.Value, r.Siblings); err != nil {
			return nil, fmt.Errorf("node at %s, key %q: %w", addr, keys[i], err)
		}
	}
	return out, nil
}

// known marks what is certain of an operation that failed.
func known(err error) error {
	if client.Definite(err) {
		return harness.Definite(err)
	}
	return err
}
