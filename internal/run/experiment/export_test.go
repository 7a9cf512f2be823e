package experiment

import (
	"context"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// These shrink a run of any simulated world with the effort of another world.
var (
	ShrinkAsPrograms = programEffort.shrink
	ShrinkRecipe     = realEffort.shrink
)

// Footprint returns the measured bytes per node of a setting.
func Footprint(subject, setting string) int64 {
	footprints.Lock()
	defer footprints.Unlock()
	return footprints.perNode[[2]string{subject, setting}]
}

// FutileRuns returns how many of its attempts a step of the search for programs makes, if none has the failure.
func FutileRuns(ctx context.Context, correct Spec, faults, attempts int) int {
	k := &shrinker{
		effort: programEffort, ctx: ctx, opts: ShrinkOptions{Seeds: 5}, attempts: map[string]int{},
		kind: failure.Kind{Claim: checkers.Linearizable}, base: &failing{episodes: make([]int, faults)},
	}
	k.first([]candidate{{tries: attempts, gain: 1, attempt: func(n int) Spec { return reseeded(correct, n) }}})
	return k.runs
}
