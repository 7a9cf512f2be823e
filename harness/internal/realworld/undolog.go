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
func (w *World) prepareUndoLog(ctx context.Context) (binds []backend.Bind, err error) {
	if arch := w.traits.Arch; arch != "amd64" && arch != "arm64" {
		return nil, fmt.Errorf("the engine runs %s, but only amd64 and arm64 are supported", arch)
	}
	w.cfg.Logf("building %s with an undo log", w.cfg.System.Name())
	images, err := w.askImages(gobuild.WithUndoLog(ctx), nil)
	if err != nil {
		return nil, err
	}
	for _, n := range w.nodes {
		for _, name := range imageNames(n) {
			image := images[name]
			if image.Ref != "" {
				return nil, fmt.Errorf("the programs in the image %s cannot be rebuilt", image.Ref)
			}
			if err := gobuild.CheckUndoLog(slices.Concat(image.Files, n.run.Files)); err != nil {
				return nil, err
			}
		}
		name := w.undoVolumeName(n)
		if err := w.runtime.CreateVolume(ctx, name, labels(w.run, agent.RoleDisks)); err != nil {
			return nil, err
		}
		binds = append(binds, backend.Bind{Source: name, Target: path.Join(agent.DiskLogs, strconv.Itoa(n.number))})
	}
	return binds, w.useImages(ctx, images)
}

func (w *World) undoVolumeName(n *member) string { return w.volumeName(n) + "-undo" }
