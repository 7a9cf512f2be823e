//go:build !wasip1

package realworld

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/overload"
)

var _ harness.OverloadWatcher = (*World)(nil)

// WatchOverload implements [harness.OverloadWatcher].
func (w *World) WatchOverload() (stop func() []harness.Overload) {
	return overload.Watch(w.Now, overload.ReadCPU)
}
