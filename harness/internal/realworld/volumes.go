//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"path"

	"github.com/assay-chaos/assay/harness/node"
)

// A dataVolume holds one data directory of a node.
type dataVolume struct {
	name   string
	dir    string // where the node sees it
	onDisk string // its path from the root of the node's faulty disk
}

// diskRoot returns the node's path for the root of its faulty disk. A disk with several data
// directories has each at its full path, so that file patterns and reports need no translation.
func diskRoot(c node.Container) string {
	if len(c.ExtraDataDirs) > 0 {
		return "/"
	}
	return c.DataDir
}

// volumeName returns the name of the volume at the root of a node's disk.
func (w *World) volumeName(n *member) string { return fmt.Sprintf("%s-data%d", w.prefix, n.number) }

// dataVolumes returns a volume for each data directory, because an engine fills only whole volumes
// from the image.
func (w *World) dataVolumes(n *member) (all []dataVolume) {
	for i, dir := range n.run.DataDirs() {
		v := dataVolume{name: w.volumeName(n), dir: dir}
		if len(n.run.ExtraDataDirs) > 0 {
			v.name, v.onDisk = fmt.Sprint(v.name, "-", i), path.Clean(dir)
		}
		all = append(all, v)
	}
	return all
}

// diskVolumes returns the volumes of which the disk agent assembles a node's disk.
func (w *World) diskVolumes(n *member) []dataVolume {
	if len(n.run.ExtraDataDirs) == 0 {
		return w.dataVolumes(n)
	}
	return append([]dataVolume{{name: w.volumeName(n)}}, w.dataVolumes(n)...)
}

func (w *World) createVolumes(ctx context.Context, volumes []dataVolume, labels map[string]string) error {
	for _, v := range volumes {
		if err := w.runtime.CreateVolume(ctx, v.name, labels); err != nil {
			return fmt.Errorf("volume %s: %w", v.name, err)
		}
	}
	return nil
}
