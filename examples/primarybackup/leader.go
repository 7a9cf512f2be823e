package main

import (
	"context"

	"github.com/assay-chaos/assay/harness"
)

// Leader lets faults be aimed at the primary. A store need not have this method.
func (System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return api.Leader(ctx, harness.Addr(w, node), "/primary")
}
