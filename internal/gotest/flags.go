package gotest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// flags are the -assay.* flags of go test.
type flags struct {
	seed                            uint64
	runs, jobs                      int
	rate                            float64
	during, duration, opTimeout     time.Duration
	recoverWithin, startTimeout     time.Duration
	world, nemesis, setting, claims string
	out                             string
	named                           string // the only run to make
	checker                         checkers.Engine
	twice, details                  bool
	inspect                         inspectFlags
	explain                         string
	rerun                           rerunFlags
}

var given flags

func init() {
	if !testing.Testing() {
		return // a program that calls assay.Main has its own flags
	}
	f := flag.CommandLine
	given.inspect.define(f)
	f.StringVar(&given.explain, "assay.explain", "",
		"instead of testing, find the moment and the code that led to the failure in this run `directory`")
	given.rerun.define(f)
	f.Uint64Var(&given.seed, "assay.seed", 1, "seed of the first run of each assay.Test; the others count up from it")
	f.Func("assay.runs",
		"`number` of ordinary runs of each assay.Test; 1 also omits the aimed runs, and the name that a failure prints "+
			"selects its run (default: "+usually(func(d experiment.CampaignDefaults) any { return d.Runs })+")",
		given.setRuns)
	f.IntVar(&given.jobs, "assay.jobs", 0,
		"most runs at a time in each test (default: one per processor in a simulator, and otherwise as many as fit)")
	f.DurationVar(&given.during, "assay.for", 0, "continue with further seeds for this long")
	f.DurationVar(&given.duration, "assay.duration", 0,
		"length of a run (default: "+usually(func(d experiment.CampaignDefaults) any { return d.Duration })+")")
	f.Float64Var(&given.rate, "assay.rate", 0, "operations per second in total (default: the setting's, or the world's)")
	f.DurationVar(&given.opTimeout, "assay.op-timeout", 0,
		"how long a client waits for an operation (default: the setting's, or the world's)")
	f.DurationVar(&given.recoverWithin, "assay.recover-within", 0,
		"time for every node to serve again after the faults (default: the setting's, or 1m)")
	f.DurationVar(&given.startTimeout, "assay.start-timeout", 0, "time for a started node to become ready (default: the setting's, or 5m)")
	f.StringVar(&given.world, "assay.world", "",
		"where to run: sim, program, docker, local (default: the test's own, "+
			"or the first of these that the subject has)")
	f.StringVar(&given.nemesis, "assay.nemesis", "", "faults to inject, such as partition,kill (default: the test's own)")
	f.StringVar(&given.setting, "assay.setting", "", "the subject's setting (default: the test's own)")
	f.StringVar(&given.claims, "assay.claims", "", "claims to check, such as linearizable (default: what the setting promises)")
	f.Var(&given.checker, "assay.checker", "checker of linearizability: both, assay or porcupine (default: the test's own)")
	f.BoolVar(&given.details, "assay.details", false,
		"make a passing test list all that it did not test, with the reasons, and the code of a simulated server that never ran")
	f.BoolVar(&given.twice, "assay.twice", false, "run every simulated seed twice, and fail at the first difference")
	f.StringVar(&given.out, "assay.out", "",
		"directory for the run directories of failures (default: the test's artifacts, with -artifacts)")
}

// setRuns parses -assay.runs.
func (f *flags) setRuns(text string) error {
	if _, isName := planner.SeedIn(text); isName {
		f.named = text
		return nil
	}

	runs, err := strconv.ParseInt(text, 0, 0)
	if err != nil {
		return errors.New("use a number, or the name of a run that a failure has printed")
	}
	f.runs = int(runs)
	return nil
}

// sameFlag matches the command's flags that go test also has.
var sameFlag = regexp.MustCompile(
	`--(seed|jobs|duration|rate|op-timeout|world|nemesis|setting|claims|recover-within|start-timeout|arg|env)\b`)

// advice returns an error's text, with the command's flags replaced by those of go test.
func advice(err error) string {
	return textfmt.Terminal(withTestFlags(err.Error()))
}

func withTestFlags(text string) string { return sameFlag.ReplaceAllString(text, "-assay.$1") }

// artifacts reports whether go test keeps what a test puts into its ArtifactDir.
func (f *flags) artifacts() bool {
	kept := flag.Lookup("test.artifacts")
	return kept != nil && kept.Value.String() == "true"
}

// otherTest reports whether the flags change what is tested.
func (f *flags) otherTest() bool {
	return f.world != "" || f.nemesis != "" || f.setting != "" || f.claims != "" || f.duration > 0 ||
		f.rate != 0 || f.opTimeout != 0 || f.recoverWithin > 0 || f.startTimeout > 0
}

// replays reports whether the flags select one known run, as a printed replay command does. Nothing else should
// then fail first.
func (f *flags) replays() bool { return f.named != "" || (f.runs == 1 && isSet("assay.seed")) }

// isSet reports whether the command line has a flag.
func isSet(name string) (set bool) {
	flag.Visit(func(f *flag.Flag) { set = set || f.Name == name })
	return set
}

// fits rejects a duration beyond the timeout of go test, which would abort all tests with a panic.
func (f *flags) fits(t *testing.T) error {
	if end, bounded := t.Deadline(); bounded && f.during > 0 && time.Until(end) < f.during {
		return fmt.Errorf("-assay.for=%v exceeds the time left for the tests: use a longer -timeout, or -timeout=0 for none", f.during)
	}
	return nil
}

// command returns the command that repeats a run which its seed determines.
func (k *test) command(s *experiment.Spec) []string {
	if k.hunts {
		return k.commandWith(k.base.Seed, strconv.Itoa(k.runs))
	}
	return k.commandWith(s.Seed, "1")
}

// commandOf returns the command that makes only one run of the series.
func (k *test) commandOf(run *planner.Run) []string {
	if run.Entry == nil && run.Spec.Nemesis == k.base.Nemesis {
		return k.command(&run.Spec)
	}
	return k.commandWith(k.base.Seed, run.Name())
}

// commandWith returns the command of the test, with its values of -assay.seed and -assay.runs.
func (k *test) commandWith(seed uint64, runs string) []string {
	self, flags := sources.Running(), *k.flags
	if k.severalWorlds {
		flags.world = k.base.World
	}
	return slices.Concat([]string{"go", "test"}, self.Chdir(), []string{cmp.Or(self.Package, ".")}, self.Flags(),
		[]string{"-run", k.pattern()}, flags.words(seed, runs))
}

// pattern returns the -run pattern that matches only this test.
func (k *test) pattern() string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(k.Name()), "/", "$/^") + "$"
}

// words returns the command line that repeats some runs of a test.
func (f *flags) words(seed uint64, runs string) []string {
	words := []string{"-assay.seed=" + strconv.FormatUint(seed, 10), "-assay.runs=" + runs}
	for _, x := range []struct{ name, value string }{
		{"world", f.world}, {"nemesis", f.nemesis}, {"setting", f.setting}, {"claims", f.claims},
		{"checker", string(f.checker)},
	} {
		if x.value != "" {
			words = append(words, "-assay."+x.name+"="+x.value)
		}
	}
	for _, x := range []struct {
		name  string
		value time.Duration
	}{
		{"duration", f.duration}, {"op-timeout", f.opTimeout},
		{"recover-within", f.recoverWithin}, {"start-timeout", f.startTimeout},
	} {
		if x.value > 0 {
			words = append(words, "-assay."+x.name+"="+x.value.String())
		}
	}
	if f.rate != 0 {
		words = append(words, fmt.Sprint("-assay.rate=", f.rate))
	}
	return words
}

// usually describes a default value in each world.
func usually(what func(experiment.CampaignDefaults) any) string {
	var all []string
	for _, w := range experiment.AllWorlds() {
		all = append(all, fmt.Sprintf("%v in %s", what(w.Campaign), w.Name))
	}
	return strings.Join(all, ", ")
}
