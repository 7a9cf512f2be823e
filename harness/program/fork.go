package program

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random"
)

var _ harness.Forker = (*World)(nil)

// Fork implements [harness.Forker].
func (w *World) Fork(at int64, seed uint64) {
	w.loop.At(at, func() {
		w.life.Reseed(seed)
		w.cluster.Reseed(seed)
		w.trapRand = random.Stream(seed, forTraps, 0, 0)
	})
}
