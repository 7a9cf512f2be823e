//go:build !wasip1

package namespaces

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// The local world is registered here because both harness/local and harness/docker provide it.
func init() { linked.Local, linked.AgentMain = registration{}, agent.MaybeMain }

// registration implements [linked.RealWorld].
type registration struct{}

func (registration) Start(ctx context.Context, c linked.RealConfig) (harness.World, error) {
	w, err := realworld.Start(ctx, "local", realworld.Config{
		System: c.System.(node.System), Nodes: c.Nodes, Spares: c.Spares, Seed: c.Seed, StartTimeout: c.StartTimeout,
		Override: c.Override, Name: c.Name, FaultyDisks: c.FaultyDisks, Logf: c.Logf,
	}, Open)
	if err != nil {
		return nil, err
	}
	return w, nil
}

func (registration) ProbeDisks(ctx context.Context) error {
	return realworld.ProbeDisks(ctx, "local", Open)
}
