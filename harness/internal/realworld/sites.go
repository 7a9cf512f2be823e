//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/sites"
)

var _ harness.SiteHolder = (*World)(nil)

// Sites implements [harness.SiteCounter]. It returns nil without FUSE disks.
func (df *diskFaults) Sites() (all []harness.Site) {
	ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
	defer cancel()

	for _, n := range df.nodes {
		var passed []harness.Site
		if df.disks.call(ctx, agent.OpSites, n, agent.DiskArgs{Now: df.exec.Now()}, &passed) != nil {
			return nil // If the agent has ended, Losses reports that.
		}
		all = append(all, passed...)
	}
	slices.SortFunc(all, sites.Compare)
	return all
}

// HoldAt implements [harness.SiteHolder].
func (df *diskFaults) HoldAt(ctx context.Context, trap harness.SiteTrap, armed func() error) (*harness.SitePass, error) {
	if err := df.checkTrap(trap); err != nil {
		return nil, err
	}
	first := df.nodes[trap.Nodes[0]]

	// Cancellation must neither leave a trap armed nor hide a node that is held.
	uncancelled, cancel := context.WithTimeout(context.WithoutCancel(ctx), trap.Patience+2*healTimeout)
	defer cancel()
	if err := df.disks.call(uncancelled, agent.OpArm, first, agent.DiskArgs{Trap: trap, Now: df.exec.Now()}, nil); err != nil {
		return nil, err
	}

	armedErr := armed()
	if armedErr == nil {
		window, cancel := context.WithTimeout(ctx, trap.Patience)
		defer cancel()
		_ = df.disks.call(window, agent.OpAwaitTrap, first, agent.DiskArgs{}, nil) // OpDisarm has the outcome.
	}

	var pass *harness.SitePass
	err := df.disks.call(uncancelled, agent.OpDisarm, first, agent.DiskArgs{}, &pass)
	return pass, errors.Join(armedErr, err)
}

func (df *diskFaults) checkTrap(trap harness.SiteTrap) error {
	if len(trap.Nodes) == 0 {
		return errors.New("a trap needs at least one node")
	}
	return cmp.Or(df.disks.supports(harness.CanAimAtSites),
		df.check(slices.Min(trap.Nodes)), df.check(slices.Max(trap.Nodes)),
		trap.Site.Validate(), trap.Site.CheckFiles(), trap.Loss.Validate(), checkLease(trap.Lease))
}
