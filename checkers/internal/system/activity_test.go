package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestTransactionsOverlapOnKeysThatOneWrites(t *testing.T) {
	overlaps := func(txns ...history.Txn) int {
		h := &history.History{Txns: txns}
		for i := range txns {
			h.Ops = append(h.Ops, history.Op{F: history.Transact, Outcome: history.OK, Return: 9, Process: int32(i), Out: history.Value(i)})
		}
		return Overlaps(verdict.Input{History: h})
	}
	reader := history.Txn{{F: history.Read, Key: 0}, {F: history.Read, Key: 1}}
	require.Zero(t, overlaps(reader, reader, history.Txn{{F: history.Write, Key: 2}}))
	require.Equal(t, 1, overlaps(reader, history.Txn{{F: history.Write, Key: 1}, {F: history.Write, Key: 1}}))
}
