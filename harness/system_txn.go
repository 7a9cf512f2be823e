package harness

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
)

// Mop is one micro-operation of a transaction, as a client receives it. A key is either a register
// or a list.
//
//	history.Read     set Value to the register's value, or history.Nil if it is absent
//	history.Write    store Value in the register
//	history.ReadAll  set List to the list's elements, which must not be modified afterwards
//	history.Append   append Value to the list
//
// Report a value that no client can have written as [history.Garbage], not as an error.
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

// A Transactor is a [Client] with one-shot transactions, which it receives whole.
type Transactor interface {
	// Transact performs the micro-operations in order, as one transaction, and fills in the reads. A
	// nil error means that the transaction committed, and a [Definite] error that it never will.
	// After any other error it may commit.
	Transact(ctx context.Context, txn []Mop) error
}

// A Beginner is a [Client] with interactive transactions, in which a write can depend on an earlier
// read. It has one open transaction at a time.
type Beginner interface {
	// Begin starts a transaction. The context remains valid until the transaction ends.
	Begin(ctx context.Context) (Tx, error)
}

// Tx is an open transaction. It is ended by one call of Commit or of Rollback.
type Tx interface {
	// Do performs a micro-operation. After an error the transaction is rolled back.
	Do(ctx context.Context, m *Mop) error
	// Commit returns errors as [Transactor.Transact] does. Mark a conflict as [Definite].
	Commit(ctx context.Context) error
	// Rollback returns nil if the transaction will never commit and the client can start a new one.
	Rollback(ctx context.Context) error
}

// ErrNoTransactions is wrapped by the error of a client that does not support the requested kind of
// transaction. It ends the run.
var ErrNoTransactions = errors.New("the workload needs transactions")

// Transact performs a transaction on a client that is a [Transactor], or else a [Beginner]. For any
// other client it returns [ErrNoTransactions].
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
	return Definite(fmt.Errorf("%w, but the client (%T) implements neither harness.Transactor nor harness.Beginner",
		ErrNoTransactions, client))
}

// Begin starts a transaction on a client that is a [Beginner]. For any other client it returns
// [ErrNoTransactions].
func Begin(ctx context.Context, client any) (Tx, error) {
	if c, ok := client.(Beginner); ok {
		return c.Begin(ctx)
	}
	return nil, Definite(fmt.Errorf("%w with Begin and Commit, "+
		"but the client (%T) does not implement harness.Beginner", ErrNoTransactions, client))
}

// Within calls f in a transaction (see [Begin]), and commits unless f fails. An error from f is
// [Definite] if and only if the rollback succeeds: otherwise the connection may still be in the
// transaction, and the next commit could include its writes.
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
