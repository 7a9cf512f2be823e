//go:build !wasip1

package docker

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

const (
	// mostOutside is how many files of a node are named.
	mostOutside = 5
	// searchTimeout allows for storage drivers that compare a container with its whole image.
	searchTimeout = 2 * time.Minute
)

// dataOutside returns the field Outside of a [harness.DiskUse]. startUp is how long the node takes to start.
func (w *World) dataOutside(ctx context.Context, n *member, startUp time.Duration) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	status, _, err := w.inspect(ctx, n)
	if err != nil || n.container.Load() == nil {
		return nil, err
	}
	onRuntime := func(at int64) time.Time { return time.Unix(0, at-w.runtimeDelta(ctx)) }
	started := time.Unix(0, int64(status.Incarnation))
	found, err := w.engine.findData(ctx, n.id(), stray.Search{
		Covered: append(n.run.DataDirs(), assertionsDir, undoDir), Ignored: n.run.NotData,
		Since: onRuntime(w.loadBegan.Load()),
		// A slow first start must not turn the whole life of the latest process into start-up.
		Started: started, Running: started.Add(min(startUp, onRuntime(w.Now()).Sub(started)/2)),
	})
	if err != nil {
		return nil, fmt.Errorf("search node %d outside its data directories (the key not-data excludes paths): %w",
			n.number, err)
	}
	slices.Sort(found)
	found = slices.CompactFunc(found, func(a, b string) bool { return path.Dir(a) == path.Dir(b) })
	return found[:min(len(found), mostOutside)], nil
}

func (e *engine) findData(ctx context.Context, id string, s stray.Search) (found []string, err error) {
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
		trees[c.Path] = c.Kind == container.ChangeAdd && below(c.Path, targets) == nil
	}
	for _, c := range changes {
		wanted := trees[c.Path] || c.Kind == container.ChangeModify && !parents[c.Path]
		if wanted && !trees[path.Dir(c.Path)] && !rootfs.Within(c.Path, targets...) {
			all = append(all, c)
		}
	}
	return all
}
