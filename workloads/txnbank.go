package workloads

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// TxnBank is [Bank] over transactions: each account is a register of its own, bank/number, and
// a transfer or a read of all balances is one transaction. What a transfer writes depends on
// what it has read, so the store's clients have to be a [harness.Beginner].
func TxnBank(o BankOptions) Layered {
	l := Layered{Workload: Bank(o).Workload, layer: func() layer { return txnAccounts{accounts{o.Balances()}} }}
	l.Name = "txn-bank"
	return l
}

// txnAccounts is the layer of a TxnBank.
type txnAccounts struct{ accounts }

func (l txnAccounts) front(c harness.Client) harness.Lister { return txnTeller{l, c} }

// txnTeller is the client of a TxnBank.
type txnTeller struct {
	txnAccounts
	store harness.Client
}

// Invoke implements [harness.Client].
func (t txnTeller) Invoke(ctx context.Context, key string, op *history.Op) error {
	if op.F != history.Transfer {
		return cannot("txn-bank", op.F)
	}
	return harness.Within(ctx, t.store, func(tx harness.Tx) error { return t.transfer(ctx, servedTx{tx, op}, key, op) })
}

// InvokeAll implements [harness.Lister].
func (t txnTeller) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	all := make(history.List, len(t.initial))
	var store any = t.store
	if c, ok := store.(ReadOnlyBeginner); ok {
		store = readOnly{c}
	}
	return all, harness.Within(ctx, store, func(tx harness.Tx) (err error) {
		for i := 0; i < len(all) && err == nil; i++ {
			all[i], err = t.balance(ctx, servedTx{tx, op}, key, i)
		}
		return err
	})
}

// A ReadOnlyBeginner is a [harness.Beginner] that treats read-only transactions differently, for
// example by sending them to a replica. [TxnBank] reads all balances in such a transaction.
type ReadOnlyBeginner interface {
	BeginReadOnly(ctx context.Context) (harness.Tx, error)
}

type readOnly struct{ ReadOnlyBeginner }

// Begin implements [harness.Beginner].
func (r readOnly) Begin(ctx context.Context) (harness.Tx, error) { return r.BeginReadOnly(ctx) }

// Close implements [harness.Client].
func (txnTeller) Close() error { return nil }

// servedTx records in an operation which node served its transaction.
type servedTx struct {
	harness.Tx
	op *history.Op
}

// Do implements [harness.Tx].
func (t servedTx) Do(ctx context.Context, m *harness.Mop) error {
	err := t.Tx.Do(ctx, m)
	if m.Server != nil {
		t.op.ServedBy(*m.Server)
	}
	return err
}

func (l txnAccounts) transfer(ctx context.Context, tx harness.Tx, key string, op *history.Op) error {
	from, to := op.Accounts()
	source, err := l.balance(ctx, tx, key, from)
	if err != nil {
		return err
	}
	if err := covers(op, from, source); err != nil {
		return err
	}
	target, err := l.balance(ctx, tx, key, to)
	if err != nil {
		return err
	}
	if err := tx.Do(ctx, &harness.Mop{F: history.Write, Key: partKey(key, from), Value: source - op.Arg2}); err != nil {
		return err
	}
	return tx.Do(ctx, &harness.Mop{F: history.Write, Key: partKey(key, to), Value: target + op.Arg2})
}

func (l txnAccounts) balance(ctx context.Context, tx harness.Tx, key string, account int) (history.Value, error) {
	m := harness.Mop{F: history.Read, Key: partKey(key, account), Value: history.Nil}
	if err := tx.Do(ctx, &m); err != nil || m.Value == history.Nil {
		return l.initial[account], err
	}
	return m.Value, nil
}
