package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
)

// runsDir is where runs go unless the user says otherwise.
const runsDir = "results/runs"

const runHelp = `Run one test: a store in one of its settings, in a world, under faults.

Judged are the claims that people make of the setting, and those that theory
promises of it under these faults (--claims to choose others). What happened is
kept in a run directory: the history, the verdicts, the nodes' logs, and a page
to open in a browser.

Settings for --setting, with N/R/W and what people say of them:
%s
Worlds for --world:
%s
Workloads for --workload (by default all that the setting can do with registers),
each with the setting that is taken where none is named:
%s
Faults for --nemesis: "all", or a list of KIND[:VARIANT][:OPTION]...[@WHEN], as
in kill:quick:majority,link:delay:50ms@5s. See also assay faults.
%s
The seed decides when, unless the entry does: kill@2s is one every 2 s,
kill@5s-15s is one from 5 s to 15 s of the fault phase, kill@3x are three, and
kill@after=partition strikes while nodes catch up after each partition. The
target same is whom that fault, or the entry before, has struck.

One word of the list may limit how many nodes are faulty at a time: faulty=2,
survivable (as many as the setting claims to survive) or beyond (more).

Claims for --claims:
%s
Exit status: 0 held, 1 broken, 2 unknown (nothing or too little was tested, a
fault did not bite, a budget ran out), 3 the run itself failed.`

func (p *Program) runCommand() *cobra.Command {
	spec := experiment.Default(p.Subjects[0], p.world())
	f := runFlags{subjects: p.Subjects}
	c := &cobra.Command{
		Use:   "run",
		Short: "run one test and judge it",
		Long:  fmt.Sprintf(runHelp, p.settingHelp()+p.variationHelp(), worldHelp(p.Subjects[0]), p.workloadHelp(), nemesis.Help(), claimHelp()),
		Example: `  assay run --setting SETTING --nemesis partition
  assay run --setting SETTING --nemesis partition,kill,pause --duration 1m
  assay run --setting SETTING --nodes 5 --nemesis partition:ring --json`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := f.complete(&spec, c.Flags()); err != nil {
				return err
			}
			return runOne(c.Context(), spec, f)
		},
	}
	fl := c.Flags()
	f.subject = p.subjectFlag(fl)
	spec.Flags(fl)
	fl.StringVar(&f.schedule, "schedule", "", "more faults, from a `file` with lines such as \"at 5s for 10s partition majority\" or \"every 2s kill\"")
	fl.StringVar(&f.out, "out", runsDir, "where the run directory goes")
	fl.BoolVar(&f.shrink, "shrink", false, "of a simulated run that broke a claim, look for a smaller one that breaks it too, and tell that; see assay shrink")
	fl.BoolVar(&f.asJSON, "json", false, "print the verdicts as JSON, and no progress")
	fl.BoolVarP(&f.quiet, "quiet", "q", false, "print no progress")
	return c
}

// variationHelp has a block for each subject that has variations.
func (p *Program) variationHelp() string {
	var b strings.Builder
	for _, s := range p.Subjects {
		if len(s.Variations) > 0 {
			fmt.Fprintf(&b, "\nVariations of %s for --with:\n", s.Name)
		}
		for _, v := range s.Variations {
			fmt.Fprintf(&b, "  %-16s  %s\n", v.Name, v.Doc)
		}
	}
	return b.String()
}

// runFlags are the flags of run that are no part of the spec.
type runFlags struct {
	subjects      []*subject.Subject
	subject       *string
	out, schedule string
	asJSON, quiet bool
	shrink        bool
	chosen        bool // nobody named the setting, and there are others
}

// complete turns flags into a spec.
func (f *runFlags) complete(s *experiment.Spec, flags *pflag.FlagSet) error {
	var err error
	if s.Subject, err = subject.Named(f.subjects, *f.subject); err != nil {
		return err
	}
	if !flags.Changed("world") {
		s.World = experiment.Worlds(s.Subject)[0]
	}
	if !flags.Changed("duration") {
		usual := experiment.Default(s.Subject, s.World)
		s.SetDuration(usual.Duration())
	}
	if s.Setting == "" {
		s.Setting = s.Subject.For(s.Workload)
		f.chosen = len(s.Subject.Settings) > 1
	}
	if !flags.Changed("seed") {
		s.Seed = rand.Uint64() >> 20 // short enough to type
	}
	if nemesis.IsAll(s.Nemesis) {
		s.Adjust(experiment.DropFaults)
	}
	if flags.Changed("schedule") {
		list, err := readSchedule(f.schedule)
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

// readSchedule returns the faults of a schedule file as a list.
func readSchedule(file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("--schedule: %w", err)
	}
	list, err := nemesis.ListOf(string(text))
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	return list, nil
}

// runOne runs a spec and tells what happened.
func runOne(ctx context.Context, s experiment.Spec, f runFlags) error {
	dir, err := results.Create(f.out, s.Name())
	if err != nil {
		return err
	}
	say := newTeller(ctx, os.Stderr, f.quiet || f.asJSON)
	if f.chosen {
		say.line("no --setting given: taking %s", s.Setting)
	}
	say.update(fmt.Sprintf("starting %s", textfmt.Plural(s.Nodes, "node")))
	out, err := experiment.Execute(ctx, s, experiment.Options{Dir: dir, Progress: say.snapshot, Again: say.again, Logf: say.line, Building: say.doing})
	say.end()
	interrupted := errors.Is(err, context.Canceled) && ctx.Err() != nil
	logs, _ := filepath.Glob(filepath.Join(dir.Path(), "logs", "*"))
	switch {
	case interrupted && out != nil: // the story says so
		return ended(results.ExitStatus(out.Verdict, err), report(os.Stdout, dir, f.asJSON))
	case interrupted && logs != nil:
		return errors.New("interrupted before the clients began; what there is of the nodes is in " + dir.Path())
	case interrupted:
		return errors.Join(errors.New("interrupted before there were any nodes"), os.RemoveAll(dir.Path()))
	case out == nil && !errors.Is(err, harness.ErrStandstill) && (logs == nil || errors.Is(err, errors.ErrUnsupported)):
		return errors.Join(err, os.RemoveAll(dir.Path())) // it was refused
	}
	if out == nil {
		return err
	}
	if f.shrink && err == nil && out.Verdict == checkers.Broken && experiment.Simulated(s.World) {
		k := shrink{subjects: f.subjects, root: f.out, limit: shrinkTime, asJSON: f.asJSON, quiet: f.quiet}
		return k.run(ctx, dir.Path())
	}
	err = errors.Join(err, report(os.Stdout, dir, f.asJSON))
	if err == nil && !f.asJSON && out.Verdict == checkers.Broken && experiment.Simulated(s.World) {
		err = answer(os.Stdout, "", hint{"Shrink it", textfmt.Command(results.CommandWith("shrink", dir.Path()))})
	}
	if note := results.Thoroughness(out.Verdict); note != "" && err == nil {
		say.line("%s", note)
	}
	return exit(out.Verdict, err)
}

// report prints what a run directory holds.
func report(w io.Writer, dir *results.Dir, asJSON bool) error {
	run, err := results.Load(dir.Path())
	if err != nil {
		return err
	}
	if !asJSON {
		width, _ := columns(w)
		return show(w, results.StoryIn(run, width))
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(struct {
		Path string       `json:"path"`
		Page string       `json:"page"`
		Test results.Test `json:"test"`
		*results.Verdicts
	}{dir.Path(), dir.PagePath(), run.Test, run.Verdicts})
}

func (p *Program) settingHelp() string {
	var b strings.Builder
	for _, s := range p.Subjects {
		if len(p.Subjects) > 1 {
			fmt.Fprintf(&b, "  of --subject %s:\n", s.Name)
		}
		width := 0
		for _, name := range s.Names() {
			width = max(width, len(name))
		}
		for i := range s.Settings {
			set := &s.Settings[i]
			numbers := ""
			if d := set.In(subject.Deployment{Nodes: 3, OpTimeout: time.Second}); d.N > 0 {
				numbers = fmt.Sprintf("%d/%d/%d ", d.N, d.R, d.W)
			}
			says := set.Says
			if says != "" {
				says = " “" + says + "”"
			}
			fmt.Fprintln(&b, strings.TrimRight(fmt.Sprintf("  %-*s  %s%s", width, set.Name, numbers, says), " "))
		}
	}
	return b.String()
}

func worldHelp(of *subject.Subject) string {
	var b strings.Builder
	for _, world := range experiment.Worlds(of) {
		fmt.Fprintf(&b, "  %-7s  %s\n", world, experiment.AboutWorld(world))
	}
	return b.String()
}

func (p *Program) workloadHelp() string {
	var b strings.Builder
	for _, s := range p.Subjects {
		if len(p.Subjects) > 1 {
			fmt.Fprintf(&b, "  of --subject %s:\n", s.Name)
		}
		for _, w := range s.Offers() {
			fmt.Fprintf(&b, "  %-14s  %s", w.Name, w.Doc)
			if len(s.Settings) > 1 {
				fmt.Fprintf(&b, " [%s]", s.For(w.Name))
			}
			b.WriteByte('\n')
		}
	}
	return b.String()
}
