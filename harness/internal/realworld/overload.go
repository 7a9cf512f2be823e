//go:build !wasip1

package realworld

import (
	"os"
	"runtime"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/overload"
)

var _ harness.OverloadWatcher = (*World)(nil)

// WatchOverload implements [harness.OverloadWatcher].
func (w *World) WatchOverload() (stop func() []harness.Overload) {
	return overload.Watch(w.Now, overload.ReadCPU, w.probeLog())
}

// probeLog returns a file on the disk that most likely holds the nodes' data, or nil.
func (w *World) probeLog() overload.Log {
	switch {
	case runtime.GOOS != "linux": // The nodes are in a virtual machine.
		return nil
	case w.daemon != nil: // Only root can write beside the engine's volumes in /var/lib, and /tmp may be in memory.
		return overload.OpenLog("/var/tmp")
	default:
		return overload.OpenLog(os.TempDir())
	}
}
