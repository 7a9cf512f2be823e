package story

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestKillsDoNotTestSyncs(t *testing.T) {
	for _, c := range []struct {
		faults    string
		claim     checkers.Claim
		verdict   checkers.Verdict
		qualified bool
	}{
		{"partition kill", checkers.NoLostWrites, checkers.Held, true},
		{"kill", checkers.StrictSerializable, checkers.Held, true},
		{"kill power", checkers.NoLostWrites, checkers.Held, false},
		{"partition", checkers.NoLostWrites, checkers.Held, false},
		{"kill", checkers.Converges, checkers.Held, false},
		{"kill", checkers.NoLostWrites, checkers.Broken, false},
	} {
		run := &rundir.Run{
			Test: rundir.Test{World: "local"}, History: &history.History{}, Account: &harness.Account{},
			Verdicts: &rundir.Verdicts{Verdict: c.verdict, Results: []checkers.Result{{Claim: c.claim, Verdict: c.verdict}}},
		}
		for kind := range strings.FieldsSeq(c.faults) {
			run.History.Faults = append(run.History.Faults, history.Fault{Kind: kind})
		}
		facts := strings.Join(Facts(run), "\n")
		require.Equal(t, c.qualified, strings.Contains(facts, "missing fsync"), "%+v: %s", c, facts)
	}
}
