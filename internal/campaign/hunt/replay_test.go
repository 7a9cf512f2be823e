package hunt_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

var planSeed = flag.Int("plan-seed", 1, "seed of the plans of TestEveryPlanReplays")

// Any plan that a hunt can draw is saved, loaded and replayed identically, and its printed command
// repeats it. Drawing is cheap and running is not, so the test draws many plans and runs a subset that
// has every feature of them: in the full size, for each hunt separately.
func TestEveryPlanReplays(t *testing.T) {
	testsize.Long(t)
	hunts := [][]string{
		{"setting", "caspaxos", "workload", "lock"},
		{"nemesis", "disk:bitflip,power:torn,kill", "claims", "linearizable"},
		{"r", "3", "w", "2"},
	}
	for _, set := range sut.Subject().Settings {
		hunts = append(hunts, []string{"setting", set.Name})
	}
	var plans []plan
	for i, flags := range hunts {
		name := strings.Join(flags, " ")
		for _, s := range hunt.Plans(t, 20, append(flags, "seed", fmt.Sprint(*planSeed+1000*i))...) {
			p := plan{s, []string{name}}
			if len(flags) > 2 && s.Told() {
				p.features = append(p.features, name+" as flags")
			}
			for _, f := range featuresOf(s) {
				p.features = append(p.features, testsize.Pick("", name)+f)
			}
			plans = append(plans, p)
		}
	}
	commands := map[string]int{}
	for _, s := range cover(plans) {
		t.Run(s.Name(), func(t *testing.T) { commands[requireReplays(t, s)]++ })
	}
	t.Logf("of %d plans, these commands were run: %v", len(plans), commands)
	require.Positive(t, commands["run"])
	require.Positive(t, commands["replay"])
}

// Runs of programs take seconds, so this test compares what determines them instead of their histories.
func TestEveryPlanOfServersIsRestored(t *testing.T) {
	testsize.Long(t)
	for _, s := range hunt.ServerPlans(t) {
		requireSame := func(restored experiment.Spec) {
			run, err := restored.Resolve()
			require.NoError(t, err, s.Command())
			require.Equal(t, s.Plan, run.Spec().Plan)
			require.Len(t, run.Schedule(), len(s.Schedule), s.Command())
			for i, e := range run.Schedule() {
				require.EqualExportedValues(t, s.Schedule[i], e, s.Name())
			}
		}
		text, err := json.Marshal(hunt.Record(s))
		require.NoError(t, err)
		var stored results.Test
		require.NoError(t, json.Unmarshal(text, &stored))
		loaded, err := experiment.FromFailure(stored, s.Subject)
		require.NoError(t, err, s.Command())
		requireSame(loaded)
		if loaded.Told() {
			typed, flags := experiment.Default(s.Subject, s.World), pflag.NewFlagSet("", pflag.ContinueOnError)
			typed.Flags(flags)
			require.NoError(t, flags.Parse(loaded.Command()))
			requireSame(typed)
		}
	}
}

type plan struct {
	spec     experiment.Spec
	features []string
}

// featuresOf returns a plan's workload, variations, faults, and the flags that it sets.
func featuresOf(s experiment.Spec) []string {
	features := append(strings.Split(s.With, ","), "workload "+s.Workload)
	for _, e := range s.Schedule {
		features = append(features, nemesis.SpecOf(e.Fault).String())
	}
	asFlags := s.Told()
	for _, word := range s.Command() {
		if strings.HasPrefix(word, "--") {
			features = append(features, fmt.Sprint(word, asFlags))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(features)))
}

// cover greedily selects plans until each feature is in one of them.
func cover(plans []plan) (selected []experiment.Spec) {
	for {
		best := slices.MaxFunc(plans, func(a, b plan) int { return len(a.features) - len(b.features) })
		covered := slices.Clone(best.features)
		if len(covered) == 0 {
			return selected
		}
		selected = append(selected, best.spec)
		for i, p := range plans {
			plans[i].features = slices.DeleteFunc(p.features, func(f string) bool { return slices.Contains(covered, f) })
		}
	}
}

// requireReplays takes a plan through a hunt's report, a run directory, a regression case and the
// printed command. It returns the name of that command.
func requireReplays(t *testing.T, s experiment.Spec) string {
	root := t.TempDir()
	first, err := experiment.Execute(t.Context(), s, experiment.Options{Reach: true})
	require.NoError(t, err)
	requireSame := func(out *trial.Outcome, from string) {
		require.Equal(t, first.Hash, out.Hash, from)
		require.Equal(t, first.Record().Plan, out.Record().Plan, from)
		require.Equal(t, verdictsOf(first), verdictsOf(out), from)
	}

	failure := hunt.Failure{Test: hunt.Record(s)}
	reported, err := failure.Spec(s.Subject)
	require.NoError(t, err)
	saved, err := campaign.Save(t.Context(), reported, campaign.SaveOptions{Root: root, Replace: true})
	require.NoError(t, err)
	requireSame(saved.Outcome, "from the report")

	_, err = hunt.WriteCase(root, campaign.CaseOf(saved.Outcome))
	require.NoError(t, err)
	known, err := campaign.ReadCorpus(root)
	require.NoError(t, err)
	loaded, err := known[0].Spec(s.Subject, s.Budget)
	require.NoError(t, err)
	again, err := experiment.Execute(t.Context(), loaded, experiment.Options{})
	require.NoError(t, err)
	requireSame(again, "from the regression case")

	stored, err := results.Peek(saved.Dir.Path())
	require.NoError(t, err)
	args := append(stored.Test.Replay[len(results.Program()):], "--quiet")
	if args[0] == "replay" {
		require.Contains(t, outputOf(t, args), "the same history", args)
		return args[0]
	}
	output := outputOf(t, append(args, "--out", filepath.Join(root, "again")))
	repeated, err := results.Peek(filepath.Join(root, "again", s.Name()))
	require.NoError(t, err, output)
	require.Equal(t, stored.Test.Plan, repeated.Test.Plan, args)
	require.Equal(t, first.Hash, repeated.Verdicts.HistoryHash, args)
	return args[0]
}

func verdictsOf(out *trial.Outcome) map[checkers.Claim]checkers.Verdict {
	verdicts := map[checkers.Claim]checkers.Verdict{}
	for _, r := range out.Results {
		verdicts[r.Claim] = r.Verdict
	}
	return verdicts
}

// outputOf runs a command in this process, and returns its output and its error on one line.
func outputOf(t *testing.T, args []string) string {
	file, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	require.NoError(t, err)
	defer file.Close()
	defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
	os.Stdout = file
	root := (&cli.Program{Subjects: []*subject.Subject{sut.Subject()}}).Root()
	root.SetArgs(args)
	status := root.ExecuteContext(t.Context())
	text, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	return fmt.Sprint(strings.Fields(string(text)), status)
}
