package nightly

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

func TestChanceInAShortHuntLeavesTheVerdictAlone(t *testing.T) {
	scope := ledger.Scope{World: "sim", Setting: "abd"}
	aimed := ledger.Count{Tally: tally.Tally{Runs: 100}}

	for name, c := range map[string]struct {
		ordinary ledger.Count
		want     bool
	}{
		"all decided":     {ledger.Count{Tally: tally.Tally{Runs: 2}}, false},
		"one of two":      {ledger.Count{Tally: tally.Tally{Runs: 2, Undecided: 1}}, true},
		"most of twenty":  {ledger.Count{Tally: tally.Tally{Runs: 20, Undecided: 18}}, false},
		"with an anomaly": {ledger.Count{Tally: tally.Tally{Runs: 2, Undecided: 1}, FirstUnexplained: ledger.Example{Reason: "a panic"}}, false},
	} {
		l := &ledger.Ledger{Counts: ledger.Table[ledger.Series, ledger.Count]{
			{Scope: scope, Name: "hunt"}:               c.ordinary,
			{Scope: scope, Name: "aimed", Extra: true}: aimed,
		}}
		require.Equal(t, c.want, tooShort(l, aimed.Runs+c.ordinary.Runs), name)
	}
}
