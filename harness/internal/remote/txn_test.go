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
