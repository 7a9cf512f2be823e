// Package outagetest checks that a world's disk implements each [harness.PowerLoss] correctly.
package outagetest

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// A file is made and synced. Then it gets so many appends of so many bytes, and another name.
const (
	Writes = 4
	Size   = 4096
)

// Left is what a loss of power then leaves.
type Left struct {
	Bytes   int // of the appends
	Renamed bool
	Felt    harness.Felt // of this loss alone
}

// Run checks each loss that can be chosen. The function lose does what is said above.
func Run(t *testing.T, lose func(t *testing.T, loss harness.PowerLoss) Left) {
	const all = Writes * Size
	for _, want := range []struct {
		loss        harness.PowerLoss
		least, most int
		renamed     bool
	}{
		{harness.LoseUnsynced, 0, 0, false},
		{harness.LoseSuffix, 0, all - Size, true},
		{harness.LoseTorn, all - Size + 1, all - 1, true},
		{harness.LoseNames, all, all, false},
	} {
		t.Run(string(want.loss), func(t *testing.T) {
			left := lose(t, want.loss)
			require.GreaterOrEqual(t, left.Bytes, want.least)
			require.LessOrEqual(t, left.Bytes, want.most)
			require.Equal(t, want.loss == harness.LoseTorn, left.Bytes%Size != 0, "torn")
			require.Equal(t, want.renamed, left.Renamed)

			require.EqualValues(t, Writes, left.Felt.Unsynced)
			require.EqualValues(t, Writes-left.Bytes/Size, left.Felt.Lost)
			require.EqualValues(t, all-left.Bytes, left.Felt.LostBytes)
			require.EqualValues(t, 1, left.Felt.UnsyncedNames)
			require.Equal(t, left.Renamed, left.Felt.LostNames == 0)
		})
	}
}

// A Change is a write of ones to a file, or a truncation to Offset if Length is 0.
type Change struct{ Offset, Length int64 }

// HoleEnd is the size of the file in [RunLaterSync]. Only its first [Size] bytes were written.
const HoleEnd = 8 << 20

// RunLaterSync checks which syncs save an earlier change of another file's name. The function starts with
// a durable file of [HoleEnd] bytes, creates a second file, and then changes and syncs the first.
// It reports whether the second file survives the loss.
func RunLaterSync(t *testing.T, survives func(t *testing.T, c Change, loss harness.PowerLoss) bool) {
	for name, c := range map[string]struct {
		Change
		saves bool
	}{
		"append":     {Change{HoleEnd, 1}, true},
		"truncation": {Change{Size, 0}, true},
		"extension":  {Change{HoleEnd + 1, 0}, true},
		"into hole":  {Change{HoleEnd / 2, 1}, true},
		"overwrite":  {Change{0, Size}, false},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.saves, survives(t, c.Change, harness.LoseNames))
			require.False(t, survives(t, c.Change, harness.LoseReordered))
		})
	}
}

// RunPadded checks that [harness.LosePadded] keeps truncations and appends in order. The function makes one
// durable change and some unsynced ones, and returns what the loss leaves of the file.
func RunPadded(t *testing.T, lose func(seed uint64, durable Change, unsynced ...Change) []byte) {
	found := map[string]bool{}
	for seed := range uint64(30) {
		found[string(lose(seed, Change{0, 2}, Change{2, 1}, Change{1, 0}, Change{1, 4}))] = true
	}
	require.ElementsMatch(t, []string{
		"\x01\x01\x00",         // all three changes are lost
		"\x01\x01\x01",         // the truncation and the second append
		"\x01\x00\x00\x00\x00", // only the second append
	}, slices.Collect(maps.Keys(found)))
}
