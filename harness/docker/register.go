//go:build !wasip1

package docker

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// Importing this package links both real worlds: released systems import nothing else for the local one.
func init() {
	linked.Docker, linked.Local = registration{}, registration{local: true}
	linked.AgentMain = agent.MaybeMain
}

// registration implements [linked.ContainerWorld].
type registration struct{ local bool }

func (r registration) Start(ctx context.Context, c linked.RealConfig) (harness.World, error) {
	w, err := Start(ctx, Config{
		System: c.System.(System), Nodes: c.Nodes, Spares: c.Spares, Seed: c.Seed, StartTimeout: c.StartTimeout,
		Override: c.Override, Local: r.local, Name: c.Name, FaultyDisks: c.FaultyDisks, Logf: c.Logf,
	})
	if err != nil {
		return nil, err
	}
	return w, nil
}

func (registration) Cleanup(ctx context.Context, dry bool) (linked.Leftovers, error) {
	dead, alive, err := Cleanup(ctx, dry)
	found := linked.Leftovers{Alive: alive, Lease: agent.RunLease}
	for _, l := range dead {
		found.Dead = append(found.Dead, l)
	}
	return found, err
}
