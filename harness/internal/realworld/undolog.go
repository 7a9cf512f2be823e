//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
)

// prepareUndoLog makes the nodes' images anew, and the volumes for their logs. It returns the
// agent's binds for those.
func (ds *disks) prepareUndoLog(ctx context.Context) (binds []backend.Bind, err error) {
	if arch := ds.traits.Arch; arch != "amd64" && arch != "arm64" {
		return nil, fmt.Errorf("the engine runs %s, but only amd64 and arm64 are supported", arch)
	}
	ds.cfg.Logf("trying to rebuild %s with an undo log, for power faults", ds.cfg.System.Name())
	images, err := ds.images.askImages(gobuild.WithUndoLog(ctx), nil)
	if err != nil {
		return nil, err
	}
	for _, n := range ds.nodes {
		for _, name := range imageNames(n) {
			image := images[name]
			if image.Ref != "" {
				return nil, fmt.Errorf("the programs in the image %s cannot be rebuilt", image.Ref)
			}
			if err := gobuild.CheckUndoLog(slices.Concat(image.Files, n.run.Files)); err != nil {
				return nil, err
			}
		}
		name := ds.undoVolumeName(n)
		if err := ds.runtime.CreateVolume(ctx, name, labels(ds.run, agent.RoleDisks)); err != nil {
			return nil, err
		}
		binds = append(binds, backend.Bind{Source: name, Target: path.Join(agent.DiskLogs, strconv.Itoa(n.number))})
	}
	return binds, ds.images.useImages(ctx, images)
}

func (ds *disks) undoVolumeName(n *member) string { return ds.volumeName(n) + "-undo" }
