package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestWritesOfEachPhaseAreSeenByOthers(t *testing.T) {
	add := func(v history.Value) history.Mop { return history.Mop{F: history.Append, Value: v} }
	read := func(l ...history.Value) history.Mop { return history.Mop{F: history.ReadAll, List: l} }
	why := func(late ...history.Txn) []string {
		h := &history.History{Txns: append([]history.Txn{{add(1)}, {read(1)}}, late...),
			Phases: []history.Phase{{Name: "early", End: 2}, {Name: "late", Start: 2, End: history.Never}}}
		for i := range h.Txns {
			h.Ops = append(h.Ops, history.Op{F: history.Transact, Outcome: history.OK, Call: int64(i), Out: history.Value(i)})
		}
		return unseen(h, TestedOptions{MinOK: 1})
	}
	frozen := []string{`reads saw only 0 appends of phase "late", fewer than 1`}
	require.Empty(t, why(history.Txn{add(2)}, history.Txn{add(3), read(1, 2, 3)}))
	require.Equal(t, frozen, why(history.Txn{add(2)}, history.Txn{read(1)}))
	require.Equal(t, frozen, why(history.Txn{add(2), read(1, 2)}), "its own")
	require.Contains(t, why(history.Txn{add(2), {F: history.Write, Key: 1, Value: 3}}, history.Txn{read(1, 2)}),
		`reads saw only 0 writes of phase "late", fewer than 1`, "lists do not vouch for registers")
}
