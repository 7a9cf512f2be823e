package planner

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestNameSelectsItsRun(t *testing.T) {
	testsize.Long(t)
	containers := Request{Spec: reference(experiment.Docker, "partition,kill"), AnyFault: true}
	containers.Spec.Setting = "abd"
	for world, r := range map[string]Request{
		"docker": containers, "program": server(t), "sim": {Spec: exceptClock(t, "abd", "partition,clock,kill")},
	} {
		t.Run(world, func(t *testing.T) {
			var made []Run
			r.Budget = Budget{Runs: 4, Rounds: 2}
			r.Each = untilFailure
			r.Execute = func(_ context.Context, run Run) Result {
				made = append(made, run)
				return Result{Run: ledger.Run{Series: run.series}, Spec: run.Spec, Outcome: servedWith(harness.Account{})}
			}
			series := Series{Ledger: new(ledger.Ledger), Pool: campaign.Pool{Jobs: 1}}
			series.Add(r)
			series.Run(t.Context())

			// Each search plans a whole round, so a sample has to suffice.
			planned := []Run{made[0], made[1], made[len(made)/3], made[len(made)/2], made[len(made)-2], made[len(made)-1]}
			for _, run := range made {
				if run.Entry != nil && run.Entry.HasSteps() {
					patient, _ := withPatience(run)
					planned = append(planned, patient)
					break
				}
			}
			for _, run := range planned {
				made = nil
				found, ok := r.Named(t.Context(), run.Name())
				require.True(t, ok, run.Name())
				require.Equal(t, run.Spec.Command(), found.Spec.Command())
				for _, other := range made {
					require.True(t, other.IsProbe(), other.Name())
				}
			}
		})
	}
}
