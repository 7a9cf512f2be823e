package experiment

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// Bench starts the clients of a run in the program world, for the states in [Options.CrashPoints] of that run.
// It also returns the run's test, whose System opens those clients. The caller closes the bench's world.
func (r *Run) Bench(ctx context.Context, o Options) (crashpoint.Bench, harness.Test, error) {
	test, err := r.harnessTest()
	if err != nil {
		return nil, test, err
	}
	b, err := linked.Program.Bench(ctx, linked.ProgramConfig{Cluster: r.cluster(), Cached: r.cachedPrograms(),
		Args: o.Clients, Env: []string{r.clientsChoice().Env()}, Cover: o.Cover})
	return b, test, err
}
