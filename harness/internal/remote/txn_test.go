package remote

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// interactive has transactions that end with the context of Begin, like those of database/sql.
type interactive struct {
	plain
	ctx context.Context
}

func (c *interactive) Begin(ctx context.Context) (harness.Tx, error) {
	c.ctx = ctx
	return c, nil
}

func (c *interactive) Do(_ context.Context, m *harness.Mop) error {
	if m.Key == "locked" {
		return errors.New("deadlock")
	}
	m.List = history.List{2, 1}
	return nil
}

func (c *interactive) Commit(context.Context) error   { return c.ctx.Err() }
func (c *interactive) Rollback(context.Context) error { return c.ctx.Err() }

func TestTransactions(t *testing.T) {
	theirs := []harness.Client{&interactive{}, &plain{}}
	connected(t, store{open: func(node int) (harness.Client, error) { return theirs[node], nil }}, func(t *testing.T, s *System) {
		with, err := s.Open(t.Context(), nil, 0)
		require.NoError(t, err)
		without, err := s.Open(t.Context(), nil, 1)
		require.NoError(t, err)
		stepwise := func(ctx context.Context, c any, txn []harness.Mop) error {
			return harness.Within(ctx, c, func(tx harness.Tx) error { return tx.Do(ctx, &txn[0]) })
		}
		for _, run := range []func(context.Context, any, []harness.Mop) error{harness.Transact, stepwise} {
			txn := []harness.Mop{{F: history.ReadAll, Key: "k", Value: history.Nil}}
			require.NoError(t, run(t.Context(), with, txn))
			require.Equal(t, harness.Mop{F: history.ReadAll, Key: "k", Value: history.Nil, List: history.List{2, 1}}, txn[0])
			require.True(t, harness.IsDefinite(run(t.Context(), with, []harness.Mop{{Key: "locked"}})))
			require.ErrorIs(t, run(t.Context(), without, txn), harness.ErrNoTransactions)
		}
	})
}

// served is a client that says which node serves its transactions.
type served struct{ interactive }

func (c *served) Transact(ctx context.Context, txn []harness.Mop) error {
	txn[0].ServedBy(2)
	return c.Do(ctx, &txn[0])
}

func TestTransactionsKeepTheirServer(t *testing.T) {
	connected(t, store{open: func(int) (harness.Client, error) { return &served{}, nil }}, func(t *testing.T, s *System) {
		c, err := s.Open(t.Context(), nil, 0)
		require.NoError(t, err)
		for _, key := range []string{"k", "locked"} {
			txn := []harness.Mop{{F: history.ReadAll, Key: key}}
			require.Equal(t, key == "locked", harness.Transact(t.Context(), c, txn) != nil)
			require.NotNil(t, txn[0].Server, key)
			require.Equal(t, 2, *txn[0].Server)
		}
	})
}

// uncommitted is a client whose commits fail.
type uncommitted struct {
	interactive
	err error
}

func (c *uncommitted) Begin(context.Context) (harness.Tx, error) { return c, nil }
func (c *uncommitted) Commit(context.Context) error              { return c.err }
func (c *uncommitted) Rollback(context.Context) error            { return nil }

func TestCommitsKeepTheirOutcome(t *testing.T) {
	for _, want := range []error{errors.New("no answer"), harness.Definite(errors.New("conflict"))} {
		connected(t, store{open: func(int) (harness.Client, error) { return &uncommitted{err: want}, nil }}, func(t *testing.T, s *System) {
			c, err := s.Open(t.Context(), nil, 0)
			require.NoError(t, err)
			for _, err := range []error{
				harness.Transact(t.Context(), c, make([]harness.Mop, 1)),
				harness.Within(t.Context(), c, func(harness.Tx) error { return nil }),
			} {
				require.ErrorContains(t, err, want.Error())
				require.Equal(t, harness.IsDefinite(want), harness.IsDefinite(err), want)
			}
			tx, err := harness.Begin(t.Context(), c)
			require.NoError(t, err)
			require.NoError(t, tx.Rollback(t.Context()))

			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			err = harness.Within(ctx, c, func(harness.Tx) error { cancel(); return nil })
			require.Error(t, err)
			require.False(t, harness.IsDefinite(err), "the transaction is still open")
		})
	}
}
