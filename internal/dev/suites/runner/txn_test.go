package runner

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// oneShot is a client whose transactions do what a test says.
type oneShot struct {
	bag
	do func([]harness.Mop)
}

func (c *oneShot) Transact(_ context.Context, txn []harness.Mop) error {
	c.do(txn)
	return nil
}

func TestTransactions(t *testing.T) {
	asked := history.Txn{{F: history.Append, Value: 1}, {F: history.ReadAll, Value: history.Nil}}
	run := func(c harness.Client, txn history.Txn) (*history.History, error) {
		test := newTest(&memSystem{open: func(int) (harness.Client, error) { return c, nil }})
		test.Workload.Generator = gen.Once(gen.Op{F: history.Transact, Input: txn})
		r, err := harness.Run(t.Context(), test, newMemWorld(t, 3), harness.Options{})
		if err != nil {
			return nil, err
		}
		return r.History, r.History.Validate()
	}
	honest := &oneShot{do: func(txn []harness.Mop) { txn[1].List = history.List{7, txn[0].Value} }}
	h, err := run(honest, asked)
	require.NoError(t, err)
	require.Equal(t, asked, h.Txns[h.Ops[0].Arg])
	require.Equal(t, history.List{7, 1}, h.TxnOf(&h.Ops[0])[1].List)

	_, err = run(&bag{}, asked)
	require.ErrorIs(t, err, harness.ErrNoTransactions)
	_, err = run(&oneShot{do: func(txn []harness.Mop) { txn[0].Value++ }}, asked)
	require.ErrorContains(t, err, "changed more of the transaction")
	for want, txn := range map[string]history.Txn{
		"without micro-operations": nil,
		"with a cas":               {{F: history.CAS}},
		"on key 9999":              {{F: history.Write, Key: 9999}},
		"with a read of 0":         {{F: history.Read}},
	} {
		_, err = run(honest, txn)
		require.ErrorContains(t, err, want)
	}
}

// failingTx is a client and its transaction, with the error of each step.
type failingTx struct{ do, commit, rollback error }

func (f failingTx) Begin(context.Context) (harness.Tx, error) { return f, nil }
func (f failingTx) Do(context.Context, *harness.Mop) error    { return f.do }
func (f failingTx) Commit(context.Context) error              { return f.commit }
func (f failingTx) Rollback(context.Context) error            { return f.rollback }

func TestTransactionsFailOnlyIfTheyHaveEnded(t *testing.T) {
	lost := errors.New("no answer")
	refused := harness.Definite(errors.New("refused"))
	for tx, definite := range map[failingTx]bool{
		{do: lost}:                       true,
		{commit: refused}:                true,
		{commit: lost}:                   false,
		{do: refused, rollback: refused}: false,
	} {
		err := harness.Transact(t.Context(), tx, make([]harness.Mop, 1))
		require.Error(t, err)
		require.Equal(t, definite, harness.IsDefinite(err), "%+v", tx)
	}
}
