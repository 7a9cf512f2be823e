//go:build !wasip1

package docker

import (
	"context"
	"fmt"
	"path"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

func (e *engine) FindData(ctx context.Context, id string, s stray.Search) (found []string, err error) {
	c, err := e.ContainerInspect(ctx, id)
	if err != nil {
		return nil, err
	}
	changes, err := e.ContainerDiff(ctx, id)
	if err != nil {
		return nil, err
	}
	for _, change := range pathsToCopy(changes, c.Mounts) {
		if s.Skips(change.Path) {
			continue
		}
		archive, stat, err := e.CopyFromContainer(ctx, id, change.Path)
		if cerrdefs.IsNotFound(err) {
			continue // the node has removed it
		} else if err != nil {
			return nil, err
		}
		var files []string
		if change.Kind == container.ChangeAdd || stat.Mode.IsRegular() {
			files, err = s.InArchive(archive, path.Dir(change.Path))
		}
		archive.Close()
		if found = append(found, files...); err != nil && len(found) == 0 {
			return nil, fmt.Errorf("%q: %w", change.Path, err)
		}
	}
	return found, nil
}

// pathsToCopy returns few paths that include all that a container may have written: its writable
// mounts, such as the volumes that its image declares, its new trees, and its modified files.
func pathsToCopy(changes []container.FilesystemChange, mounts []container.MountPoint) []container.FilesystemChange {
	var all []container.FilesystemChange
	var targets []string
	for _, m := range mounts {
		if targets = append(targets, m.Destination); m.RW {
			all = append(all, container.FilesystemChange{Kind: container.ChangeAdd, Path: path.Clean(m.Destination)})
		}
	}
	parents, trees := map[string]bool{}, map[string]bool{}
	for _, c := range changes {
		parents[path.Dir(c.Path)] = true
		trees[c.Path] = c.Kind == container.ChangeAdd && rootfs.Below(c.Path, targets) == nil
	}
	for _, c := range changes {
		wanted := trees[c.Path] || c.Kind == container.ChangeModify && !parents[c.Path]
		if wanted && !trees[path.Dir(c.Path)] && !rootfs.Within(c.Path, targets...) {
			all = append(all, c)
		}
	}
	return all
}
