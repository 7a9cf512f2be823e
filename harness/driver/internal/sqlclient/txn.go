package sqlclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
)

// txn is an open transaction. It implements [harness.Tx].
type txn struct {
	*session
	// failed is the first error of a statement. A transaction must not commit after it: MySQL may
	// have rolled back only that statement, or may commit later ones by themselves.
	failed  error
	changes bool
}

// begin starts a transaction. Its errors are definite.
func (s *session) begin(ctx context.Context) (*txn, error) {
	if err := s.open(ctx); err != nil {
		return nil, err
	}
	begin := s.sql.begin
	if begin.sql == "" {
		begin = statement{name: "begin", sql: s.dialect.Begin(inSQL(s.level))}
	}
	if _, err := s.send(ctx, begin); err != nil {
		s.close()
		return nil, harness.Definite(err)
	}
	return &txn{session: s}, nil
}

// Do implements [harness.Tx].
func (t *txn) Do(ctx context.Context, m *harness.Mop) error {
	m.ServedBy(t.node)
	if t.failed != nil {
		return t.failed
	}
	t.changes = t.changes || !m.F.ReadOnly()
	switch m.F {
	case history.Read, history.ReadAll:
		var text string
		if text, t.failed = t.get(ctx, m.Key); t.failed == nil {
			kv.Apply(m, text)
		}
	case history.Write:
		_, t.failed = t.send(ctx, t.sql.write, m.Key, m.Value.String())
	case history.Append:
		_, t.failed = t.send(ctx, t.sql.append, m.Key, m.Value.String())
	default:
		t.failed = fmt.Errorf("a transaction cannot %v", m.F)
	}
	return t.failed
}

// Commit implements [harness.Tx].
func (t *txn) Commit(ctx context.Context) error {
	commit := t.sendCommitting
	if t.changes {
		commit = t.commitChange
	} else if t.failed == nil {
		t.failed = t.checkStillPrimary(ctx)
	}
	if t.failed != nil {
		return harness.Definite(errors.Join(t.failed, t.Rollback(ctx)))
	}
	_, err := commit(ctx, t.sql.commit)
	if err != nil { // some servers remain in the failed transaction
		return errors.Join(err, t.Rollback(ctx))
	}
	return nil
}

// Rollback implements [harness.Tx]. It cannot fail, because closing the connection also prevents a
// commit.
func (t *txn) Rollback(ctx context.Context) error {
	if _, err := t.send(ctx, t.sql.rollback); err != nil {
		t.close()
	}
	return nil
}
