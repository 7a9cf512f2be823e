package local

import (
	"context"

	"github.com/assay-chaos/assay/harness/internal/realworld"
)

// Start serves the system's clients to a test that runs in a different process. When that test
// ends, Start returns a nil World and an error.
func Start(_ context.Context, cfg Config) (*World, error) {
	return nil, realworld.ServeClients("local", realworld.Config(cfg))
}
