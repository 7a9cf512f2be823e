package faultfs

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The undo log is written by a process that may be killed at any moment.
func FuzzParseLog(f *testing.F) {
	const smallestRecord = 40
	f.Add(make([]byte, smallestRecord))
	f.Add(make([]byte, smallestRecord+1))
	f.Fuzz(func(t *testing.T, log []byte) {
		require.LessOrEqual(t, len(parseLog(log))*smallestRecord, len(log))
	})
}
