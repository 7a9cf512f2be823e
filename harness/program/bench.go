package program

import (
	"cmp"
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/firstboot"
	"github.com/assay-chaos/assay/harness/internal/sites"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
)

// bench implements [crashpoint.Bench].
type bench struct{ *World }

// startBench starts the clients of a cluster, and none of its nodes.
func startBench(ctx context.Context, cfg Config) (crashpoint.Bench, error) {
	cfg.StartTimeout, cfg.clientsOnly = cmp.Or(cfg.StartTimeout, harness.DefaultStartTimeout), true
	programs, err := BuildFor(ctx, cfg)
	if err != nil {
		return nil, err
	}
	w, err := startWorld(ctx, cfg, *programs.nodes, programs.clients, firstboot.Plan{})
	if err != nil {
		return nil, err
	}
	return bench{w}, nil
}

func (b bench) Cluster() harness.World { return b.World }

func (b bench) Record(to *crashpoint.Recording) { b.record(to, b.loop.Now()) }

func (b bench) Restore(ctx context.Context, s *crashpoint.State) error {
	const down = 24 * time.Hour
	for i := range b.nodes {
		if err := b.Kill(ctx, i, down); err != nil {
			return err
		}
	}
	// The clients see their connections close, and the node's clock must not be behind that of its files.
	saved := s.Disk.(*savedDisk)
	if err := b.Sleep(ctx, max(time.Duration(saved.at-b.loop.Now()), 0)+bootTime); err != nil {
		return err
	}
	n := &b.nodes[s.Node]
	n.Install(saved.after(s.Crash))
	n.initialized, n.started, n.upgraded, n.variants = true, true, saved.upgraded, saved.variants
	// A crash during the recovery then has the number that its pass has in a whole run.
	b.sites = sites.Table{}
	for name, passes := range saved.passes {
		b.sites.Named(name, len(b.nodes)).ByNode[s.Node].Count = passes
	}
	return nil
}
