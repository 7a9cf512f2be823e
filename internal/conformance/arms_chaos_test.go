//go:build chaos

package conformance

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

var realArms = []arm{
	{name: "local", real: true, start: startLocal, sample: []string{"partition:one-way", "kill:stop", "clock:jump", "power:torn"}, sequences: 1},
	{name: "docker", real: true, start: startDocker, sample: []string{"pause:one"}},
}

func init() { arms = append(arms, realArms...) }

func (c cluster) config() docker.Config {
	return docker.Config{
		System: system{}, Name: "witness", Nodes: c.nodes, Spares: c.spares, Seed: c.seed,
		FaultyDisks: slices.ContainsFunc(c.needs, docker.NeedsFaultyDisks),
	}
}

func startDocker(ctx context.Context, c cluster) (harness.World, error) {
	return docker.Start(ctx, c.config())
}

func startLocal(ctx context.Context, c cluster) (harness.World, error) {
	cfg := c.config()
	cfg.Local = true
	return docker.Start(ctx, cfg)
}
