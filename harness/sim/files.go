package sim

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/ledger"
)

var _ harness.FileWatcher = (*World)(nil)

// WatchFiles implements [harness.FileWatcher].
func (w *World) WatchFiles(context.Context) error {
	for i := range w.machines {
		w.machines[i].disk.ledger.Load(w.Now())
	}
	return nil
}

// DiskUse implements [harness.FileWatcher].
func (w *World) DiskUse(_ context.Context, node int) (harness.DiskUse, error) {
	m, err := w.machine(node)
	if err != nil {
		return harness.DiskUse{}, err
	}
	use := m.disk.ledger.Use()
	use.Node = node
	return use, nil
}

// LostFiles implements [harness.FileWatcher].
func (w *World) LostFiles(_ context.Context, node int) ([]harness.LostFile, error) {
	m, err := w.machine(node)
	if err != nil {
		return nil, err
	}
	return ledger.Of(node, m.disk.ledger.Lost()), nil
}

// noteStart records that a process starts, and which files it finds.
func (d *Disk) noteStart() {
	d.ledger.Start(d.m.w.Now())
	for name, f := range d.files {
		if f.data.size() > 0 {
			d.ledger.Survived(&f.use, func() string { return name })
		}
	}
}
