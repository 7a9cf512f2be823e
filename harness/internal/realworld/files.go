//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
)

// files reports which files the nodes use, and which ones a fault has affected.
type files struct {
	*cluster
	diskFaults *diskFaults
	disks      *disks
	logs       *logs

	loadBegan atomic.Int64 // see WatchFiles
}

var _ harness.FileWatcher = (*World)(nil)

// WatchFiles implements [harness.FileWatcher]. It needs [Config.FaultyDisks].
func (fl *files) WatchFiles(ctx context.Context) error {
	fl.loadBegan.Store(fl.exec.Now())
	for i := range fl.nodes {
		if err := fl.askFiles(ctx, agent.OpWatchFiles, i, nil); err != nil {
			return err
		}
	}
	return nil
}

// DiskUse implements [harness.FileWatcher].
func (fl *files) DiskUse(ctx context.Context, number int) (use harness.DiskUse, err error) {
	err = fl.askFiles(ctx, agent.OpDiskUse, number, &use)
	if use.Node = number; err == nil && fl.diskFaults.hasLostPower(fl.nodes[number]) {
		use.Outside, err = fl.dataOutside(ctx, fl.nodes[number], use.StartUp)
	}
	return use, err
}

// LostFiles implements [harness.FileWatcher].
func (fl *files) LostFiles(ctx context.Context, number int) (lost []harness.LostFile, err error) {
	err = fl.askFiles(ctx, agent.OpLostFiles, number, &lost)
	return ledger.Of(number, lost), err
}

// TakeDiskHits implements [harness.DiskHitter].
func (fl *files) TakeDiskHits(ctx context.Context, number int) (hits harness.DiskHits, err error) {
	err = fl.askFiles(ctx, agent.OpDiskHits, number, &hits)
	return hits, err
}

func (fl *files) askFiles(ctx context.Context, op string, number int, into any) error {
	if err := fl.disks.usable(); err != nil {
		return fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}
	n, err := fl.node(number)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, healTimeout)
	defer cancel()
	return fl.disks.call(ctx, op, n, agent.DiskArgs{Dir: diskRoot(n.run), DataDirs: n.run.DataDirs()}, into)
}
