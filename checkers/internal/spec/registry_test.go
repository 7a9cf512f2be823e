package spec

import (
	"math/rand/v2"
	"slices"
	"strings"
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
	for _, claim := range checkers.ClaimsAbout(checkers.Siblings) {
		d, _ := checkers.Define(claim)
		defined := slices.ContainsFunc(families, func(f family) bool {
			return strings.Contains(f.name, checkers.Siblings) && f.oracles[claim] != nil
		})
		// Siblings break linearizable as soon as a key has two values.
		assert.True(t, defined || d.Models == nil || claim == checkers.Linearizable, "no family has an oracle of %s for siblings", claim)
	}
	assert.Subset(t, covered, checkers.Models(), "a model has no claim")
}

// Together with the oracles, each of which must find violations, this covers the manual's table of data types.
func TestClaimsOfOtherDataTypesAreRefused(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 5))
	for _, f := range families {
		if d, _ := checkers.Define(f.claims()[0]); d.Models == nil {
			continue
		}
		in, options := f.random(r, 8), f.judgeOptions()
		others := checkers.ClaimsWhere(func(d checkers.Definition) bool {
			if checkers.SeveralValues(in.History) {
				return d.Models != nil && !slices.Contains(options.Judgeable(in), d.Claim)
			}
			return !d.About(f.options.Model)
		})
		for _, result := range checkers.Check(in, others, lawBudget, options) {
			assert.EqualValues(t, "unsuitable-history", result.Code, "%s of %s: %s", result.Claim, f.name, result.Reason)
		}
	}
}
