package hunt

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

const ownScenarios = `
- name: restart-after-cut
  faults:
    - [partition:one@0s-200ms]
    - [kill:same@after=partition]
  load: {clients: 7}
- name: all-paused
  faults: [pause:all@throughout]
`

func withScenarios(t *testing.T, text string, runs int) Config {
	c := small("abd", runs, 500)
	c.Base.Nemesis, c.ScenarioFile = "", filepath.Join(t.TempDir(), "own.yaml")
	require.NoError(t, os.WriteFile(c.ScenarioFile, []byte(text), 0o644))
	return c
}

func TestHuntStartsWithTheUsersScenarios(t *testing.T) {
	c := withScenarios(t, ownScenarios, 24)
	h := hunterOf(t, c)
	for number, faults := range []string{"partition:one@0s-200ms,kill:same@after=partition", "pause:all@0s-625ms", "partition:one@0s-200ms,kill:same@after=partition"} {
		s := h.planned(t, number).Spec
		require.Equal(t, faults, s.Nemesis)
		require.Equal(t, number%2 == 0, s.Clients == 7)
	}

	r := run(t, c)
	require.GreaterOrEqual(t, r.Total().Scenarios["restart-after-cut"].Counted, openingRounds)
	require.Contains(t, r.Args, "--scenario-file="+c.ScenarioFile)
}

func TestScenarioWithoutACountedRunMakesAHuntUnknown(t *testing.T) {
	r := run(t, withScenarios(t, "- {name: a, faults: [[kill]]}\n- {name: b, faults: [[pause]]}", 20))
	require.Empty(t, r.Doubts())
	for want, runs := range map[string]ScenarioRuns{
		"1 scenario had no run (b): use at least 6 runs":    {},
		"the scenario b had 3 runs, and none counted: idle": {Runs: 3, Why: "idle"},
	} {
		r.Blocks[0].Scenarios["b"] = runs
		require.Equal(t, []string{want}, r.Doubts())
		require.Equal(t, results.ExitUnknown, r.ExitStatus())
	}
}

func TestNamedScenariosAreTheOnlyOnes(t *testing.T) {
	c := withScenarios(t, ownScenarios, 40)
	c.Scenarios = "restart-after-cut"
	total := run(t, c).Total()
	require.Equal(t, 40, total.Scenarios["restart-after-cut"].Runs)

	for list, want := range map[string]string{"restart-after-cat": "restart-after-cut", "resurrected-deletes": "does not apply: it cannot set --deletes", " ": "names no scenario"} {
		c.Scenarios = list
		_, err := Run(t.Context(), c)
		require.ErrorContains(t, err, want)
	}
}

func TestNamedScenarioWithStepsCanHold(t *testing.T) {
	c := small("abd", 12, 12)
	c.Scenarios, c.Base.Nemesis, c.Pinned = "deposed-leader", "", nil
	r := run(t, c)

	require.Empty(t, r.Doubts())
	require.Equal(t, 12, r.Ledger().Counts[r.series()].Runs, "the verdict rests on a named scenario, even if it is aimed")
}

func TestFormerNameSelectsBothScenarios(t *testing.T) {
	var c Config
	c.Scenarios = "stalled-node,long-outage"
	c.Base.World = "program"
	selected, err := c.scenarios()
	require.NoError(t, err)

	var names []string
	for _, e := range selected {
		names = append(names, e.Name)
	}
	require.ElementsMatch(t, []string{"stalled-node", "stalled-disk", "long-outage", "snapshot-after-outage"}, names)
}

func TestNamedScenarioServesAnyClaim(t *testing.T) {
	for claim, scenario := range map[string]string{"progresses": "stalled-node", "recovers": "slow-quorums"} {
		c := asked(t, "claims", claim).Config
		c.Scenarios = scenario

		run := hunterOf(t, c).planned(t, 0)
		require.Equal(t, scenario, run.Entry.Name)
		require.Equal(t, []checkers.Claim{checkers.Claim(claim)}, run.Spec.Claims)
		require.Equal(t, claim == "progresses", run.Spec.Freeze)
	}
}

func TestOwnScenarioThatCannotRunIsAnError(t *testing.T) {
	testsize.Long(t)
	for fields, want := range map[string]string{
		"faults: [kill], load: {nodes: 1}, needs: nodes": "it cannot set --nodes",
		"faults: [kill, link:reset]":                     "link:reset is not available",
		"faults: [kill], load: {keys: 0}":                "no value of --keys",
		"faults: [kill@5s-6s]":                           "does not fit",
	} {
		_, err := Run(t.Context(), withScenarios(t, "- {name: a, "+fields+"}", 10))
		require.ErrorContains(t, err, want)
	}
}

func TestInvalidScenarios(t *testing.T) {
	for text, want := range map[string]string{
		"":                                    "it has no scenario",
		"a":                                   "expected a list of scenarios",
		"- {name: a, fault: [[kill]]}":        `line 1: unknown key "fault"`,
		"- {faults: [[kill]]}":                "scenario 1",
		"- {name: a, tracks: [kill, none]}":   "track 2 has no fault",
		"- {name: a, tracks: ['kill, none']}": "both none and a fault",
		"- {name: a, tracks: kill, faults: kill}": "both faults and tracks",
		"- {name: a}":                                                   "at least one row",
		"- {name: a, faults: [[none]]}":                                 "first row",
		"- {name: a, faults: [[kil]]}":                                  "kill",
		`- {name: a, faults: [["kill,pause"]]}`:                         "not a single fault",
		"- {name: a, faults: [[kill]], load: {key: [1]}}":               "keys",
		"- {name: a, faults: [[kill]], load: {keys: [many]}}":           "many",
		"- {name: a, faults: [[kill]], needs: [keys]}":                  "no values",
		"- {name: a, faults: [[kill]]}\n- {name: a, faults: [[pause]]}": "two scenarios are named a",
	} {
		_, err := catalogue.Parse([]byte(text), nemesis.Parse)
		require.ErrorContains(t, err, want, "%q", text)
	}
}

func TestScenarioSpellings(t *testing.T) {
	for _, text := range []string{
		"- {name: a, faults: [[kill]], weight: 2, frozen: true, load: {freeze: [false, true]}}",
		"\uFEFFname: a\r\nfaults: kill\r\nweight: '2'\r\nfrozen: yes\r\nneeds:\r\nload: {freeze: [no, On]}\r\n---\r\n",
		"- {x-a: &a {weight: 2, frozen: on}, <<: *a, name: a, x-b: &b [kill], faults: *b, load: {freeze: [off, YES]}}",
	} {
		all, err := catalogue.Parse([]byte(text), nemesis.Parse)
		require.NoError(t, err, text)
		require.Len(t, all, 1)
		s := all[0]
		require.Equal(t, []any{"a", 2, true}, []any{s.Name, s.Weight, s.Frozen})
		require.Equal(t, []catalogue.Track{{Patterns: []catalogue.Pattern{{{Kind: "kill"}}}, Essential: true}}, s.Tracks)
		for i, value := range s.Load["freeze"] {
			spec := experiment.Spec{}
			spec.Freeze = i == 0
			require.NoError(t, catalogue.SetFlag(&spec, "freeze", value))
			require.Equal(t, i == 1, spec.Freeze)
		}
	}
}

func FuzzScenarios(f *testing.F) {
	f.Add([]byte(ownScenarios))
	f.Add([]byte("- {name: a, tracks: [[partition, none], ['pause, kill:same@after=partition']]}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		all, err := catalogue.Parse(text, nemesis.Parse)
		require.Equal(t, err == nil, len(all) > 0)
	})
}

// tunable is a system that accepts every option but "missing".
type tunable struct {
	program.System
}

func (s tunable) Configure(c subject.Configuration) (harness.System, error) {
	if _, ok := c.Options["missing"]; ok {
		return nil, os.ErrNotExist
	}
	return s, nil
}

// serverHunt plans runs of a server without executing them.
func serverHunt(t *testing.T, change func(*Config)) (*hunter, []experiment.Spec) {
	reference, err := sut.Subject().Setting("caspaxos")
	require.NoError(t, err)
	of := &subject.Subject{
		Name: "server", Workloads: []string{"register", "set", "cas-register", "txn-append", "txn-wr"},
		Options: []subject.Option{{Name: "snapshots", Values: []string{"10", "100"}}, {Name: "missing", Values: []string{"1"}}},
		Settings: []subject.Setting{{
			Name: "default", System: tunable{reference.Default().System.(program.System)}, CAS: true, Survives: func(n int) int { return (n - 1) / 2 },
			Promises: []subject.Promise{{Claim: checkers.Linearizable}, {Claim: checkers.StrictSerializable}, {Claim: checkers.Progresses}},
		}},
	}
	c := Usual(of, experiment.Program)
	c.Base.Setting = "default"
	change(&c)
	h := hunterOf(t, c)
	h.executeRun = func(*experiment.Run, context.Context, experiment.Options) (*trial.Outcome, error) {
		return nil, errors.New("a probe would build the server")
	}
	return h, h.specs(t, c.Seeds)
}

func TestHuntOfServersVariesWorkloadsAndOptions(t *testing.T) {
	testsize.Long(t)
	h, runs := serverHunt(t, func(*Config) {})
	for _, s := range h.report.Opening {
		require.True(t, s.Inapplicable == "" || s.Name == "maintenance" || s.Name == "large-value" || s.Name == "membership" || strings.Contains(s.Name, "action"), "%+v", s)
	}
	workloads, options, faults := map[string]bool{}, map[string]bool{}, ""
	for _, s := range runs {
		workloads[s.Workload], options[s.With] = true, true
		faults += " " + s.Nemesis
		require.Zero(t, s.Deletes, "the subject has no deletes")
	}
	require.Equal(t, map[string]bool{"": true, "txn-append": true}, workloads)
	require.Equal(t, map[string]bool{"": true, "snapshots=10": true, "snapshots=100": true}, options)
	require.False(t, strings.Contains(faults, "leader"), "the system has no leader")
}

func TestHuntOfServersKeepsGivenFlags(t *testing.T) {
	_, runs := serverHunt(t, func(c *Config) {
		c.Base.Workload, c.Base.Nemesis, c.Pinned, c.Seeds = "set", "kill", []string{"rate", "nodes"}, 20
	})
	for _, s := range runs {
		require.Equal(t, []any{"set", 200.0, 0, 3}, []any{s.Workload, s.Rate, s.Burst, s.Nodes})
		for _, e := range s.Schedule {
			require.Equal(t, "kill", e.Fault.Kind())
		}
	}
}

// operated is a server with two operator actions.
type operated struct{ testServer }

func (operated) Actions() []harness.Action {
	return []harness.Action{{Name: "compact"}, {Name: "backup"}}
}

func (operated) Act(context.Context, harness.World, string, int) (string, error) { return "done", nil }
