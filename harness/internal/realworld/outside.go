//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
)

const (
	// mostOutside is how many files of a node are named.
	mostOutside = 5
	// searchTimeout allows for storage drivers that compare a container with its whole image.
	searchTimeout = 2 * time.Minute
)

// dataOutside returns the field Outside of a [harness.DiskUse]. startUp is how long the node takes to start.
func (fl *files) dataOutside(ctx context.Context, n *member, startUp time.Duration) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	status, _, err := fl.inspect(ctx, n)
	if err != nil || n.container.Load() == nil {
		return nil, err
	}
	onRuntime := func(at int64) time.Time { return time.Unix(0, at-fl.logs.runtimeDelta(ctx)) }
	started := time.Unix(0, int64(status.Incarnation))
	found, err := fl.runtime.FindData(ctx, n.id(), stray.Search{
		Covered: append(n.run.DataDirs(), assertionsDir, gobuild.UndoDir), Ignored: n.run.NotData,
		Since: onRuntime(fl.loadBegan.Load()),
		// A slow first start must not turn the whole life of the latest process into start-up.
		Started: started, Running: started.Add(min(startUp, onRuntime(fl.exec.Now()).Sub(started)/2)),
	})
	if err != nil {
		return nil, fmt.Errorf("search node %d outside its data directories (the key not-data excludes paths): %w",
			n.number, err)
	}
	slices.Sort(found)
	found = slices.CompactFunc(found, func(a, b string) bool { return path.Dir(a) == path.Dir(b) })
	return found[:min(len(found), mostOutside)], nil
}
