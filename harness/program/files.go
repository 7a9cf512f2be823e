package program

import (
	"context"

	"github.com/assay-chaos/assay/harness"
)

var _ harness.FileWatcher = (*World)(nil)

// WatchFiles implements [harness.FileWatcher]. Faults act on all files of a machine, also on
// those outside its DataDir.
func (w *World) WatchFiles(context.Context) error {
	w.life.WatchFiles()
	return nil
}

// DiskUse implements [harness.FileWatcher].
func (w *World) DiskUse(_ context.Context, i int) (harness.DiskUse, error) {
	return w.life.DiskUse(i)
}

// LostFiles implements [harness.FileWatcher].
func (w *World) LostFiles(_ context.Context, i int) ([]harness.LostFile, error) {
	return w.life.LostFiles(i)
}
