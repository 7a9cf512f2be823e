package nightly

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSettingsTakeTurnsInRealHunts(t *testing.T) {
	settings := []string{"a", "b", "c", "d"}
	today, skipped := takeTurns(settings, 2, "2026-03-01")
	tomorrow, _ := takeTurns(settings, 2, "2026-03-02")
	require.Equal(t, skipped, tomorrow)
	require.ElementsMatch(t, settings, append(today, tomorrow...))

	all, skipped := takeTurns(settings, 9, "2026-03-01")
	require.Equal(t, settings, all)
	require.Empty(t, skipped)
}
