package nightly

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
)

func TestOnlyComparablePassesCount(t *testing.T) {
	test := results.Test{Subject: "kv", World: "local", Plan: results.Plan{Setting: "a", Nemesis: "kill"}}
	var s Summary
	c := s.stage(test.World).cell(scopeOf(test.Plan))
	for range 2 {
		c.Promises++
		s.stage(test.World).addPass(c.Scope, &test, []ledger.Answer{{Claim: checkers.Linearizable}})
	}
	count := func(test results.Test, claim checkers.Claim) int {
		runs, _ := CountPasses(&s, &test, claim)
		return runs
	}
	require.Equal(t, 2, count(test, checkers.Linearizable))
	require.Zero(t, count(test, checkers.Converges))
	var x results.Test
	for _, field := range []*string{&x.Subject, &x.World, &x.Setting, &x.Plan.Nemesis, &x.Workload, &x.Release} {
		x = test
		*field = "other"
		require.Zero(t, count(x, checkers.Linearizable))
	}
}
