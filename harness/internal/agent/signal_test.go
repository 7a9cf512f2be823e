package agent

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseStatus(t *testing.T) {
	name, mask, err := parseStatus("Name:\ttini\nSigBlk:\t0000000000000002\nSigIgn:\t0000000000000001\nSigCgt:\t0000000000004000\n")
	require.NoError(t, err)
	require.Equal(t, "tini", name)
	require.EqualValues(t, 0x4002, mask)
}

func FuzzParseStatus(f *testing.F) {
	f.Add("Name:\ta\nSigCgt:\t4000\n")
	f.Fuzz(func(t *testing.T, status string) {
		name, _, _ := parseStatus(status)
		require.Contains(t, status, name)
	})
}
