//go:build !wasip1

package realworld

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// ProbeDisks returns an error unless a runtime can mount faulty disks. It starts no node, so it does not try
// [node.UndoLog], which depends on the system's programs.
func ProbeDisks(ctx context.Context, name string, open backend.Open) error {
	var failures []error
	for _, m := range []node.DiskMechanism{node.FUSE, node.Ext4} {
		w, err := newWorld(ctx, name, Config{
			Name: "assay-probe", StartTimeout: harness.DefaultStartTimeout, FaultyDisks: true, DiskMechanism: m,
			Nodes: 1, Logf: func(string, ...any) {},
		}, open)
		if err != nil {
			return err
		}
		mountErr := mountTrialDisk(ctx, w)
		closeErr := w.Close(context.WithoutCancel(ctx))
		if mountErr == nil {
			return closeErr
		}
		failures = append(failures, mountErr, closeErr)
	}
	return errors.Join(failures...)
}

// mountTrialDisk starts the disk agent of a new world, with one empty volume.
func mountTrialDisk(ctx context.Context, w *World) error {
	if err := w.agents.prepareImage(ctx); err != nil {
		return err
	}
	ctx, cancel := w.withStartTimeout(ctx)
	defer cancel()
	if err := w.reaper.startReaper(ctx); err != nil {
		return err
	}
	w.nodes = []*member{{name: w.prefix + "-node0", run: node.Container{DataDir: "/data"}}}
	return w.disks.startDisks(ctx)
}
