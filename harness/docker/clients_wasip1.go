package docker

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
)

// Start serves the system's clients to a test that runs in a different process. When that test
// ends, Start returns a nil World and an error.
func Start(_ context.Context, cfg Config) (*World, error) {
	return nil, realworld.ServeClients("docker", cfg.shared())
}

// Serve is like [Start], for a system that provides only clients.
func Serve(s harness.System) error { return ServeWith(s, nil) }

// ServeWith is like [Serve], for a test that has invariants.
func ServeWith(s harness.System, invariants []harness.Invariant) error {
	return realworld.Serve(s, invariants)
}

// BuildImage always returns an error in this build.
func BuildImage(context.Context, Build) (Image, error) { return Image{}, gobuild.ErrClients }
