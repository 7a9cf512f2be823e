package catalogue

import (
	"io/fs"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

func TestEachScenarioIsDefinedAndOrderedOnce(t *testing.T) {
	var order struct{ First, Later []string }
	read("order.yaml", &order)

	var defined []string
	for _, d := range definitions() {
		require.NotContains(t, defined, d.Name)
		defined = append(defined, d.Name)

		worlds := []string{experiment.Sim, experiment.Program, realTime}
		require.Subset(t, worlds, d.Worlds, d.Name)
		for world := range d.In {
			require.Contains(t, worlds, world, d.Name)
		}
	}
	require.ElementsMatch(t, defined, slices.Concat(order.First, order.Later))
}

func TestTheFirstRoundIsAimed(t *testing.T) {
	for _, w := range experiment.AllWorlds() {
		for _, e := range FirstRound(w.Name) {
			require.True(t, e.Aimed(), e.Name)
		}
		for _, e := range Later(w.Name) {
			require.NoError(t, e.validateLoad(), e.Name)
		}
	}
}

func TestAWorldReplacesKeys(t *testing.T) {
	simulated := Find(FirstRound(experiment.Program), "hot-key")
	real := Find(FirstRound(experiment.Local), "hot-key")

	require.Equal(t, words{"4000"}, simulated.Load["rate"])
	require.Equal(t, words{"600"}, real.Load["rate"])
	require.Equal(t, simulated.Needs, real.Needs)
	require.Nil(t, Find(FirstRound(experiment.Sim), "hot-key"))
}

func TestNoScenarioListsNodeNumbers(t *testing.T) {
	topics, err := fs.Glob(files, "scenarios/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, topics)

	for _, file := range topics {
		text, err := files.ReadFile(file)
		require.NoError(t, err)
		require.NotRegexp(t, `:n\d`, string(text), file)
	}
}

// A definition can inherit its keys from another, so a forgotten situation shows as a duplicate.
func TestEachScenarioHasItsOwnShortSituation(t *testing.T) {
	names := map[string]string{}
	for _, d := range definitions() {
		situation := d.Keys["situation"].Value
		require.Regexp(t, `^[a-z][^,;.]{5,49}$`, situation, d.Name)
		require.Empty(t, names[situation], d.Name)
		names[situation] = d.Name
	}
}

func TestAUsersScenarioMayHaveASituation(t *testing.T) {
	all, err := Parse([]byte("[{name: a, situation: a crash, faults: kill}, {name: b, faults: kill}]"), nemesis.Parse)
	require.NoError(t, err)
	require.Equal(t, "a crash", all[0].Situation)
	require.Empty(t, all[1].Situation)
}
