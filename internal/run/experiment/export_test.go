package experiment

import (
	"context"

	"github.com/assay-chaos/assay/checkers"
)

// ShrinkAsPrograms applies the search of the program world to a run of any simulated world.
func ShrinkAsPrograms(ctx context.Context, s Spec, claim checkers.Claim, o ShrinkOptions) (Shrunk, error) {
	return shrinkBy(ctx, s, claim, o, (*shrinker).shrinkPrograms)
}

// ShrinkRecipe is the search of the real worlds, which works in any world.
var ShrinkRecipe = shrinkRecipe
