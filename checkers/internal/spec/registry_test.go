package spec

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/assay-chaos/assay/checkers"
)

func TestEveryClaimHasAnOracleForEachModel(t *testing.T) {
	var covered []string
	for _, claim := range checkers.Claims() {
		d, _ := checkers.Define(claim)
		models := d.Models
		if models == nil {
			models = []string{""}
		}
		covered = append(covered, models...)
		for _, model := range models {
			// Only compare-and-sets can break this claim in a register, and these models have none.
			if claim == checkers.NoDuplicates && (model == checkers.ModelRegister || model == checkers.ModelKV) {
				continue
			}
			defined := slices.ContainsFunc(families, func(f family) bool {
				return f.options.Model == model && f.oracles[claim] != nil
			})
			assert.True(t, defined, "no family has an oracle of %s for the model %q", claim, model)
		}
	}
	assert.Subset(t, covered, checkers.Models(), "a model has no claim")
}
