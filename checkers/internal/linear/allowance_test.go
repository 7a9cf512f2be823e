package linear

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
)

func TestStepLimitAlsoBoundsComparisons(t *testing.T) {
	// The last read has no order, so the search has to compare every way to get there.
	h := checktest.Parse(t, "w1@1-9 w2@1-9 w3@1-9 r1@2-8 r2@2-8 r3@2-8 r1@10-11 r2@12-13")
	m := models.RegisterModel(verdict.ModelRegister, false)
	steps, err := models.Prepare(h, checktest.Whole(h), m, verdict.Options{})
	require.NoError(t, err)

	for want, a := range map[verdict.Verdict]*allowance{
		verdict.Broken:  {compared: mostComparisons},
		verdict.Unknown: {compared: mostComparisons, most: math.MaxInt},
	} {
		out := a.order(m, steps, m.Initial(verdict.Options{}), firstEffort)
		require.Equal(t, want, out.Verdict, out.Why)
	}
}
