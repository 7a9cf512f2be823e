package testsize

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPick(t *testing.T) {
	for size, want := range map[string]int{"": 1, "quick": 1, "full": 2} {
		t.Setenv(Variable, size)
		require.Equal(t, want, Pick(1, 2), size)
	}
	t.Setenv(Variable, "ful")
	require.PanicsWithValue(t, `ASSAY_TEST_SIZE is "ful": use quick or full`, func() { Full() })
}
