package workloads_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/workloads"
)

// logStore is a simulated store that can run every workload. Node 0 executes all commands and logs
// their writes; the other nodes pull the log and apply it. Without a defect it is strictly
// serializable and durable.
type logStore struct {
	opaque bool // it cannot be inspected
	// native makes the workload's own client. The primary then runs each operation as one command.
	native func(workloads.KV) harness.Lister
	// lag is how old an entry is when followers get it. If it is not 0, all reads go to node 1.
	lag time.Duration

	drops   int                                  // entries that the primary drops at a restart
	applies func(entry int, value string) string // what node 2 stores, "" to skip the write
	refuses func(key string) bool                // keys that cannot be read
}

// entry is the writes of one command.
type entry map[string]string

// command runs on a node, with a view of its data.
type command struct {
	run  func(*view) (any, error)
	at   int // the node that executes it
	via  int
	id   uint64
	done bool
	out  any
	err  error
}

// view is what a command reads and writes. It is a workloads.KV.
type view struct{ data, writes entry }

func (v *view) Get(_ context.Context, key string) (string, error) { return v.data[key], nil }

func (v *view) Put(_ context.Context, key, value string) error {
	v.writes[key] = value
	return nil
}

func (v *view) CAS(ctx context.Context, key, old, value string) (bool, error) {
	if v.data[key] != old {
		return false, nil
	}
	return true, v.Put(ctx, key, value)
}

// pull asks the primary for its log from an entry on, and is the answer.
type pull struct {
	boot    time.Duration // of the primary: a follower starts again from nothing when that changes
	from    int
	entries []entry
}

type logNode struct {
	logStore
	host    sim.Host
	data    entry
	log     []entry
	logged  []time.Duration // by entry
	boot    time.Duration
	waiting []command // for their syncs
}

const logName = "log"

func (s logStore) Boot(h sim.Host) (sim.Node, error) {
	n := &logNode{logStore: s, host: h, data: entry{}, boot: h.Now()}
	lines := slices.Collect(bytes.Lines(h.Disk().Read(logName)))
	size := 0
	for _, line := range lines[:max(len(lines)-s.drops, 0)] {
		var e entry
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &e) != nil {
			break
		}
		n.apply(e)
		size += len(line)
	}
	if len(lines) > 0 {
		h.Disk().Truncate(logName, int64(size))
	}
	n.Wake()
	return n, nil
}

func (n *logNode) apply(e entry) {
	for key, value := range e {
		if n.applies != nil && n.host.ID() == 2 {
			if value = n.applies(len(n.log), value); value == "" {
				continue
			}
		}
		n.data[key] = value
	}
	n.log, n.logged = append(n.log, e), append(n.logged, n.host.Now())
}

func (n *logNode) send(to int, msg any) {
	if to == n.host.ID() {
		n.Receive(to, msg)
	} else {
		n.host.Send(to, msg)
	}
}

func (n *logNode) Request(id uint64, req any) {
	c := req.(command)
	c.via, c.id = n.host.ID(), id
	n.send(c.at, c)
}

func (n *logNode) Receive(from int, msg any) {
	switch m := msg.(type) {
	case command:
		n.execute(m)
	case pull:
		n.replicate(from, m)
	}
}

func (n *logNode) execute(c command) {
	if c.done {
		n.host.Reply(c.id, c)
		return
	}
	v := &view{n.data, entry{}}
	c.out, c.err = c.run(v)
	c.done = true
	if len(v.writes) > 0 {
		line, _ := json.Marshal(v.writes) // plain values
		n.host.Disk().Append(logName, append(line, '\n'))
		n.apply(v.writes)
	}
	n.waiting = append(n.waiting, c)
	n.host.Disk().Sync(0)
}

func (n *logNode) Synced(uint64) {
	c := n.waiting[0]
	n.waiting = n.waiting[1:]
	n.send(c.via, c)
}

func (n *logNode) replicate(from int, p pull) {
	if n.host.ID() == 0 {
		if p.boot != n.boot {
			p.boot, p.from = n.boot, 0
		}
		old, _ := slices.BinarySearch(n.logged, n.host.Now()-n.lag+1)
		p.entries = slices.Clip(n.log[p.from:max(old, p.from)])
		n.host.Send(from, p)
		return
	}
	if p.boot != n.boot {
		n.boot, n.data, n.log, n.logged = p.boot, entry{}, nil, nil
	}
	if p.from == len(n.log) {
		for _, e := range p.entries {
			n.apply(e)
		}
	}
}

func (n *logNode) Wake() {
	if n.host.ID() > 0 {
		n.host.Send(0, pull{boot: n.boot, from: len(n.log)})
		n.host.WakeAt(n.host.Now() + 20*time.Millisecond)
	}
}

func (logStore) Name() string { return "log store" }

func (s logStore) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	if s.opaque {
		return nil, errors.ErrUnsupported
	}
	c := &logClient{logStore: s, world: w.(*sim.World), node: node}
	return call(ctx, c, node, func(v *view) ([]harness.Replica, error) {
		held := make([]harness.Replica, len(keys))
		for i, key := range keys {
			kv.Held(&held[i], v.data[key])
		}
		return held, nil
	})
}

func (s logStore) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	c := &logClient{logStore: s, world: w.(*sim.World), node: node, seen: map[string]history.List{}}
	if s.native != nil {
		return nativeClient{c}, nil
	}
	return kv.New(c), nil
}

// logClient is a kv.Store and a harness.Beginner.
type logClient struct {
	logStore
	world *sim.World
	node  int
	seen  map[string]history.List // by the latest read of siblings
}

func call[T any](ctx context.Context, c *logClient, at int, run func(*view) (T, error)) (out T, err error) {
	answer, err := c.world.Call(ctx, c.node, command{at: at, run: func(v *view) (any, error) { return run(v) }})
	if err != nil {
		return out, err
	}
	return answer.(command).out.(T), answer.(command).err
}

func (c *logClient) Get(ctx context.Context, key string) (string, error) {
	return call(ctx, c, min(int(c.lag), 1), func(v *view) (string, error) {
		if c.refuses != nil && c.refuses(key) {
			return "", errors.New("the record is damaged")
		}
		return v.data[key], nil
	})
}

func (c *logClient) Put(ctx context.Context, key, value string) error {
	_, err := call(ctx, c, 0, func(v *view) (bool, error) { return true, v.Put(ctx, key, value) })
	return err
}

func (c *logClient) Delete(ctx context.Context, key string) error { return c.Put(ctx, key, "") }
func (c *logClient) Close() error                                 { return nil }

func (c *logClient) Swap(ctx context.Context, key, old, value string) (bool, string, error) {
	seen, err := call(ctx, c, 0, func(v *view) (string, error) {
		_, err := v.CAS(ctx, key, old, value)
		return v.data[key], err
	})
	return seen == old, seen, err
}

func (c *logClient) Begin(context.Context) (harness.Tx, error) {
	return &logTx{c, entry{}, entry{}}, nil
}

// logTx is optimistic: it commits if all that it has read is still current.
type logTx struct {
	*logClient
	reads, writes entry
}

func (t *logTx) Do(ctx context.Context, m *harness.Mop) (err error) {
	m.ServedBy(0)
	if _, read := t.reads[m.Key]; !read {
		if t.reads[m.Key], err = t.Get(ctx, m.Key); err != nil {
			return err
		}
	}
	text, written := t.writes[m.Key]
	if !written {
		text = t.reads[m.Key]
	}
	if text = kv.Apply(m, text); !m.F.ReadOnly() {
		t.writes[m.Key] = text
	}
	return nil
}

func (t *logTx) Commit(ctx context.Context) error {
	_, err := call(ctx, t.logClient, 0, func(v *view) (bool, error) {
		for key, text := range t.reads {
			if v.data[key] != text {
				return false, harness.Definite(errors.New("conflict"))
			}
		}
		maps.Copy(v.writes, t.writes)
		return true, nil
	})
	return err
}

func (t *logTx) Rollback(context.Context) error { return nil }

// nativeClient is no workloads.KV.
type nativeClient struct{ store *logClient }

func (c nativeClient) Close() error { return nil }

func (c nativeClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	sent := *op
	if op.F == history.Write { // of siblings: it replaces what this client has read
		return c.replace(ctx, key, op.Arg, c.store.seen[key])
	}
	out, err := call(ctx, c.store, 0, func(v *view) (history.Value, error) {
		err := c.store.native(v).Invoke(context.Background(), key, &sent)
		return sent.Out, err
	})
	if err == nil {
		op.Out = out
	}
	return err
}

func (c nativeClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	sent := *op
	list, err := call(ctx, c.store, 0, func(v *view) (history.List, error) {
		return c.store.native(v).InvokeAll(context.Background(), key, &sent)
	})
	if err == nil {
		c.store.seen[key] = list
	}
	return list, err
}

func (c nativeClient) replace(ctx context.Context, key string, value history.Value, old history.List) error {
	_, err := call(ctx, c.store, 0, func(v *view) (bool, error) {
		list, err := kv.DecodeList(v.data[key])
		list = slices.DeleteFunc(list, func(x history.Value) bool { return slices.Contains(old, x) })
		v.writes[key] = kv.EncodeList(append(list, value))
		return true, err
	})
	return err
}
