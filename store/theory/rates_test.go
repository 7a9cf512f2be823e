package theory_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/store/theory"
)

// Each line of the table is about something that can be measured, once, and rests on enough runs.
func TestTableOfRates(t *testing.T) {
	text, err := os.ReadFile("rates.txt")
	require.NoError(t, err)
	seen, sentinels := map[string]bool{}, 0
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		key := line[:strings.LastIndex(line, " | ")]
		require.False(t, seen[key], "twice: %s", key)
		seen[key] = true
		r := theory.Measured(key)
		require.False(t, r.Vague(), "nobody would notice if this stopped breaking; measure more, as the table's head says: %s", line)
		require.LessOrEqual(t, r.Broken, r.Runs, line)
		if r.Enough() > 0 {
			sentinels++
		}
	}
	require.Greater(t, sentinels, 180, "most cells that theory expects to break can be missed")
}
