package program

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/ledger"
)

var _ harness.FileWatcher = (*World)(nil)

// WatchFiles implements [harness.FileWatcher]. Faults act on all files of a machine, also on
// those outside its DataDir.
func (w *World) WatchFiles(context.Context) error {
	for i := range w.nodes {
		w.nodes[i].Ledger().Load(w.Now())
	}
	return nil
}

// DiskUse implements [harness.FileWatcher].
func (w *World) DiskUse(_ context.Context, i int) (harness.DiskUse, error) {
	n, err := w.node(i)
	if err != nil {
		return harness.DiskUse{}, err
	}
	use := n.Ledger().Use()
	use.Node = i
	return use, nil
}

// LostFiles implements [harness.FileWatcher].
func (w *World) LostFiles(_ context.Context, i int) ([]harness.LostFile, error) {
	n, err := w.node(i)
	if err != nil {
		return nil, err
	}
	return ledger.Of(i, n.Ledger().Lost()), nil
}
