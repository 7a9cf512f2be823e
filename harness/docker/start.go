//go:build !wasip1

package docker

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/namespaces"
	"github.com/assay-chaos/assay/internal/base/warm"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// Start starts a cluster and returns when every node is ready. The cluster runs until Close is
// called or ctx is done. Start fails immediately with [ErrNoEngine] if there is no engine or, for
// [Config.Local], with [ErrNoNamespaces].
func Start(ctx context.Context, cfg Config) (*World, error) {
	if cfg.Local {
		return realworld.Start(ctx, "local", cfg.shared(), namespaces.Open)
	}

	// A warm cluster keeps its connection to the engine, which must therefore have the default options.
	_, adopts := cfg.System.(linked.AdoptedSystem)
	if warm.Enabled(ctx) && !adopts && !cfg.Publish && !cfg.Unguarded {
		return realworld.StartWarm(ctx, "docker", cfg.shared(), cfg.openEngine)
	}
	return realworld.Start(ctx, "docker", cfg.shared(), cfg.openEngine)
}

func (c Config) openEngine(ctx context.Context) (backend.Runtime, error) {
	e, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	e.publish, e.unguarded = c.Publish, c.Unguarded
	system, adopts := c.System.(linked.AdoptedSystem)
	if !adopts {
		return e, nil
	}
	if err := c.checkAdopted(system.Adopted()); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return newAdopter(e, system.Adopted()), nil
}
