package triage

import (
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// A family is a part of a recipe that is cheap to compute.
type family struct {
	world, setting string
	seed           uint64 // 0 in real time
}

func familyOf(t *results.Test) family {
	f := family{world: t.World, setting: t.Setting}
	if experiment.Simulated(t.World) {
		f.seed = t.Seed
	}
	return f
}

// passIndex finds passes by recipe. Recipes are expensive, so it computes them only for families with a failure.
type passIndex struct {
	pending  map[family][]pendingPass
	byRecipe map[recipe][]pass
}

type pendingPass struct {
	test *results.Test
	pass pass
}

func (x *passIndex) add(t *results.Test, p pass) {
	if x.pending == nil {
		x.pending = map[family][]pendingPass{}
		x.byRecipe = map[recipe][]pass{}
	}
	f := familyOf(t)
	x.pending[f] = append(x.pending[f], pendingPass{t, p})
}

// of returns the passes of a test, whose recipe is key.
func (x *passIndex) of(t *results.Test, key recipe) []pass {
	f := familyOf(t)
	for _, p := range x.pending[f] {
		r := recipeOf(p.test)
		x.byRecipe[r] = append(x.byRecipe[r], p.pass)
	}
	delete(x.pending, f)
	return x.byRecipe[key]
}
