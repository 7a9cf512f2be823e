package exec

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/internal/versioned"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// ask sends an optional request on a new connection to a node.
func (d Driver) ask(ctx context.Context, c driver.Cluster, node int, q request) (*reply, error) {
	if !d.supports(q.Op) {
		return nil, notSupported(q.Op)
	}
	cl, err := d.open(ctx, c, node)
	if err != nil {
		return nil, errors.New(err.Error()) // a permanent error would read as "does not support q"
	}
	defer cl.Close()
	return cl.do(ctx, q)
}

// Ready implements [driver.Driver]. Unless the client supports ready, a node is ready when it answers
// a get. If the client has no get, or supports setup, on which a get may depend, open is enough.
func (d Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	if !c[node].Serves && !d.supports("ready") {
		return kvdriver.Listens(ctx, c[node])
	}
	cl, err := d.open(ctx, c, node)
	if err != nil {
		return err
	}
	defer cl.Close()
	q := request{Op: d.readOp(), Key: "ready"}
	if d.supports("ready") {
		q = request{Op: "ready"}
	} else if d.supports("setup") || !d.storesValues() {
		return nil
	}
	var raw replylog.Entry
	r, err := cl.do(replylog.With(ctx, &raw), q)
	if r != nil {
		d.pool().answered.Store(q.Op, true)
	}
	// The failures that a client reports while its node starts do not show that it can report a success.
	success := q.Op + " ok"
	if err == nil {
		d.pool().answered.Store(success, true)
	}
	if raw.Malformed {
		err = fmt.Errorf("%w: fix driver.exec.command: %w\n  request  %s", replylog.ErrClient, err, raw.Request)
		return d.pool().permanentIfNew(success, err)
	}
	return d.permanentIfViolated(err)
}

// Setup implements [driver.Driver]. The request goes to the first node that serves clients.
func (d Driver) Setup(ctx context.Context, c driver.Cluster) error {
	if err := kvdriver.CheckUsable(ctx, d, c); err != nil || !d.supports("setup") {
		return err
	}
	_, err := d.ask(ctx, c, c.Serving()[0], request{Op: "setup"})
	return err
}

// inspectBatch is the number of keys in one inspect request.
const inspectBatch = 1000

// Inspect implements [driver.Driver].
func (d Driver) Inspect(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	if !d.supports("inspect") {
		return nil, notSupported("inspect")
	}
	held := make([]harness.Replica, 0, len(keys))
	for batch := range slices.Chunk(keys, inspectBatch) {
		r, err := d.ask(ctx, c, node, request{Op: "inspect", Keys: batch})
		if err != nil {
			return nil, err
		}
		for i, v := range r.Values {
			var replica harness.Replica
			replylog.NoteStored(ctx, v.text)
			kv.HeldFor(&replica, batch[i], v.text)
			replica.Elsewhere = slices.Contains(r.NotAReplica, batch[i])
			held = append(held, replica)
		}
	}
	if d.supports("siblings") {
		versioned.Normalize(held)
	}
	return held, nil
}

// Query implements [driver.Querier].
func (d Driver) Query(ctx context.Context, c driver.Cluster, node int, text string) (string, error) {
	return d.askText(ctx, c, node, request{Op: "query", Text: text})
}

// Version implements [driver.Versioned].
func (d Driver) Version(ctx context.Context, c driver.Cluster, node int) (string, error) {
	if !c[node].Serves {
		return "", errors.ErrUnsupported
	}
	return d.askText(ctx, c, node, request{Op: "version"})
}

func (d Driver) askText(ctx context.Context, c driver.Cluster, node int, q request) (string, error) {
	r, err := d.ask(ctx, c, node, q)
	if err != nil || r.Value.text == `""` {
		return "", err
	}
	return r.Value.text, nil
}
