package sqlclient

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/harness/kv"
)

// client is a [harness.Lister], a [harness.Transactor], a [harness.Beginner] and a workloads.KV.
type client struct {
	// writer and reader are the same session, unless their nodes or isolation levels can differ.
	writer, reader *session
}

// Open implements [driver.Driver]. A separate connection for writes is opened on first use, so that
// a replica serves reads while there is no primary.
func (d *Driver) Open(ctx context.Context, c driver.Cluster, node int) (harness.Client, error) {
	if d.invalid != nil {
		return nil, d.invalid
	}
	o := &d.options
	writer := session{Driver: d, cluster: c, own: node, toPrimary: o.Writes == primary, level: o.Isolation}
	cl := &client{&writer, &writer}
	if d.readsOnReplicas() || o.ReadIsolation != o.Isolation {
		reader := writer
		reader.toPrimary, reader.level = writer.toPrimary && o.Reads == withWrites, o.ReadIsolation
		cl.reader = &reader
	}
	if err := cl.reader.open(ctx); err != nil {
		return nil, err
	}
	return cl, nil
}

// Close implements [harness.Client].
func (c *client) Close() error {
	c.writer.close()
	c.reader.close()
	return nil
}

// Invoke implements [harness.Client].
func (c *client) Invoke(ctx context.Context, key string, op *history.Op) (err error) {
	defer c.recordServer(op)
	switch t := harness.DataTypeOf(ctx); {
	case op.F == history.Add && t == harness.TypeCounter:
		_, err = c.change(ctx, c.writer.sql.increment, key, op.Arg.String())
	case op.F == history.Add && (t == harness.TypeSet || t == harness.TypeList):
		_, err = c.change(ctx, c.writer.sql.append, key, op.Arg.String())
	case op.F == history.Add:
		err = request.NoOperation(op.F, t)
	default:
		err = kv.New(c).Invoke(ctx, key, op)
		if err == nil && t == harness.TypeCounter && op.F == history.Read && op.Out == history.Nil {
			op.Out = 0
		}
	}
	return err
}

// InvokeAll implements [harness.Lister].
func (c *client) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	defer c.recordServer(op)
	text, err := c.Get(ctx, key)
	if err != nil || text == "" {
		return nil, err
	}
	return kv.DecodeList(text)
}

func (c *client) recordServer(op *history.Op) {
	if s := c.sessionFor(op.F.ReadOnly()); s.node >= 0 {
		op.ServedBy(s.node)
	}
}

func (c *client) sessionFor(readOnly bool) *session {
	if readOnly {
		return c.reader
	}
	return c.writer
}

// Get implements [kv.Store].
func (c *client) Get(ctx context.Context, key string) (string, error) {
	if err := c.reader.open(ctx); err != nil {
		return "", err
	}
	text, err := c.reader.get(ctx, key)
	if err == nil {
		err = c.reader.checkStillPrimary(ctx)
	}
	return text, harness.Definite(err)
}

// Put implements [kv.Store].
func (c *client) Put(ctx context.Context, key, value string) error {
	_, err := c.change(ctx, c.writer.sql.write, key, value)
	return err
}

// Delete implements [kv.Store].
func (c *client) Delete(ctx context.Context, key string) error {
	_, err := c.change(ctx, c.writer.sql.delete, key)
	return err
}

// Swap implements [kv.Store].
func (c *client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	done, err = c.CAS(ctx, key, old, value)
	return done, kv.Untold, err
}

// CAS implements workloads.KV.
func (c *client) CAS(ctx context.Context, key, old, value string) (bool, error) {
	st := c.writer.sql.swap
	if old == "" {
		st = c.writer.sql.insert
	}
	r, err := c.change(ctx, st, key, value, old)
	if err != nil && old == "" && c.writer.dialect.Classify(err) == Duplicate {
		return false, harness.Definite(c.writer.checkRole(ctx)) // a replica may have a deleted key
	}
	return err == nil && r.Matched > 0, err
}

// change commits one statement.
func (c *client) change(ctx context.Context, st statement, values ...string) (r Result, err error) {
	s := c.writer
	if s.options.Autocommit {
		if err := s.open(ctx); err != nil {
			return r, err
		}
		return s.commitChange(ctx, st, values...)
	}
	t, err := s.begin(ctx)
	if err != nil {
		return r, err
	}
	t.changes = true
	r, t.failed = s.send(ctx, st, values...)
	return r, t.Commit(ctx)
}

// Transact implements [harness.Transactor].
func (c *client) Transact(ctx context.Context, mops []harness.Mop) error {
	readOnly := !slices.ContainsFunc(mops, func(m harness.Mop) bool { return !m.F.ReadOnly() })
	t, err := c.sessionFor(readOnly).begin(ctx)
	if err != nil {
		return err
	}
	for i := range mops {
		if t.Do(ctx, &mops[i]) != nil {
			break // Commit rolls back and returns the error
		}
	}
	if err = t.Commit(ctx); readOnly {
		return harness.Definite(err)
	}
	return err
}

// Begin implements [harness.Beginner].
func (c *client) Begin(ctx context.Context) (harness.Tx, error) { return asTx(c.writer.begin(ctx)) }

// BeginReadOnly implements workloads.ReadOnlyBeginner.
func (c *client) BeginReadOnly(ctx context.Context) (harness.Tx, error) {
	return asTx(c.reader.begin(ctx))
}

func asTx(t *txn, err error) (harness.Tx, error) {
	if err != nil {
		return nil, err
	}
	return t, nil
}
