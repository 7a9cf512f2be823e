package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

func TestOtherRunsDoNotOutweighAnUnexplainedAnomaly(t *testing.T) {
	for unexplained, want := range map[bool]int{false: tally.Held, true: tally.Unknown} {
		var l Ledger
		l.Credit(Obligation{Claim: checkers.Recovers}, Evidence{Need: Default, Held: 100})

		aimed := Classify(Ending{Results: []checkers.Result{
			{Claim: checkers.Tested, Verdict: checkers.Held},
			{Claim: checkers.Recovers, Verdict: checkers.Unknown, Unexplained: unexplained},
		}})
		aimed.Series.Extra = true
		l.Add(aimed)

		require.Equal(t, want, l.Status())
	}
}
