package faultfs

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage/outagetest"
)

// durableFile returns the empty log of a new file that has had these changes.
func durableFile(t *testing.T, changes ...outagetest.Change) *undoLog {
	file, err := os.Create(filepath.Join(t.TempDir(), "file"))
	require.NoError(t, err)
	t.Cleanup(func() { file.Close() })
	u := &undoLog{file: file}
	applyChanges(t, u, changes...)
	u.commit(sinceOrigin())
	return u
}

func applyChanges(t *testing.T, u *undoLog, changes ...outagetest.Change) {
	for _, c := range changes {
		info, err := u.file.Stat()
		require.NoError(t, err)
		if c.Length == 0 {
			require.NoError(t, u.resizing(info.Size(), c.Offset))
			err = u.file.Truncate(c.Offset)
		} else {
			_, err = u.write(bytes.Repeat([]byte{1}, int(c.Length)), c.Offset, info.Size())
		}
		require.NoError(t, err)
	}
}

func TestLaterSyncSavesNames(t *testing.T) {
	outagetest.RunLaterSync(t, func(t *testing.T, c outagetest.Change, loss harness.PowerLoss) bool {
		u := durableFile(t, outagetest.Change{Length: outagetest.Size}, outagetest.Change{Offset: outagetest.HoleEnd})
		var names nameLog
		names.Add(sinceOrigin(), nameChange{to: "second", ino: 2})
		applyChanges(t, u, c)
		began := sinceOrigin()
		names.syncFile(1, began, u.hasUnsyncedMetadata(began))
		lost, _ := names.Lose(newOutage(loss, rand.New(rand.NewPCG(1, 0))), nil)
		return lost == nil
	})
}

func TestPaddingFollowsTruncations(t *testing.T) {
	outagetest.RunPadded(t, func(seed uint64, durable outagetest.Change, unsynced ...outagetest.Change) []byte {
		u := durableFile(t, durable)
		applyChanges(t, u, unsynced...)
		require.NoError(t, u.losePower(newOutage(harness.LosePadded, rand.New(rand.NewPCG(seed, 0))), &harness.Felt{}))
		left, err := os.ReadFile(u.file.Name())
		require.NoError(t, err)
		return left
	})
}
