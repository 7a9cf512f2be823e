package faultfs

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
)

func resized(b []byte, size int) []byte {
	out := make([]byte, size)
	copy(out, b)
	return out
}

// After a loss of power a file is as it was at some moment since its last sync.
func TestPowerLeavesAPrefix(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "file"))
	require.NoError(t, err)
	defer file.Close()
	var now []byte
	changed := 0
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 0))
		u := &undoLog{file: file}
		moments := [][]byte{now}
		for range 12 {
			switch off := rng.IntN(3 * pageSize); rng.IntN(8) {
			case 0:
				u.commit(sinceOrigin())
				moments = [][]byte{now}
			case 1:
				require.NoError(t, u.resizing(int64(len(now)), int64(off)))
				require.NoError(t, file.Truncate(int64(off)))
				now = resized(now, off)
				moments = append(moments, now)
			default:
				data := bytes.Repeat([]byte{byte(rng.Int())}, 1+rng.IntN(pageSize))
				_, err := u.write(data, int64(off), int64(len(now)))
				require.NoError(t, err)
				for len(data) > 0 {
					n := min(len(data), sectorSize-off%sectorSize)
					now = resized(now, max(len(now), off+n))
					off += copy(now[off:], data[:n])
					moments, data = append(moments, now), data[n:]
				}
			}
		}
		resizes := u.pending.Last(func(e journal.Entry[write]) bool { return e.Change.resize }).Seq > 0
		var felt harness.Felt
		require.NoError(t, u.losePower(newOutage(harness.LoseAny, rng), &felt))
		left, err := os.ReadFile(file.Name())
		require.NoError(t, err)
		require.True(t, slices.ContainsFunc(moments, func(m []byte) bool { return bytes.Equal(m, left) }), "seed %d", seed)
		if !bytes.Equal(left, now) {
			require.True(t, felt.Lost > 0 || resizes, "seed %d", seed)
			changed++
		}
		now = left
	}
	require.Greater(t, changed, 200)
}

func TestDroppedPageIsSavedByWritingItAgain(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "file"))
	require.NoError(t, err)
	defer file.Close()
	u := &undoLog{file: file, dropped: map[int64][]patch{}}
	_, err = u.write([]byte("abcd"), pageSize-2, 0)
	require.NoError(t, err)
	u.drop()
	_, err = u.write([]byte("e"), pageSize+2, pageSize+2)
	require.NoError(t, err)
	u.commit(sinceOrigin())
	var felt harness.Felt
	require.NoError(t, u.losePower(newOutage(harness.LoseAny, rand.New(rand.NewPCG(1, 0))), &felt))
	require.EqualValues(t, 1, felt.Lost)
	left, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	require.Equal(t, "\x00\x00cde", string(left[pageSize-2:]))
}
