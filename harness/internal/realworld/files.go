//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

var _ harness.FileWatcher = (*World)(nil)

// WatchFiles implements [harness.FileWatcher]. It needs [Config.FaultyDisks].
func (w *World) WatchFiles(ctx context.Context) error {
	w.loadBegan.Store(w.Now())
	for i := range w.nodes {
		if err := w.askFiles(ctx, agent.OpWatchFiles, i, nil); err != nil {
			return err
		}
	}
	return nil
}

// DiskUse implements [harness.FileWatcher].
func (w *World) DiskUse(ctx context.Context, number int) (use harness.DiskUse, err error) {
	err = w.askFiles(ctx, agent.OpDiskUse, number, &use)
	if use.Node = number; err == nil && w.nodes[number].lostPower.Load() {
		use.Outside, err = w.dataOutside(ctx, w.nodes[number], use.StartUp)
	}
	return use, err
}

// LostFiles implements [harness.FileWatcher].
func (w *World) LostFiles(ctx context.Context, number int) (lost []harness.LostFile, err error) {
	err = w.askFiles(ctx, agent.OpLostFiles, number, &lost)
	return ledger.Of(number, lost), err
}

// TakeDiskHits implements [harness.DiskHitter].
func (w *World) TakeDiskHits(ctx context.Context, number int) (hits harness.DiskHits, err error) {
	err = w.askFiles(ctx, agent.OpDiskHits, number, &hits)
	return hits, err
}

func (w *World) askFiles(ctx context.Context, op string, number int, into any) error {
	if err := w.disks.usable(); err != nil {
		return fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}
	n, err := w.node(number)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, healTimeout)
	defer cancel()
	return w.disks.call(ctx, op, n, agent.DiskArgs{Dir: diskRoot(n.run), DataDirs: n.run.DataDirs()}, into)
}

// checkVolumes refuses an image that declares a volume below a node's DataDir. The engine would
// mount it over the faulty disk, and no fault would reach its files. Only an image of an
// engine can declare one; [node.Container.Validate] refuses Mounts at such a place.
func (w *World) checkVolumes(ctx context.Context) error {
	if w.daemon == nil {
		return nil
	}
	for _, n := range w.nodes {
		for _, name := range imageNames(n) {
			img := w.images[name]
			if img.Ref == "" {
				continue
			}
			volumes, err := w.daemon.ImageVolumes(ctx, img.ref)
			if err != nil {
				return fmt.Errorf("docker: volumes of the image %s: %w", img.ref, err)
			}
			for _, dir := range n.run.DataDirs() {
				if nested := rootfs.Below(dir, volumes); nested != nil {
					return fmt.Errorf("%s: the image %s declares VOLUME %q below the data directory %q of node %d, "+
						"so power and disk faults would miss the files there: "+
						"set the key data to the volume that holds the data, or use an image without that volume",
						w.cfg.System.Name(), img.ref, nested, dir, n.number)
				}
			}
		}
	}
	return nil
}
