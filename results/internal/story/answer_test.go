package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestSummaryAgreesWithInformationalResults(t *testing.T) {
	test := &rundir.Test{World: "local"}
	v := &rundir.Verdicts{Results: []checkers.Result{{Claim: checkers.Recovers, Verdict: checkers.Held}}}
	require.Equal(t, "; linearizable was not checked", besides(test, v))
	v.Results = append(v.Results, checkers.Result{Claim: checkers.Linearizable, Verdict: checkers.Broken, Informational: true})
	require.Equal(t, "; linearizable (broken) does not count", besides(test, v))
}

func TestAnUnknownRunNamesItsStoreAndItsRemedy(t *testing.T) {
	tested := checkers.Result{Claim: checkers.Tested, Code: checkers.Untested, Causes: []checkers.Cause{verdict.IdleClients}}
	run := &rundir.Run{
		Test:     rundir.Test{Subject: "kv", World: "program", Plan: rundir.Plan{Setting: "default", Seed: 1}},
		Verdicts: &rundir.Verdicts{Verdict: checkers.Unknown, Results: []checkers.Result{tested}},
	}

	text := In(run, 1000)
	require.Contains(t, text, "UNKNOWN  kv under no fault (simulator, seed 1)")
	require.Contains(t, text, "\nRemedy: "+verdict.IdleClients.Remedy())

	run.Verdicts.Verdict = checkers.Broken
	require.Empty(t, Remedies(run))
}
