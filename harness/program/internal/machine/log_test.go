package machine

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/nodelog"
)

func TestEndingHasTheLastWords(t *testing.T) {
	var l nodelog.Log
	l.Line(1, "panic: of an earlier process")
	began := l.Len()
	l.Line(2, "no such flag")
	require.Equal(t, "no such flag\n", string(ending(&l, began)))
	l.Line(3, strings.Repeat("serving\n", 1000)+"fatal error: out of memory"+strings.Repeat("\na stack", 1000))
	_, last := harness.LastWords(string(ending(&l, began)))
	require.Equal(t, "fatal error: out of memory", last)
	require.LessOrEqual(t, len(ending(&l, began)), nodelog.CrashLimit)
}
