package nemesis

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestMutantsKeepWhatTheListAskedFor(t *testing.T) {
	const length = 10 * time.Second
	kindsOf := func(schedule []harness.Episode) map[Spec]bool {
		kinds := map[Spec]bool{}
		for _, e := range schedule {
			kinds[SpecOf(e.Fault)] = true
		}
		return kinds
	}
	for _, list := range []string{"all", "kill,partition,link", "kill,pause,faulty=1", "replace,power"} {
		specs, err := Parse(list)
		require.NoError(t, err)
		for seed := range uint64(20) {
			parent, err := Schedule(seed, specs, 5, length)
			require.NoError(t, err)
			mutant, rng := parent, rand.New(rand.NewPCG(seed, 0))
			for range 20 {
				mutant = Mutate(rng, mutant, length)
			}
			require.NotEqual(t, parent, mutant)
			require.Equal(t, kindsOf(parent), kindsOf(mutant))
			require.Equal(t, Spares(5, parent), Spares(5, mutant))
			for i, e := range mutant {
				require.LessOrEqual(t, e.At+e.For, length)
				for _, earlier := range mutant[:i] {
					require.LessOrEqual(t, earlier.At, e.At)
					require.NotSame(t, earlier.Fault, e.Fault)
					if earlier.At+earlier.For > e.At {
						requireCompatible(t, earlier, e)
					}
				}
			}
		}
	}
}

// More damage than was drawn may take every copy of a record, which no store survives.
func TestMutantsRepeatNoDamage(t *testing.T) {
	for _, list := range []string{"disk:bitflip", "disk:rollback"} {
		specs, err := Parse(list)
		require.NoError(t, err)
		parent, err := Schedule(1, specs, 5, 10*time.Second)
		require.NoError(t, err)
		rng := rand.New(rand.NewPCG(1, 0))
		for range 50 {
			require.LessOrEqual(t, len(Mutate(rng, parent, time.Minute)), len(parent), "%s is repeated", list)
		}
	}
}

func requireCompatible(t *testing.T, a, b harness.Episode) {
	x, _ := kindNamed(a.Fault.Kind())
	y, _ := kindNamed(b.Fault.Kind())
	require.False(t, a.Waits, "two nodes are faulty")
	require.False(t, x.On == Network && y.On == Network)
	if x.On.shares(y.On) {
		for _, n := range a.Fault.Nodes() {
			require.NotContains(t, b.Fault.Nodes(), n)
		}
	}
}
