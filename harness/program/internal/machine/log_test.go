package machine

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestEndingHasTheLastWords(t *testing.T) {
	var l log
	l.line(1, "panic: of an earlier process")
	began := l.len()
	l.line(2, "no such flag")
	require.Equal(t, "no such flag\n", string(l.ending(began)))
	l.line(3, strings.Repeat("serving\n", 1000)+"fatal error: out of memory"+strings.Repeat("\na stack", 1000))
	_, last := harness.LastWords(string(l.ending(began)))
	require.Equal(t, "fatal error: out of memory", last)
	require.LessOrEqual(t, len(l.ending(began)), exitLog)
}
