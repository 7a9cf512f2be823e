//go:build chaos

package conformance

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

func init() {
	arms = append(arms,
		arm{name: "local", real: true, start: starter(docker.Config{Local: true}), sample: []string{"kill:stop", "power:torn"}, sequences: 1},
		arm{name: "docker", real: true, start: starter(docker.Config{}), sample: []string{"pause:one"}},
	)
}

// starter starts clusters with the mechanisms that base selects.
func starter(base docker.Config) func(context.Context, cluster) (harness.World, error) {
	return func(ctx context.Context, c cluster) (harness.World, error) {
		cfg := base
		cfg.System, cfg.Name, cfg.Nodes, cfg.Spares, cfg.Seed = system{}, "witness", c.nodes, c.spares, c.seed
		cfg.FaultyDisks = slices.ContainsFunc(c.needs, docker.NeedsFaultyDisks)
		return docker.Start(ctx, cfg)
	}
}
