package kv

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/valueform"
)

func TestChangedValuesAreGarbled(t *testing.T) {
	large := harness.WithOpOptions(t.Context(), harness.OpOptions{Size: 1000})
	for _, key := range []string{"r0-as-padded", "r0-as-empty", "r0-as-control", "r0-as-binary"} {
		stored := encode(large, key, 12)
		require.Len(t, stored, 1000)

		got, err := number(valueform.Plain(key, stored))
		require.NoError(t, err)
		require.Equal(t, history.Value(12), got)

		_, err = number(valueform.Plain(key, stored[:900]))
		require.ErrorIs(t, err, harness.ErrGarbled, key)
	}
}

func TestOnlyItsOwnKeysHaveTheEmptyValue(t *testing.T) {
	require.Empty(t, encode(t.Context(), "r0-as-empty", 0))
	require.Equal(t, "0", valueform.Plain("r0-as-empty", EmptyValue))

	require.Equal(t, "0", encode(t.Context(), "r0", 0))
	_, err := number(valueform.Plain("r0", EmptyValue))
	require.ErrorIs(t, err, harness.ErrGarbled)
}

func TestPlainKeysArePaddedAtTheEnd(t *testing.T) {
	large := harness.WithOpOptions(t.Context(), harness.OpOptions{Size: 5})
	require.Equal(t, "12   ", encode(large, "r0", 12))
}

func TestReplicasHoldTheNumbersOfEveryForm(t *testing.T) {
	for _, key := range []string{"r0", "r0-as-padded", "r0-as-empty", "r0-as-control", "r0-as-binary"} {
		for _, written := range []history.Value{0, 12} {
			stored := cmp.Or(encode(t.Context(), key, written), EmptyValue)

			var r harness.Replica
			HeldFor(&r, key, stored)
			require.Equal(t, harness.Replica{Present: true, Value: written}, r, key)
		}
	}
}
