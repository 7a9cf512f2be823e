package nightly

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

func TestEachSettingHasARow(t *testing.T) {
	s := Summary{Ledger: new(ledger.Ledger)}
	add := func(setting string, verdict checkers.Verdict) {
		s.Ledger.Add(ledger.Run{
			Series:   ledger.Series{Scope: ledger.Scope{World: "sim", Setting: setting}},
			Answers:  []ledger.Answer{{Claim: checkers.Converges, Verdict: verdict}},
			Verified: []string{"kill"},
		})
	}

	add("abd", checkers.Held)
	add("abd", checkers.Held)
	require.Empty(t, s.settingsTable().Rows)

	add("one-one", checkers.Unknown)
	require.Equal(t, [][]string{
		{"setting", "runs in sim", "broken", "unknown", "failed"},
		{"abd", "2", "0", "0", "0"},
		{"one-one", "1", "0", "1", "0"},
	}, s.settingsTable().Rows)
}
