package anomalies

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/harness/watch"
)

// store is an ideal simulated store: all nodes share one state, and every request is atomic.
type store struct {
	siblings bool
	data     map[string]string
	log      [][]watch.Event // the events of revision i+1
}

// node executes the functions that clients send.
type node struct{ host sim.Host }

func (n node) Request(id uint64, req any) {
	req.(func())()
	n.host.Reply(id, nil)
}
func (node) Receive(int, any) {}
func (node) Wake()            {}
func (node) Synced(uint64)    {}

func (*store) Name() string                      { return "ideal store" }
func (*store) Boot(h sim.Host) (sim.Node, error) { return node{h}, nil }

func (s *store) Inspect(_ context.Context, _ harness.World, _ int, keys []string) ([]harness.Replica, error) {
	row := make([]harness.Replica, len(keys))
	for i, key := range keys {
		kv.Held(&row[i], s.data[key])
	}
	return row, nil
}

func (s *store) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	c := client{s, w.(*sim.World), node}
	if s.siblings {
		return siblingClient{c, map[string]history.List{}}, nil
	}
	return kv.New(c), nil
}

// client is a kv.Store with transactions and a change feed.
type client struct {
	*store
	world *sim.World
	node  int
}

func (c client) call(ctx context.Context, f func()) error {
	_, err := c.world.Call(ctx, c.node, f)
	return err
}

func (c client) Get(ctx context.Context, key string) (value string, err error) {
	err = c.call(ctx, func() { value = c.data[key] })
	return value, err
}

func (c client) Put(ctx context.Context, key, value string) error {
	return c.call(ctx, func() { c.data[key] = value })
}

func (c client) Delete(ctx context.Context, key string) error { return c.Put(ctx, key, "") }
func (client) Close() error                                   { return nil }

func (c client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	err = c.call(ctx, func() {
		seen = c.data[key]
		if seen == old {
			c.data[key] = value
		}
	})
	return seen == old, seen, err
}

func (c client) Begin(context.Context) (harness.Tx, error) {
	return transaction{c, map[string]string{}, map[string]string{}}, nil
}

// transaction commits if no key has changed since its first use.
type transaction struct {
	client
	before, after map[string]string
}

func (t transaction) Do(_ context.Context, m *harness.Mop) error {
	if _, used := t.before[m.Key]; !used {
		t.before[m.Key], t.after[m.Key] = t.data[m.Key], t.data[m.Key]
	}
	t.after[m.Key] = kv.Apply(m, t.after[m.Key])
	return nil
}

func (t transaction) Commit(ctx context.Context) error {
	var conflict error
	err := t.call(ctx, func() {
		for key, text := range t.before {
			if t.data[key] != text {
				conflict = kv.ErrConflict
				return
			}
		}
		maps.Copy(t.data, t.after)
	})
	return cmp.Or(err, conflict)
}

func (transaction) Rollback(context.Context) error { return nil }

func (client) Features() watch.Features { return watch.Features{Transactions: true, FutureStart: true} }

func (c client) Write(ctx context.Context, changes []watch.Change) (done watch.Written, err error) {
	err = c.call(ctx, func() {
		done.Revision = int64(len(c.log) + 1)
		var events []watch.Event
		for _, change := range changes {
			c.data[change.Key] = change.Value
			events = append(events, watch.Event{Change: change, Revision: done.Revision})
		}
		c.log = append(c.log, events)
	})
	return done, err
}

func (c client) ReadAt(ctx context.Context, key string, revision int64) (value string, err error) {
	err = c.call(ctx, func() {
		for _, e := range slices.Concat(c.log[:revision]...) {
			if e.Key == key {
				value = e.Value
			}
		}
	})
	return value, err
}

func (c client) Watch(ctx context.Context, r watch.Request) (watch.Stream, error) {
	err := c.call(ctx, func() { r.From = cmp.Or(r.From, int64(len(c.log)+1)) })
	return &stream{c, r}, err
}

// stream delivers one revision per response. From is the next one.
type stream struct {
	client
	watch.Request
}

func (s *stream) Receive(ctx context.Context, _ time.Duration) (r watch.Response, err error) {
	uncovered := func(e watch.Event) bool { return !s.Covers(e.Key) }
	err = s.call(ctx, func() {
		for ; len(r.Events) == 0 && s.From <= int64(len(s.log)); s.From++ {
			r.Events = slices.DeleteFunc(slices.Clone(s.log[s.From-1]), uncovered)
		}
	})
	return r, err
}

// siblingClient keeps several values per key. A write replaces those that the client read last.
type siblingClient struct {
	client
	seen map[string]history.List
}

func (c siblingClient) InvokeAll(ctx context.Context, key string, _ *history.Op) (history.List, error) {
	text, err := c.Get(ctx, key)
	if err != nil {
		return nil, err
	}
	c.seen[key], err = kv.DecodeList(text)
	return c.seen[key], err
}

func (c siblingClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	return c.call(ctx, func() {
		list, _ := kv.DecodeList(c.data[key]) // only this method writes it
		if op.F != history.Add {
			list = slices.DeleteFunc(list, func(v history.Value) bool { return slices.Contains(c.seen[key], v) })
		}
		if op.F != history.Delete {
			list = append(list, op.Arg)
		}
		c.data[key] = kv.EncodeList(list)
	})
}
