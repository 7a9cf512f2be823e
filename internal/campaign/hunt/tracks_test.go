package hunt

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestTracksMeetAndAreLeftOut(t *testing.T) {
	testsize.Long(t)
	_, runs := serverHunt(t, func(c *Config) {
		c.Base.Subject.Settings[0].System, c.Base.Workload = operated{}, "register"
		c.Scenarios, c.Seeds = "combined", 120
	})
	tracks := [][]string{{"action"}, {"partition", "link"}, {"kill", "power", "pause"}, {"disk"}, {"clock"}}
	has := func(s experiment.Spec, kinds []string) bool {
		return slices.ContainsFunc(s.Schedule, func(e harness.Episode) bool { return slices.Contains(kinds, e.Fault.Kind()) })
	}
	for i, a := range tracks {
		for _, b := range tracks[:i] {
			seen := map[[2]bool]bool{}
			for _, s := range runs {
				seen[[2]bool{has(s, a), has(s, b)}] = true
			}
			require.True(t, seen[[2]bool{true, true}], "%v never meets %v", a, b)
			require.True(t, seen[[2]bool{true, false}] && seen[[2]bool{false, true}], "%v and %v are not independent", a, b)
		}
	}
}

func TestPatternThatClashesIsLeftOut(t *testing.T) {
	const kills = "kill:n0@0s-300ms,kill:n1@0s-300ms"
	c := withScenarios(t, `- {name: a, tracks: [["`+kills+`", none], pause:n0@0s-300ms]}`, 10)
	c.Scenarios = "a"
	h := hunterOf(t, c)

	lists := map[string]bool{}
	for _, s := range h.specs(t, 20) {
		lists[s.Nemesis] = true
	}
	require.Equal(t, map[string]bool{kills: true, "pause:n0@0s-300ms": true}, lists)
}

func TestPatternThatNeverFitsIsAnError(t *testing.T) {
	testsize.Long(t)
	for tracks, want := range map[string]string{
		"[kill:n0, kill:n3]":                  "kill:n3",
		"pause, [kill@20s-30s, none]":         "kill@20s-30s",
		"kill:n0@0s-300ms, pause:n0@0s-300ms": "pause:n0@0s-300ms",
	} {
		_, err := newHunter(withScenarios(t, "- {name: a, tracks: ["+tracks+"]}", 10))
		require.ErrorContains(t, err, want+" fits into no run")
	}
}

func TestScenarioThatDoesLessThanItSaysIsReported(t *testing.T) {
	for fields, want := range map[string]string{
		"faults: [kill], load: {reads: 0.1}":                          "The scenario a leaves out the workload txn-append",
		"faults: [partition@500ms, link:loss@0s-8s]":                  "of the periodic partition faults are scheduled",
		"tracks: [[kill, action]]":                                    "The scenario a leaves out action",
		"tracks: [link:delay:all:50ms@throughout, kill:leader@1s-2s]": "",
		"faults: [kill@2s]":                                           "",
	} {
		file := withScenarios(t, "- {name: a, "+fields+"}", 1).ScenarioFile
		h, _ := serverHunt(t, func(c *Config) { c.ScenarioFile, c.Scenarios, c.Seeds = file, "a", 1 })
		notes := strings.Join(h.report.Notes, " ")
		require.Contains(t, notes, want)
		require.Equal(t, want != "", strings.Contains(notes, "scenario a"), notes)
	}
}

func TestHuntOfServersBeginsWithTheFirstRoundAndItsEarlyScenarios(t *testing.T) {
	testsize.Long(t)
	h, _ := serverHunt(t, func(c *Config) { c.Base.Subject.Settings[0].System, c.Seeds = operated{}, 1 })
	var reached []string
	for number := range Usual(h.Base.Subject, experiment.Program).Seeds {
		reached = append(reached, h.planned(t, number).Entry.Name)
	}

	require.Equal(t, "power-outages", reached[0])
	require.Subset(t, reached[:40], []string{"single-node", "combined", "combined-on-one-node", "random-walk"})
	require.Subset(t, reached[:80], []string{"busy-node", "crash-after-action", "each-action"})
}
