package conformance

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// With TestFelt, which runs a body or checks a refusal on every arm, and TestNotFelt, this
// lets no fault exist without its tests.
func TestEveryVariant(t *testing.T) {
	listed := map[string]bool{}
	for _, v := range variants {
		specs, err := nemesis.Parse(v.spec)
		require.NoError(t, err)
		listed[specs[0].Kind], listed[specs[0].Kind+":"+specs[0].Variant] = true, true
		require.NotEmpty(t, without(slices.Concat(simulators, realKernels), v.refusedBy), "no world can do %s", v.spec)
	}
	for _, k := range nemesis.Kinds() {
		if k.Traits.Any(harness.Operates | harness.Upgrades) {
			continue // the subject supplies the mechanism: see the suite roles
		}
		assert.True(t, listed[k.Name], "%s has no body: add it to variants", k.Name)
		for _, v := range k.Variants {
			assert.True(t, listed[k.Name+":"+v], "%s:%s has no body: add it to variants", k.Name, v)
		}
	}
	for _, a := range arms {
		for _, spec := range a.sample {
			require.True(t, a.can(named(spec)), "%s samples %s", a.name, spec)
		}
	}
}
