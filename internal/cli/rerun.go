package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/rerun"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

const rerunHelp = `Measure how often a stored failure recurs after a change.

The runs keep the stored faults and load, and use the seeds after the stored
one. A recurrence breaks the same claim with the same code. The first one is
saved with the changes, for example to read its debug logs.

The rate is compared with the rate without the changes. In the simulator,
edited source is detected, and the old programs come from the build cache.
Elsewhere, run this command once before you edit: it stores the rate in DIR.
To test an edited subject file, name it with -f.

Without --runs or --for, the number of seeds doubles while they are too few, up
to 80 for programs, 3,200 in sim, and otherwise 20. A node that never becomes
ready prolongs a run by --start-timeout. A container without a command of its
own gets --arg in place of its image's arguments.

The conclusion in --json is one of:
  gone               no run is broken, and the rate is significantly lower
  still-occurs       a run with the changes has the failure
  rarer              the same, but the rate is significantly lower
  other-failure      a run has a different failure
  too-few-runs       no run is broken, but that may be chance
  no-baseline        no run is broken, and the unchanged rate is unknown
  tested-too-little  over a quarter of the runs are undecided, or one failed

Exit status: 0 the failure is gone, 1 it recurs or another claim is broken,
2 the runs are inconclusive, 3 the changed test could not be started.`

// rerunHint is the hint below a failure that names this command.
func rerunHint(dir string) hint {
	return hint{"Test a fix", textfmt.Command(results.CommandWith("rerun", dir))}
}

// rerunFlags is one invocation of assay rerun.
type rerunFlags struct {
	rerun.Config
	program       *Program
	nodes         experiment.Spec // receives --arg and --env
	claim         string
	asJSON, quiet bool
}

func (p *Program) rerunCommand() *cobra.Command {
	k := &rerunFlags{program: p}
	c := &cobra.Command{
		Use:   "rerun DIR",
		Short: "measure whether a failure recurs after a change",
		Long:  rerunHelp,
		Example: `  assay rerun results/runs/NAME     # after editing the server
  assay rerun results/runs/NAME --arg=--log-level=debug --env TRACE=1
  assay rerun results/runs/NAME --recover-within 5m`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return k.run(c.Context(), args[0]) },
	}
	f := c.Flags()
	k.nodes.NodeFlags(f)
	f.StringVar(&k.Changes.Setting, "setting", "", "use another setting of the subject")
	f.Float64Var(&k.Changes.Rate, "rate", 0, "change the operations per second")
	f.Var(changedDuration{&k.Changes.OpTimeout, "op-timeout"}, "op-timeout", "change the time limit of an operation")
	f.Var(changedDuration{&k.Changes.Recovery, "recovery"}, "recovery", "change the length of the recovery phase")
	f.Var(changedDuration{&k.Changes.RecoverWithin, "recover-within"}, "recover-within", "change the time for every node to serve again")
	f.Var(changedDuration{&k.Changes.StartTimeout, "start-timeout"}, "start-timeout", "change the time for a started node to become ready")
	f.Var(changedDuration{&k.Changes.Settle, "settle"}, "settle", "change the time for the replicas to converge")
	f.StringVar(&k.claim, "claims", "", "the one broken `claim` to look for (default: the most serious)")
	f.IntVar(&k.Runs, "runs", 0, "seeds to try (default: 20 for programs, 200 in sim, else 5; more if needed)")
	f.DurationVar(&k.For, "for", 0, "stop after this long, also within a run")
	f.IntVar(&k.Jobs, "jobs", 0, "most runs at a time (default: by processors and load)")
	f.StringVar(&k.Out, "out", runsDir, "parent of the saved run's directory")
	outputFlags(f, &k.asJSON, &k.quiet, "the report")
	return c
}

// changedDuration is a flag whose default is the stored run's value.
type changedDuration struct {
	to   *time.Duration
	flag string
}

func (changedDuration) Type() string { return "duration" }

func (d changedDuration) String() string {
	if *d.to == 0 {
		return ""
	}
	return d.to.String()
}

func (d changedDuration) Set(text string) (err error) {
	if *d.to, err = time.ParseDuration(text); err != nil {
		return err
	}
	return rangecheck.Range[time.Duration]{Flag: d.flag, Least: time.Millisecond, Most: 24 * time.Hour}.Check(*d.to)
}

func (k *rerunFlags) run(ctx context.Context, path string) (err error) {
	if k.Stored, err = results.Load(path); err != nil {
		return err
	}
	claim, err := brokenClaim(k.Stored, k.claim, "rerun")
	if err != nil {
		return err
	}
	broken := checkers.ResultOf(k.Stored.Verdicts.Results, claim)
	k.Failure = failure.Of(&broken)
	if err := errors.Join(canMake(k.Out), k.loadSpec()); err != nil {
		return err
	}
	say := newTeller(ctx, os.Stderr, k.quiet || k.asJSON)
	defer say.end()
	say.update("running the stored seed")
	k.Changes.Args, k.Changes.Env = k.nodes.NodeArgs, k.nodes.NodeEnv
	progress := &rerunProgress{say: say, counted: time.Now(), hasPlan: k.For == 0}
	k.Run = experiment.Options{Building: say.doing, Logf: say.line, Progress: func(s harness.Snapshot) { progress.within(time.Now(), s) }}
	k.Progress = progress.count
	r, err := rerun.Run(ctx, k.Config)
	if say.end(); r == nil {
		return err
	}
	return ended(r.ExitStatus(), errors.Join(err, k.print(r)))
}

// rerunProgress shows the count of the runs, and the position within a run that takes long.
type rerunProgress struct {
	say     *teller
	hasPlan bool

	mu      sync.Mutex
	runs    int
	counted time.Time // when the last run ended
}

func (p *rerunProgress) count(r *rerun.Report, planned int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.runs, p.counted = r.Changed.Runs, time.Now()
	of := ""
	if p.hasPlan {
		of = " of " + textfmt.Count(planned)
	}
	p.say.ongoing(p.counted, fmt.Sprintf("seed %s%s: %s", textfmt.Count(p.runs), of, textfmt.Plural(r.Changed.Recurred, "recurrence")))
}

func (p *rerunProgress) within(now time.Time, s harness.Snapshot) {
	const slowRun = 3 * time.Second
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.counted) >= slowRun {
		p.say.ongoing(now, fmt.Sprintf("%s done; run %s", textfmt.Plural(p.runs, "seed"), rerun.PositionOf(s)))
	}
}

// loadSpec reads the stored spec. A subject file that -f names is a change if it differs from the
// run directory's copy.
func (k *rerunFlags) loadSpec() (err error) {
	p := *k.program
	if p.fromFile && k.Stored.Test.SubjectFile != "" {
		p.fromFile = false
	}
	if k.Original, err = p.storedSpec(k.Stored); err != nil {
		return err
	}
	switch given := k.program.Subjects[0]; {
	case !k.program.fromFile:
	case maps.EqualFunc(given.Files, k.Original.Subject.Files, slices.Equal):
		k.Original.Subject = given
	default:
		k.Changes.Subject = given
	}
	return nil
}

func (k *rerunFlags) print(r *rerun.Report) error {
	if k.asJSON {
		return printIndented(os.Stdout, r)
	}
	var hints []hint
	if r.Saved != "" {
		hints = []hint{{"Run directory", r.Saved}, {"Its logs", textfmt.Command(results.CommandWith("logs", r.Saved))}}
	}
	width, _ := columns(os.Stdout)
	return errors.Join(show(os.Stdout, r.Text(width)), answer(os.Stdout, "", hints...))
}
