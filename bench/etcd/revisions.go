package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/assay-chaos/assay/harness"
)

// sameRevisions is the invariant that each version of a key has one revision, on all members and at all
// times. A member that skips an entry of the log, or applies one twice, numbers all later changes
// differently, even if later writes give it the right values.
var sameRevisions = harness.Invariant{
	Name: "same-revisions", Every: 500 * time.Millisecond,
	Read: func(ctx context.Context, w harness.World, node int) (harness.Facts, error) {
		return poll(w, node, func(c client) (harness.Facts, error) { return c.recentChanges(ctx) })
	},
	// Unlike harness.Agree, this counts two readings of one node as evidence, so it applies to a single node.
	Check: func(earlier, later harness.Fact) error {
		if earlier.Value != later.Value {
			return errors.New("one change has two revisions")
		}
		return nil
	},
}

// recentChanges returns the revisions of the keys that the node changed last.
func (c client) recentChanges(ctx context.Context) (harness.Facts, error) {
	r, err := c.KV.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithSerializable(), clientv3.WithKeysOnly(),
		clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortDescend), clientv3.WithLimit(100))
	if err != nil {
		return nil, err
	}
	facts := harness.Facts{}
	for _, k := range r.Kvs {
		facts[fmt.Sprintf("version %d of %s (created at revision %d)", k.Version, k.Key, k.CreateRevision)] = fmt.Sprint("revision ", k.ModRevision)
	}
	return facts, nil
}
