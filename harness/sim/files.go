package sim

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/ledger"
)

var _ harness.FileWatcher = (*World)(nil)

// WatchFiles implements [harness.FileWatcher].
func (w *World) WatchFiles(context.Context) error {
	w.life.WatchFiles()
	return nil
}

// DiskUse implements [harness.FileWatcher].
func (w *World) DiskUse(_ context.Context, node int) (harness.DiskUse, error) {
	return w.life.DiskUse(node)
}

// LostFiles implements [harness.FileWatcher].
func (w *World) LostFiles(_ context.Context, node int) ([]harness.LostFile, error) {
	return w.life.LostFiles(node)
}

// Ledger implements [lifecycle.Machine].
func (m *machine) Ledger() *ledger.Ledger { return &m.disk.ledger }

// noteStart records that a process starts, and which files it finds.
func (d *Disk) noteStart() {
	d.ledger.Start(d.m.w.Now())
	for name, f := range d.files {
		if f.data.size() > 0 {
			d.ledger.Survived(&f.use, func() string { return name })
		}
	}
}
