package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/seeds"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/zonelist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// runsDir is the default parent of run directories.
const runsDir = "results/runs"

const runHelp = `Run one test: a store in one setting and one world, under the given faults.

By default, run checks what the setting promises under these faults, and what
people claim of it. The run directory has the history, the verdicts, the nodes'
logs and a page for the browser. With --runs, only runs that did not hold are
saved, and the first broken one ends the series unless you add --keep-going.
If a fault suspends a promise, some runs of a series omit that fault.

In --nemesis, a comma adds faults to the same run.

Exit status: 0 held, 1 broken, 2 unknown, 3 the run could not be carried out.`

func (p *Program) runCommand() *cobra.Command {
	spec := experiment.Default(p.Subjects[0], p.world())
	f := runFlags{program: p}
	c := &cobra.Command{
		Use:   "run",
		Short: "run one test and check its claims",
		Long:  runHelp,
		Example: `  assay run --setting SETTING --nemesis partition
  assay run --setting SETTING --nemesis partition,kill --runs 10
  assay run --setting SETTING --nodes 5 --nemesis partition:ring --json`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := f.complete(c.Context(), &spec, c.Flags()); err != nil {
				return err
			}
			if c.Flags().Changed("runs") {
				return runSeries(c.Context(), spec, f)
			}
			if err := f.checkSingle(c.Flags()); err != nil {
				return err
			}
			return runOne(c.Context(), spec, f)
		},
	}
	fl := c.Flags()
	f.subject = p.subjectFlag(fl)
	spec.Flags(fl)
	spec.NodeFlags(fl)
	fl.StringVar(&f.quorums, "quorums", "", "`N/R/W` in place of --n, --r and --w, such as 3/1/3")
	fl.StringVar(&f.schedule, "schedule", "", "`file` of further faults, with lines such as \"at 5s for 10s partition majority\"")
	fl.StringVar(&f.out, "out", runsDir, "parent of the run directory")
	f.seriesFlags(fl)
	fl.BoolVar(&f.shrink, "shrink", false, "shrink a run that breaks a claim")
	outputFlags(fl, &f.asJSON, &f.quiet, "the verdicts")
	return c
}

// runFlags are the flags of run that are not part of the spec.
type runFlags struct {
	program       *Program
	subject       *string
	out, schedule string
	quorums       string
	asJSON, quiet bool
	shrink        bool
	series        seeds.Config
	chosen        bool // the setting is the default among several
}

// complete turns flags into a spec.
func (f *runFlags) complete(ctx context.Context, s *experiment.Spec, flags *pflag.FlagSet) error {
	var err error
	if s.Subject, err = subject.Named(f.program.Subjects, *f.subject); err != nil {
		return err
	}
	if flags.Changed("quorums") {
		if err := f.setQuorums(s, flags); err != nil {
			return err
		}
	}
	if !flags.Changed("world") {
		s.World = experiment.Worlds(s.Subject)[0]
	}
	*s = experiment.WithDiskProbe(ctx, *s)
	if !flags.Changed("duration") {
		usual := experiment.Default(s.Subject, s.World)
		s.SetDuration(usual.Duration())
	}
	if s.Setting == "" {
		s.Setting = s.DefaultSetting()
		f.chosen = len(s.Subject.Settings) > 1
	}
	pinned := changedFlags(flags)
	if flags.Changed("schedule") {
		pinned = append(pinned, "nemesis")
	}
	f.series.DefaultFaults = planner.DefaultFaults(s, slices.Contains(pinned, "nemesis"), "")
	s.UseDefaults(pinned...)
	switch {
	case flags.Changed("seed"):
	case flags.Changed("runs"):
		s.Seed = 1
	default:
		s.Seed = rand.Uint64() >> 20 // short enough to type
	}
	if !flags.Changed("nodes") {
		s.Adjust(experiment.DefaultNodes)
	}
	if nemesis.IsAll(s.Nemesis) {
		s.Adjust(experiment.DropFaults)
	}
	if flags.Changed("schedule") {
		list, err := readSchedule(f.schedule, s)
		if err != nil {
			return err
		}
		s.Nemesis = strings.TrimPrefix(s.Nemesis+","+list, ",")
	}
	var adjust experiment.Adjustments
	if !flags.Changed("nodes") {
		adjust |= experiment.AddNodes
	}
	if !flags.Changed("clients") {
		adjust |= experiment.AddClients
	}
	s.Adjust(adjust)
	return s.Validate()
}

// setQuorums sets the three flags that --quorums stands for, so that they count as the user's choices.
func (f *runFlags) setQuorums(s *experiment.Spec, flags *pflag.FlagSet) error {
	if flags.Changed("n") || flags.Changed("r") || flags.Changed("w") {
		return errors.New("--quorums already chooses N, R and W: omit --n, --r and --w")
	}

	list, err := experiment.ParseQuorums(f.quorums, s.Subject, s.Setting)
	if err != nil {
		return fmt.Errorf("--quorums: %w", err)
	}
	if len(list) != 1 {
		return errors.New("--quorums: a run has one choice of N/R/W: use matrix to compare several")
	}

	set := func(name string, size int) error { return flags.Set(name, strconv.Itoa(size)) }
	return errors.Join(set("n", list[0].N), set("r", list[0].R), set("w", list[0].W))
}

// readSchedule returns the faults of a schedule file as a list.
func readSchedule(file string, s *experiment.Spec) (string, error) {
	set, err := s.Subject.Setting(s.Setting)
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("--schedule: %w", err)
	}
	if _, err := zonelist.Parse(s.Zones); err != nil {
		return "", fmt.Errorf("--zones: %w", err)
	}
	zoned := *set
	zoned.Zones = s.Zones
	list, err := zoned.Cluster(s.Nodes).ListOf(string(text))
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	return list, nil
}

// runOne runs a spec and prints the result.
func runOne(ctx context.Context, s experiment.Spec, f runFlags) error {
	s.RejectMasked = true // No further run follows that could test such a fault alone.
	dir, err := results.Create(f.out, s.Name())
	if err != nil {
		return err
	}
	say := newTeller(ctx, os.Stderr, f.quiet || f.asJSON)
	if f.chosen {
		say.line("no --setting given: using %s", s.Setting)
	}
	say.update(fmt.Sprintf("starting %s", textfmt.Plural(s.Nodes, "node")))
	out, err := experiment.Execute(ctx, s, experiment.Options{Dir: dir, Progress: say.snapshot, Again: say.again,
		Logf: say.line, Building: say.doing, FailFast: true, Agreement: true})
	say.end()
	run := campaign.Classify(ctx, &s, out, err, nil)
	interrupted, broken := errors.Is(err, context.Canceled) && ctx.Err() != nil, run.Status() == tally.Broken
	logs, _ := filepath.Glob(filepath.Join(dir.Path(), "logs", "*"))
	switch {
	case interrupted && out != nil: // the report mentions the interruption
		return ended(run.Status(), report(os.Stdout, dir, f.asJSON))
	case interrupted && logs != nil:
		return errors.New("interrupted before the clients started (if a node does not become ready, a short " +
			"--start-timeout shows why); the nodes' logs are in " + dir.Path())
	case interrupted:
		return errors.Join(errors.New("interrupted before any node started"), os.RemoveAll(dir.Path()))
	case seeds.Refused(dir, out, err):
		return errors.Join(err, os.RemoveAll(dir.Path()))
	}
	if out == nil {
		return err
	}
	if experiment.IsRuntimeError(out.RecoveredPanic) {
		say.line("a request caused a runtime error in the server, which survived it: %s", out.RecoveredPanic)
	}
	if f.shrink && err == nil && broken {
		return f.shrinker().run(ctx, dir.Path())
	}
	var l ledger.Ledger
	planner.ExpectDefaults(&l, s, f.series.DefaultFaults)
	omitted := l.Omissions()
	err = errors.Join(err, reportWith(os.Stdout, dir, f.asJSON, additions{Omitted: omitted}))
	switch {
	case err != nil || f.asJSON:
	case broken:
		err = answer(os.Stdout, "", nextSteps(dir.Path(), s.World)...)
	case run.Unexplained != "" && len(out.Run.History.Faults) > 0:
		err = answer(os.Stdout, "If this anomaly is intended, narrow the promise with except or not-applicable.")
	case omitted != nil:
		err = answer(os.Stdout, "Not tested: "+strings.Join(omitted, "; ")+".")
	}
	if note := results.Thoroughness(out.Verdict); note != "" && err == nil {
		say.line("%s", note)
	}
	return ended(run.Status(), err)
}

func (f *runFlags) shrinker() *shrink {
	return &shrink{program: f.program, root: f.out, limit: shrinkTime, asJSON: f.asJSON, quiet: f.quiet}
}

// nextSteps returns the hints below the report of a broken run.
func nextSteps(path, world string) (hints []hint) {
	hints = []hint{{"Shrink it", textfmt.Command(results.CommandWith("shrink", path))}}
	if experiment.WorldNamed(world).Compiled { // elsewhere a fix leaves no old build to compare with
		hints = append(hints, rerunHint(path))
	}
	return hints
}

// report prints the report of a run directory.
func report(w io.Writer, dir *results.Dir, asJSON bool) error {
	return reportWith(w, dir, asJSON, additions{})
}

// additions are the fields of a report's JSON that the run directory does not have.
type additions struct {
	Recipe   *recipe      `json:"recipe,omitempty"`
	Omitted  []string     `json:"omitted,omitempty"`
	Original *originalRun `json:"original,omitempty"`
}

// reportWith is report with further fields in the JSON.
func reportWith(w io.Writer, dir *results.Dir, asJSON bool, more additions) error {
	run, err := results.Load(dir.Path())
	if err != nil {
		return err
	}
	if !asJSON {
		width, _ := columns(w)
		return show(w, results.StoryIn(run, width))
	}
	account := cmp.Or(run.Account, new(harness.Account))
	var expected []harness.LogMatches
	if account.Logs != nil {
		expected = account.Logs.Expect
	}
	return printIndented(w, struct {
		Path string       `json:"path"`
		Page string       `json:"page"`
		Test results.Test `json:"test"`
		*results.Verdicts
		Expected   []harness.LogMatches   `json:"expected_logs,omitempty"`
		Assertions *harness.AssertionScan `json:"assertions,omitempty"`
		additions
		Leadership *harness.Leadership `json:"leadership,omitempty"`
	}{dir.Path(), dir.PagePath(), run.Test, run.Verdicts, expected, account.Assertions, more, account.Leadership})
}
