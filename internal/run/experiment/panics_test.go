package experiment

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPanicWatchKeepsTheFirstPanicAndPassesAllLinesOn(t *testing.T) {
	lines := []string{"ready", "2027/01/04 http: panic serving 10.0.0.2:1: first", "http: panic serving 10.0.0.2:2: second"}

	var passed []string
	w := panicWatch{next: func(_ int, _ int64, line []byte) { passed = append(passed, string(line)) }}
	for _, line := range lines {
		w.see(0, 0, []byte(line))
	}

	require.Equal(t, "http: panic serving 10.0.0.2:1: first", w.first)
	require.Equal(t, lines, passed)
}
