package main

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

// Leader lets faults be aimed at the primary. A store need not have this method.
func (System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return api.Leader(ctx, w.(*docker.World).Addr(node), "/primary")
}
