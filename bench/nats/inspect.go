package main

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
)

// Inspect reads a node's own replica. A node that should have the stream but lacks it holds no keys.
func (s System) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	if node >= s.copies() {
		return slices.Repeat([]harness.Replica{{Elsewhere: true}}, len(keys)), nil
	}
	addr := harness.Addr(w, node)
	switch v, err := s.viewOf(ctx, addr); {
	case err != nil:
		return nil, err
	case !v.hasStream:
		return make([]harness.Replica, len(keys)), nil
	}
	return s.readReplica(ctx, addr, keys)
}

// readReplica fails if the node has not caught up with a leader since it started, because it does
// not answer direct gets until then.
func (s System) readReplica(ctx context.Context, addr string, keys []string) ([]harness.Replica, error) {
	c, err := s.dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	held := make([]harness.Replica, len(keys))
	for i, key := range keys {
		if held[i], err = c.held(ctx, key); err != nil {
			return nil, fmt.Errorf("key %q: %w", key, err)
		}
	}
	return held, nil
}

// held returns the connected node's value of a key, or all its records of a log.
func (c *client) held(ctx context.Context, key string) (r harness.Replica, err error) {
	if c.workload == logWorkload {
		r.Values, err = reader(c.fromOwnReplica).records(ctx, c.subjectOf(key), 1, math.MaxInt)
		r.Present = r.Values != nil
		return r, err
	}
	m, err := c.fromOwnReplica(ctx, query{LastOf: c.subjectOf(key)})
	kv.HeldFor(&r, key, m.value())
	if m.Seq != 0 {
		r.Stamp = fmt.Sprint("revision ", m.Seq)
	}
	return r, err
}
