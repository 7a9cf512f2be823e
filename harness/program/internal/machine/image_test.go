package machine

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// withNewFiles returns a machine with files whose names and contents are not durable.
func withNewFiles(t *testing.T, dirs ...string) *Machine {
	m := New(Config{Clock: instant(0), Names: []string{"node0"}, Seed: 1}).Machine(0)
	for i, name := range dirs {
		dir, err := m.disk.mkdirs(name)
		require.NoError(t, err)
		f := m.disk.inode(regularFile, 0)
		m.disk.change(0, f, place{dir, fmt.Sprint("f", i), f})
		f.write(0, fmt.Appendf(nil, "%-2000d", i), 0)
	}
	return m
}

func TestImagePredictsCrashWithSeed(t *testing.T) {
	hashes := map[uint64]bool{}
	losses := []harness.PowerLoss{harness.LoseAny, harness.LoseTorn, harness.LosePadded, harness.LoseReordered}
	for _, loss := range losses {
		for seed := range uint64(4) {
			m := withNewFiles(t, "/a", "/a", "/b")
			before := m.Image(0).Hash()
			predicted := m.Image(0).After(harness.SiteTrap{Power: true, Loss: loss, Seed: seed}, 0)
			require.Equal(t, before, m.Image(0).Hash(), "the disk itself is unchanged")
			m.SeedCrash(seed)
			m.PowerOff(loss)
			require.Equal(t, predicted.Hash(), m.Image(0).Hash(), "%q with seed %d", loss, seed)
			hashes[predicted.Hash()] = true

			other := withNewFiles(t)
			other.Install(predicted)
			require.Equal(t, predicted.Hash(), other.Image(0).Hash())
		}
	}
	require.Greater(t, len(hashes), 8)
}

func TestKeepsOrder(t *testing.T) {
	m := withNewFiles(t, "/a", "/a", "/b")
	require.False(t, m.KeepsOrder(0, 0, harness.ReorderedIn("f0"), 1), "f1 is later, and in the same directory")
	require.True(t, m.KeepsOrder(0, 0, harness.ReorderedIn("f1"), 1), "f2 is later, but in another directory")
}
