package main

import (
	"context"
	"errors"
	"slices"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
)

// The values of the option txn-reads.
const (
	latest   = "latest"   // each key is read at the current revision
	snapshot = "snapshot" // all keys are read at the revision of the first read
	repeated = "repeated" // as snapshot, and the committing Txn repeats those reads
)

// Begin makes the client a harness.Beginner. etcd's Txn cannot append, nor compute what it
// writes. So a transaction reads its keys, keeps its writes, and commits by one Txn on the
// condition that none of the keys has changed.
func (c client) Begin(ctx context.Context) (harness.Tx, error) {
	return &tx{client: c, reads: c.option(ctx, "txn-reads")}, nil
}

type tx struct {
	client client
	reads  string // latest, snapshot or repeated; "" means latest
	keys   []touched
	at     int64 // the revision of its snapshot; 0 if it has none
}

// touched is a key as the transaction sees it.
type touched struct {
	key, text string
	revision  int64 // of its last change, 0 if it is absent
	written   bool
}

func (t *tx) Do(ctx context.Context, m *harness.Mop) error {
	i := slices.IndexFunc(t.keys, func(k touched) bool { return k.key == m.Key })
	if i < 0 {
		r, err := t.client.Do(ctx, t.client.read(m.Key, t.at))
		if err != nil {
			return err
		}
		if t.at == 0 && (t.reads == snapshot || t.reads == repeated) {
			t.at = r.Get().Header.Revision
		}
		k := touched{key: m.Key, text: text(r.Get())}
		if found := r.Get().Kvs; len(found) > 0 {
			k.revision = found[0].ModRevision
		}
		i, t.keys = len(t.keys), append(t.keys, k)
	}
	k := &t.keys[i]
	k.text, k.written = kv.Apply(m, k.text), k.written || !m.F.ReadOnly()
	return nil
}

func (t *tx) Commit(ctx context.Context) error {
	var unchanged []clientv3.Cmp
	var then []clientv3.Op
	for _, k := range t.keys {
		unchanged = append(unchanged, clientv3.Compare(clientv3.ModRevision(k.key), "=", k.revision))
		switch {
		case t.reads == repeated:
			then = append(then, t.client.read(k.key, t.at))
		case !k.written:
			// A Txn of comparisons alone would be answered by any node from what it has.
			then = append(then, t.client.read(k.key, 0))
		}
		if k.written {
			then = append(then, clientv3.OpPut(k.key, t.client.pad(ctx, k.text)))
		}
	}
	r, err := t.client.Txn(ctx).If(unchanged...).Then(then...).Commit()
	if errors.Is(err, rpctypes.ErrCompacted) {
		return harness.Definite(err) // a Txn is atomic, and this one was rejected
	}
	if err == nil && !r.Succeeded {
		return harness.Definite(errors.New("aborted: a key has changed since it was read"))
	}
	return err
}

// Rollback has nothing to undo: no write was sent.
func (*tx) Rollback(context.Context) error { return nil }
