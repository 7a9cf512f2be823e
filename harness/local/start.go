//go:build !wasip1

package local

import (
	"context"

	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/harness/internal/realworld/namespaces"
)

// Start starts a cluster and returns when every node is ready. The cluster runs until Close is
// called or ctx is done. Start fails with [node.ErrNoNamespaces] if this user cannot create namespaces.
func Start(ctx context.Context, cfg Config) (*World, error) {
	return realworld.Start(ctx, "local", realworld.Config(cfg), namespaces.Open)
}
