package faultfs

import (
	"encoding/binary"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestADoubtfulLogIsNotUndone(t *testing.T) {
	appended := func(to int64) []byte { // ten bytes
		record, err := binary.Append(nil, binary.LittleEndian, []int64{77, to, 10, to, 77})
		require.NoError(t, err)
		return record
	}
	two := slices.Concat(appended(0), appended(10))
	for _, c := range []struct {
		name string
		log  []byte
		size int64
		want int
	}{
		{"whole", two, 20, 2},
		{"killed before the write", two, 10, 1},
		{"a short write", two, 15, 0},
		{"emptied", two, 0, 0},
		{"emptied and written again", slices.Concat(two, appended(0)), 10, 1},
		{"torn", two[:len(two)-1], 20, 0},
		{"torn and continued", slices.Concat(two[:16], two), 20, 0},
	} {
		require.Len(t, leadingTo(c.size, parseLog(c.log)), c.want, c.name)
	}
}

func TestVoidLogsProveNoLossOfPower(t *testing.T) {
	l := NewLogged(t.TempDir(), t.TempDir())
	require.NoError(t, l.Reset())
	require.NoError(t, os.Remove(l.synced()))
	require.NoError(t, l.LosePower(nil))
	require.Equal(t, 1, l.Probe().Spared)
}
