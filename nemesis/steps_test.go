package nemesis_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

func scheduleOf(list string, nodes int) ([]harness.Episode, error) {
	specs, err := nemesis.Parse(list)
	if err != nil {
		return nil, err
	}
	return nemesis.Schedule(0, specs, nodes, 10*time.Second)
}

func TestPartsMoveWithEachRound(t *testing.T) {
	episodes, err := scheduleOf("kill:part=lead@0s-1s@until=serving@rounds=2,pause:part=right@1s-2s", 5)
	require.NoError(t, err)
	text, err := nemesis.Encode(episodes)
	require.NoError(t, err)
	episodes, err = nemesis.Decode(text)
	require.NoError(t, err)
	require.Len(t, episodes, 4)
	for i, want := range [][]int{{0}, {3, 4}, {1}, {0, 4}} {
		require.ElementsMatch(t, want, episodes[i].Fault.Nodes())
	}
	require.Equal(t, []harness.Condition{harness.Serves}, episodes[2].Step.Begun)
}

func TestInvalidSteps(t *testing.T) {
	for list, want := range map[string]string{
		"kill:part=middle@0s-1s":                    "middle",
		"kill:part=lead":                            "fixed times",
		"kill@until=serving":                        "fixed times",
		"kill@0s-1s@until=soon":                     "not a condition",
		"kill@0s-1s@then=0-writes":                  "not a condition",
		"kill@0s-6s@rounds=2":                       "do not fit",
		"kill@0s-1s@until=elected":                  "does not report its leader",
		"kill@0s-1s@untl=hit":                       "until=",
		"kill:part=right@0s-1s":                     "no node",
		"kill:part=lead@0s-2s,kill:part=lead@1s-3s": "overlaps",
	} {
		_, err := scheduleOf(list, 2)
		require.ErrorContains(t, err, want, list)
	}
}
