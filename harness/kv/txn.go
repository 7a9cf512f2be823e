package kv

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Transact implements harness.Transactor with the store's transactions.
func (c client) Transact(ctx context.Context, txn []harness.Mop) error {
	return harness.Transact(ctx, c.Store, txn)
}

// Begin implements harness.Beginner with the store's transactions.
func (c client) Begin(ctx context.Context) (harness.Tx, error) { return harness.Begin(ctx, c.Store) }

// Apply performs a micro-operation on the text of its key, "" for an absent one, and returns
// the text afterwards. What no client can have written is read as [history.Garbage].
//
// Appending by read-modify-write is correct only if the isolation level prevents lost updates. Otherwise the store
// itself must append.
func Apply(m *harness.Mop, text string) string {
	var err error
	switch m.F {
	case history.Read:
		if m.Value, err = number(text); err != nil {
			m.Value = history.Garbage
		}
	case history.ReadAll:
		if m.List, err = DecodeList(text); err != nil {
			m.List = history.List{history.Garbage}
		}
	case history.Write:
		return m.Value.String()
	case history.Append:
		if list, err := DecodeList(text); err == nil { // garbage stays, for a read to find
			return EncodeList(append(list, m.Value))
		}
	}
	return text
}
