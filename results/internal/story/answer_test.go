package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestSummaryAgreesWithInformationalResults(t *testing.T) {
	test := &rundir.Test{World: "local"}
	v := &rundir.Verdicts{Results: []checkers.Result{{Claim: checkers.Recovers, Verdict: checkers.Held}}}
	require.Equal(t, "; linearizable was not checked", besides(test, v))
	v.Results = append(v.Results, checkers.Result{Claim: checkers.Linearizable, Verdict: checkers.Broken, Informational: true})
	require.Equal(t, "; linearizable (broken) does not count", besides(test, v))
}
