package textfmt_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

func TestWrapKeepsAFinalCommandWhole(t *testing.T) {
	text := "A run was excused." + textfmt.See + "assay run --seed 1 --keys 20."
	require.Equal(t, "A run was\n  excused.\n  See: assay run --seed 1 --keys 20\n", textfmt.Wrap(12, "", "  ", text))
}
