package weak

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// In 64-bit arithmetic, both reads have the total 10.
func TestTotalThatWrapsAroundDoesNotHold(t *testing.T) {
	h := &history.History{Keys: []string{"bank"}, Lists: []history.List{{5, 5}, {math.MaxInt64, math.MaxInt64, 12}}}
	for i := range int64(2) {
		read := history.Op{F: history.ReadAll, Outcome: history.OK, Out: history.Value(i), Call: 2 * i, Return: 2*i + 1}
		h.Ops = append(h.Ops, read)
	}
	r := BankWith(BankOptions{}, verdict.Options{})(verdict.Input{History: h}, verdict.Budget{})
	require.Equal(t, verdict.Unknown, r.Verdict)
	require.Contains(t, r.Reason, "64 bits")
}
