package testsize

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPick(t *testing.T) {
	for size, want := range map[string]int{"": 1, "quick": 1, "long": 1, "full": 2} {
		t.Setenv(Variable, size)
		require.Equal(t, want, Pick(1, 2), size)
	}
	t.Setenv(Variable, "ful")
	require.PanicsWithValue(t, `ASSAY_TEST_SIZE is "ful": use quick, long or full`, func() { Full() })
}

func TestLong(t *testing.T) {
	for size, want := range map[string]bool{"": false, "quick": false, "long": true, "full": true} {
		t.Setenv(Variable, size)
		ran := false
		t.Run(size, func(t *testing.T) {
			Long(t)
			ran = true
		})
		require.Equal(t, want, ran, size)
	}
}
