package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// Mop is one micro-operation of a transaction, as a client gets it. A key is a register or
// a list, never both.
//
//	history.Read     set Value to that of the register, history.Nil if it is absent
//	history.Write    give the register the Value
//	history.ReadAll  set List to the elements of the list; they must not change afterwards
//	history.Append   append Value to the list
//
// What no client can have written is read as [history.Garbage], and is no error.
type Mop struct {
	F     history.F
	Key   string
	Value history.Value
	List  history.List `json:",omitempty"`
	// Server is the node that performed it, nil if that is not known. See [Mop.ServedBy].
	Server *int `json:",omitempty"`
}

// ServedBy records which node performed the transaction, as [history.Op.ServedBy] does for other
// operations. A client calls it on any micro-operation, in Transact or in Do, also if the
// transaction fails. If micro-operations name different nodes, the last of them is recorded.
func (m *Mop) ServedBy(node int) { m.Server = &node }

// A Transactor is a [Client] with one-shot transactions: it gets each as a whole.
type Transactor interface {
	// Transact performs the micro-operations in order, as one transaction, and fills in
	// the reads. Its error says what is known: nil that the transaction has committed, one
	// marked [Definite] that it never will, any other that it may.
	Transact(ctx context.Context, txn []Mop) error
}

// A Beginner is a [Client] with interactive transactions, in which a write can depend on
// what was read. It has one open at a time.
type Beginner interface {
	// Begin starts a transaction. The context lasts until that has ended.
	Begin(ctx context.Context) (Tx, error)
}

// Tx is an open transaction. It is ended by one call of Commit or of Rollback.
type Tx interface {
	// Do performs a micro-operation. After an error the transaction is rolled back.
	Do(ctx context.Context, m *Mop) error
	// Commit's error is like that of [Transactor.Transact]: mark a conflict [Definite].
	Commit(ctx context.Context) error
	// Rollback returns nil if the transaction will never commit, and the client is fit for
	// the next one.
	Rollback(ctx context.Context) error
}

// ErrNoTransactions is wrapped by the error of a client that is asked for transactions
// which it does not have. It ends the run.
var ErrNoTransactions = errors.New("the workload needs transactions")

// Transact performs a transaction on a client that is a [Transactor], or else a [Beginner].
// Of any other the error is [ErrNoTransactions].
func Transact(ctx context.Context, client any, txn []Mop) error {
	switch c := client.(type) {
	case Transactor:
		return c.Transact(ctx, txn)
	case Beginner:
		return Within(ctx, c, func(tx Tx) error {
			for i := range txn {
				if err := tx.Do(ctx, &txn[i]); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return Definite(fmt.Errorf("%w, and the client (%T) is neither a harness.Transactor nor a harness.Beginner", ErrNoTransactions, client))
}

// Begin starts a transaction on a client that is a [Beginner]. Of any other the error is
// [ErrNoTransactions].
func Begin(ctx context.Context, client any) (Tx, error) {
	if c, ok := client.(Beginner); ok {
		return c.Begin(ctx)
	}
	return nil, Definite(fmt.Errorf("%w with Begin and Commit, and the client (%T) is no harness.Beginner", ErrNoTransactions, client))
}

// Within calls f in a transaction of the client, see [Begin], and commits that unless f
// fails. An error of f is [Definite] if and only if the rollback succeeds: on a connection
// that is still in the transaction, the next commit might take its writes along.
func Within(ctx context.Context, client any, f func(Tx) error) error {
	tx, err := Begin(ctx, client)
	if err != nil {
		return err
	}
	if err = f(tx); err == nil {
		return tx.Commit(ctx)
	}
	if failed := tx.Rollback(ctx); failed != nil {
		return fmt.Errorf("%v (rollback: %v)", err, failed) // not wrapped: either may be definite
	}
	return Definite(err)
}

// checkTxn says what is wrong with the input of a transaction that a generator offers.
func (r *run) checkTxn(input any) error {
	txn, _ := input.(history.Txn)
	if len(txn) == 0 {
		return r.generatorError("offered a transaction without micro-operations: set Op.Input to a history.Txn")
	}
	for _, m := range txn {
		switch keys := len(r.test.Workload.Keys); {
		case !slices.Contains([]history.F{history.Read, history.Write, history.ReadAll, history.Append}, m.F):
			return r.generatorError("offered a transaction with a %v: it can read, write, read-all and append", m.F)
		case m.Key < 0 || int(m.Key) >= keys:
			return r.generatorError("offered a transaction on key %d, but Workload.Keys has %d keys", m.Key, keys)
		case m.F.ReadOnly() != (m.Value == history.Nil):
			return r.generatorError("offered a transaction with a %v of %v: reads have the value history.Nil, and only they", m.F, m.Value)
		}
	}
	return nil
}

// transact has a worker's client perform its transaction, and records what that read.
func (r *run) transact(ctx context.Context, s *slot, op *history.Op) error {
	keys, asked := r.test.Workload.Keys, s.txn
	mops := make([]Mop, len(asked))
	for i, m := range asked {
		mops[i] = Mop{F: m.F, Key: keys[m.Key], Value: m.Value}
	}
	err := guard("the client's transaction", func() error { return Transact(ctx, s.client, mops) })
	for _, m := range mops {
		if m.Server != nil {
			op.ServedBy(*m.Server)
		}
	}
	switch {
	case errors.Is(err, ErrGarbled): // as a failure it would be judged by nobody
		return clientBug{fmt.Errorf("%v: in a transaction, give that read the value history.Garbage and go on", err)}
	case err != nil:
		return err
	}
	done := slices.Clone(asked)
	for i, m := range mops {
		switch was := asked[i]; {
		case m.F != was.F || m.Key != keys[was.Key] || m.F != history.Read && m.Value != was.Value:
			return clientBug{fmt.Errorf("it changed more of the transaction than what was read: the %v of %q became %+v", was.F, keys[was.Key], m)}
		case m.F == history.Read:
			done[i].Value = m.Value
		case m.F == history.ReadAll && len(m.List) > 0:
			done[i].List = m.List
		}
	}
	s.txn, op.Out = done, r.rec.Txn(done)
	return nil
}
