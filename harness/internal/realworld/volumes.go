//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"path"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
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
func (ds *disks) volumeName(n *member) string {
	if ds.cfg.FaultyDisks { // The volume lasts as long as the disk agent.
		return fmt.Sprintf("%s-data%d", ds.shared, n.number)
	}
	return fmt.Sprintf("%s-data%d", ds.prefix, n.number)
}

// dataVolumes returns a volume for each data directory, because an engine fills only whole volumes
// from the image.
func (ds *disks) dataVolumes(n *member) (all []dataVolume) {
	for i, dir := range n.run.DataDirs() {
		v := dataVolume{name: ds.volumeName(n), dir: dir}
		if len(n.run.ExtraDataDirs) > 0 {
			v.name, v.onDisk = fmt.Sprint(v.name, "-", i), path.Clean(dir)
		}
		all = append(all, v)
	}
	return all
}

// diskVolumes returns the volumes of which the disk agent assembles a node's disk.
func (ds *disks) diskVolumes(n *member) []dataVolume {
	if len(n.run.ExtraDataDirs) == 0 {
		return ds.dataVolumes(n)
	}
	return append([]dataVolume{{name: ds.volumeName(n)}}, ds.dataVolumes(n)...)
}

func (ds *disks) createVolumes(ctx context.Context, volumes []dataVolume, labels map[string]string) error {
	for _, v := range volumes {
		if err := ds.runtime.CreateVolume(ctx, v.name, labels); err != nil {
			return fmt.Errorf("volume %s: %w", v.name, err)
		}
	}
	return nil
}

// checkVolumes refuses an image that declares a volume below a node's DataDir. The engine would
// mount it over the faulty disk, and no fault would reach its files. Only an image of an
// engine can declare one; [node.Container.Validate] refuses Mounts at such a place.
func (ds *disks) checkVolumes(ctx context.Context) error {
	if ds.daemon == nil {
		return nil
	}
	for _, n := range ds.nodes {
		for _, name := range imageNames(n) {
			img := ds.images.byName[name]
			if img.Ref == "" {
				continue
			}
			volumes, err := ds.daemon.ImageVolumes(ctx, img.ref)
			if err != nil {
				return fmt.Errorf("docker: volumes of the image %s: %w", img.ref, err)
			}
			for _, dir := range n.run.DataDirs() {
				if nested := rootfs.Below(dir, volumes); nested != nil {
					return fmt.Errorf("%s: the image %s declares VOLUME %q below the data directory %q of node %d, "+
						"so power and disk faults would miss the files there: "+
						"set the key data to the volume that holds the data, or use an image without that volume",
						ds.cfg.System.Name(), img.ref, nested, dir, n.number)
				}
			}
		}
	}
	return nil
}
