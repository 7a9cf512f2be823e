package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/seeds"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// seriesFlags adds the flags that make a series of a run.
func (f *runFlags) seriesFlags(flags *pflag.FlagSet) {
	flags.IntVar(&f.series.Runs, "runs", 0, "try this many seeds, counting up from --seed or 1")
	flags.BoolVar(&f.series.KeepGoing, "keep-going", false, "with --runs: continue after a broken run")
	flags.IntVar(&f.series.Jobs, "jobs", 0, "with --runs: most runs at a time (default: by processors and load)")
}

// checkSingle rejects the flags of a series in a single run.
func (f *runFlags) checkSingle(flags *pflag.FlagSet) error {
	if err := experiment.Workers.Check(f.series.Jobs); err != nil {
		return err
	}
	if flags.Changed("keep-going") {
		return errors.New("--keep-going applies to a series of runs: add --runs")
	}
	if f.series.Jobs > 1 { // A single run is one job.
		return errors.New("--jobs applies to a series of runs: add --runs")
	}
	return nil
}

// runSeries runs a spec with consecutive seeds. It prints a line per run, the report of the first
// broken one, and a summary.
func runSeries(ctx context.Context, s experiment.Spec, f runFlags) error {
	if f.shrink && f.asJSON {
		return errors.New("--runs with --json cannot also --shrink: use the command shrink on a run's path")
	}
	c := f.series
	c.Spec, c.Out = s, f.out
	say := newTeller(ctx, os.Stderr, f.quiet || f.asJSON)
	defer say.end()
	c.Options = experiment.Options{Logf: say.line, Building: say.doing, FailFast: !c.KeepGoing}
	var printErr error
	done := 0
	progress := func(planned int) {
		say.part(float64(done)/float64(planned),
			fmt.Sprintf("%s of %s done", textfmt.Count(done), textfmt.Plural(planned, "run")))
	}
	c.Each = func(run seeds.Run, planned int) {
		done++
		if !f.asJSON {
			printErr = cmp.Or(printErr, say.beside(func() error { return show(os.Stdout, run.String()+"\n") }))
		}
		progress(planned)
	}
	if err := c.Validate(); err != nil {
		return err
	}
	if f.chosen {
		say.line("no --setting given: using %s", s.Setting)
	}
	progress(c.Runs)
	r, err := seeds.Execute(ctx, c)
	if say.end(); err != nil && len(r.Runs) == 0 {
		return err
	}
	return ended(r.ExitStatus(), errors.Join(err, printErr, f.printSeries(ctx, r)))
}

func (f *runFlags) printSeries(ctx context.Context, r *seeds.Report) error {
	if f.asJSON {
		return printIndented(os.Stdout, r)
	}
	var err error
	if first := r.FirstBroken(); first != nil {
		err = errors.Join(show(os.Stdout, "\n"), f.printBroken(ctx, first.Path, r.World))
	}
	lead := "\n" + r.Ledger.GridText(lineWidth(os.Stdout))
	if r.CrossCheck.Keys > 0 {
		lead += r.CrossCheck.String() + ".\n"
	}
	err = errors.Join(err, show(os.Stdout, lead), answer(os.Stdout, r.Summary()))
	for _, remark := range r.Ledger.Remarks() {
		err = errors.Join(err, answer(os.Stdout, remark))
	}
	return err
}

// printBroken prints the report of a broken run, or that of its shrunk form with --shrink.
func (f *runFlags) printBroken(ctx context.Context, path, world string) error {
	if f.shrink && ctx.Err() == nil {
		err := f.shrinker().run(ctx, path)
		if errors.Is(err, status{results.ExitBroken}) {
			return nil
		}
		return err
	}
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(report(os.Stdout, dir, false), answer(os.Stdout, "", nextSteps(path, world)...))
}
