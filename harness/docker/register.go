//go:build !wasip1

package docker

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// Importing this package also links the local world, through package namespaces.
func init() { linked.Docker = registration{} }

// registration implements [linked.ContainerWorld].
type registration struct{}

func (registration) Start(ctx context.Context, c linked.RealConfig) (harness.World, error) {
	w, err := Start(ctx, Config{
		System: c.System.(System), Nodes: c.Nodes, Spares: c.Spares, Seed: c.Seed, StartTimeout: c.StartTimeout,
		Override: c.Override, Name: c.Name, FaultyDisks: c.FaultyDisks, Logf: c.Logf,
	})
	if err != nil {
		return nil, err
	}
	return w, nil
}

func (registration) ProbeDisks(ctx context.Context) error {
	return realworld.ProbeDisks(ctx, "docker", Config{}.openEngine)
}

func (registration) Cleanup(ctx context.Context, dry bool) (linked.Leftovers, error) {
	dead, alive, err := Cleanup(ctx, dry)
	found := linked.Leftovers{Alive: alive, Lease: agent.RunLease}
	for _, l := range dead {
		found.Dead = append(found.Dead, linked.Leftover{
			Stringer: l, Run: l.Run, Containers: l.Containers, Networks: l.Networks, Volumes: l.Volumes,
		})
	}
	return found, err
}

func (registration) Examine(ctx context.Context, ids []string, port int) (*linked.Adopted, error) {
	e, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	defer e.Close()
	return e.examine(ctx, ids, port)
}
