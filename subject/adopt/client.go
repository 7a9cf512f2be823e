package adopt

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/watchop"
	"github.com/assay-chaos/assay/workloads"
)

// client confines a driver's client to the keys of one run, and replaces it when its node's address changes.
type client struct {
	prefix string
	addr   func() string
	open   func(context.Context) (harness.Client, error)

	inner    harness.Client
	openedAt string // the address of inner
}

var _ interface {
	harness.Lister
	harness.OpenClient
	harness.Transactor
	harness.Beginner
	workloads.KV
	workloads.ReadOnlyBeginner
} = (*client)(nil)

// connect makes inner a client of the node's current address.
func (c *client) connect(ctx context.Context) error {
	addr := c.addr()
	if addr == c.openedAt {
		return nil
	}
	opened, err := c.open(ctx)
	if err != nil {
		return harness.Definite(err)
	}
	if c.inner != nil {
		_ = c.inner.Close() // its server has exited
	}
	c.inner, c.openedAt = opened, addr
	return nil
}

// connected returns the current inner client as a T.
func connected[T any](ctx context.Context, c *client) (inner T, err error) {
	if err := c.connect(ctx); err != nil {
		return inner, err
	}
	inner, ok := c.inner.(T)
	if !ok {
		// This ends the run. A failed operation would be attributed to the store.
		panic(fmt.Sprintf("the workload needs a %v, which the client (a %T) is not", reflect.TypeFor[T](), c.inner))
	}
	return inner, nil
}

func (c *client) Close() error { return c.inner.Close() }

func (c *client) Invoke(ctx context.Context, key string, op *history.Op) error {
	if err := c.connect(ctx); err != nil {
		return err
	}
	return c.inner.Invoke(ctx, c.prefix+key, op)
}

func (c *client) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	lister, err := connected[harness.Lister](ctx, c)
	if err != nil {
		return nil, err
	}
	return lister.InvokeAll(ctx, c.prefix+key, op)
}

func (c *client) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	if watchop.IsInput(input) {
		return "", errors.Join(harness.ErrNotOpen, errors.New("adopted containers do not support the workload watch"))
	}
	if err := c.connect(ctx); err != nil {
		return "", err
	}
	return harness.InvokeOpen(ctx, c.inner, c.prefix+key, input)
}

func (c *client) Get(ctx context.Context, key string) (string, error) {
	store, err := connected[workloads.KV](ctx, c)
	if err != nil {
		return "", err
	}
	return store.Get(ctx, c.prefix+key)
}

func (c *client) Put(ctx context.Context, key, value string) error {
	store, err := connected[workloads.KV](ctx, c)
	if err != nil {
		return err
	}
	return store.Put(ctx, c.prefix+key, value)
}

func (c *client) CAS(ctx context.Context, key, old, value string) (bool, error) {
	store, err := connected[workloads.KV](ctx, c)
	if err != nil {
		return false, err
	}
	return store.CAS(ctx, c.prefix+key, old, value)
}

func (c *client) Transact(ctx context.Context, txn []harness.Mop) error {
	if err := c.connect(ctx); err != nil {
		return err
	}
	for i := range txn {
		restore := addPrefix(&txn[i], c.prefix)
		defer restore()
	}
	return harness.Transact(ctx, c.inner, txn)
}

func (c *client) Begin(ctx context.Context) (harness.Tx, error) {
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	return c.confine(harness.Begin(ctx, c.inner))
}

func (c *client) BeginReadOnly(ctx context.Context) (harness.Tx, error) {
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	if beginner, ok := c.inner.(workloads.ReadOnlyBeginner); ok {
		return c.confine(beginner.BeginReadOnly(ctx))
	}
	return c.Begin(ctx)
}

func (c *client) confine(tx harness.Tx, err error) (harness.Tx, error) {
	if err != nil {
		return nil, err
	}
	return prefixedTx{tx, c.prefix}, nil
}

// withClock returns the connected client as a [workloads.Clock] if the inner client is one. Otherwise the
// workloads use the world's clock.
func (c *client) withClock() harness.Client {
	if _, ok := c.inner.(workloads.Clock); ok {
		return clockClient{c}
	}
	return c
}

type clockClient struct{ *client }

func (c clockClient) Now(ctx context.Context) (time.Time, error) {
	clock, err := connected[workloads.Clock](ctx, c.client)
	if err != nil {
		return time.Time{}, err
	}
	return clock.Now(ctx)
}

type prefixedTx struct {
	harness.Tx
	prefix string
}

func (t prefixedTx) Do(ctx context.Context, m *harness.Mop) error {
	restore := addPrefix(m, t.prefix)
	defer restore()
	return t.Tx.Do(ctx, m)
}

func addPrefix(m *harness.Mop, prefix string) (restore func()) {
	key := m.Key
	m.Key = prefix + key
	return func() { m.Key = key }
}
