package remote

import (
	"context"

	"github.com/assay-chaos/assay/harness"
)

// Transact implements [harness.Transactor]. If the remote client has no transactions, its error says so.
func (c *client) Transact(ctx context.Context, txn []harness.Mop) error {
	return c.mops(ctx, transact, txn)
}

func (c *client) mops(ctx context.Context, how verb, mops []harness.Mop) error {
	a, err := c.call(ctx, &request{Do: how, Mops: mops})
	switch {
	case err == nil:
		copy(mops, a.Mops)
	case a != nil:
		for i := range min(len(mops), len(a.Mops)) {
			mops[i].Server = a.Mops[i].Server
		}
	}
	return err
}

// Begin implements [harness.Beginner].
func (c *client) Begin(ctx context.Context) (harness.Tx, error) {
	if err := c.mops(ctx, begin, nil); err != nil {
		return nil, err
	}
	return hostTx{c}, nil
}

// hostTx is a proxy for the remote client's open transaction.
type hostTx struct{ of *client }

func (t hostTx) Do(ctx context.Context, m *harness.Mop) error {
	one := []harness.Mop{*m}
	err := t.of.mops(ctx, step, one)
	*m = one[0]
	return err
}

func (t hostTx) Commit(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err // not definite: the transaction stays open, so the client has to be replaced
	}
	return t.of.mops(ctx, commit, nil)
}

func (t hostTx) Rollback(ctx context.Context) error { return t.of.mops(ctx, rollback, nil) }

// guestTx is the transaction that the client of a session has open.
type guestTx struct {
	harness.Tx
	cancel context.CancelFunc
}

// perform executes a request on the session's client, including the steps of transactions.
func (s *session) perform(ctx context.Context, c harness.Client, j *job, a *answer) error {
	a.Mops = j.Mops
	switch j.Do {
	case transact:
		return harness.Transact(ctx, c, a.Mops)
	case begin:
		return s.begin(c, j)
	case step:
		return s.tx.Do(ctx, &a.Mops[0])
	case commit:
		defer s.tx.cancel()
		return s.tx.Commit(ctx)
	case rollback:
		defer s.tx.cancel()
		return s.tx.Rollback(ctx)
	}
	return perform(ctx, c, j, a)
}

// begin opens a transaction with a context that outlives the request.
func (s *session) begin(c harness.Client, j *job) (err error) {
	var ctx context.Context
	if j.Timeout > 0 {
		ctx, s.tx.cancel = context.WithTimeout(s.ctx, j.Timeout)
	} else {
		ctx, s.tx.cancel = context.WithCancel(s.ctx)
	}
	if s.tx.Tx, err = harness.Begin(ctx, c); err != nil {
		s.tx.cancel()
	}
	return err
}
