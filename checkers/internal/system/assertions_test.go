package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
)

func TestAssertions(t *testing.T) {
	passed := harness.Assertion{Message: "p", Kind: harness.AssertAlways, Passed: &harness.Evaluation{}}
	declared := harness.Assertion{Message: "d", Kind: harness.AssertAlways}
	sometimes := harness.Assertion{Message: "s", Kind: harness.AssertSometimes, Passed: &harness.Evaluation{}, Failed: &harness.Evaluation{}}
	failed := harness.Assertion{Message: "f", Kind: harness.AssertAlwaysOrUnreachable, Failed: &harness.Evaluation{At: 2}}
	reached := harness.Assertion{Message: "u", Kind: harness.AssertUnreachable, Failed: &harness.Evaluation{Node: 2, At: 1}, FailedOn: []int{0, 2}}
	excused := reached
	excused.DiskError = true
	scan := func(unread string, all ...harness.Assertion) *harness.AssertionScan {
		return &harness.AssertionScan{All: all, Unread: unread}
	}
	for _, c := range []struct {
		scan      *harness.AssertionScan
		byDefault bool
		want      verdict.Verdict
		reason    string
	}{
		{nil, false, verdict.Unknown, "no node reported"},
		{scan("", declared, sometimes), false, verdict.Unknown, "no always assertion was evaluated"},
		{scan("", declared, passed, sometimes), true, verdict.Held, "1 assertion evaluated"},
		{scan("", excused), false, verdict.Unknown, "no always assertion was evaluated"},
		{scan("", excused, passed), true, verdict.Held, "1 assertion evaluated"},
		{scan("", excused, failed), true, verdict.Broken, "^node 0 failed .*`f`[^;]*$"},
		{scan("lost", passed), true, verdict.Unknown, "completely: lost"},
		{scan("lost", failed, passed, reached), true, verdict.Broken, "^node 2 reached the unreachable assertion `u` .* first of 2 nodes; later failures: `f`$"},
	} {
		a := &harness.Account{Assertions: c.scan}
		r := CheckAssertions(verdict.Input{Account: a}, verdict.Budget{})
		require.Equal(t, c.byDefault, HasAssertions(a), c.reason)
		require.Equal(t, c.want, r.Verdict, c.reason)
		require.Regexp(t, c.reason, r.Reason)
	}
}
