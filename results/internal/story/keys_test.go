package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestUnusedKeysAreNotCounted(t *testing.T) {
	h := &history.History{
		Keys: []string{"a", "b", "c", "d", "e"},
		Txns: []history.Txn{{{F: history.Write, Key: 2}, {F: history.Write, Key: 3}}},
		Ops:  []history.Op{{F: history.Read, Key: 1}, {F: history.Write, Key: 1}, {F: history.Transact}},
	}
	require.Contains(t, elsewhere(h)[0], "on 3 keys")
}
