package trackrecord

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The exit statuses of the command, besides [tally.Interrupted].
const (
	exitPassed    = 0
	exitRowFailed = 1
	exitError     = 2
)

// tool is one call of the command.
type tool struct {
	// sources is the repository that has the subjects, and home the one that has the rows and the page.
	sources, home  string
	stdout, stderr io.Writer

	check, pageOnly bool
	day, jobs, hunt int
	shrinkTime      time.Duration
	huntTime        time.Duration
	out             string

	record  *record
	builder builder
	origin  Origin

	mu     sync.Mutex // for the output, the record and the counts
	passed int
	failed int
}

// Main runs the command and returns its exit status.
func Main(args []string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	root, err := findRoot()
	if err != nil {
		fmt.Fprintln(os.Stderr, "track-record:", err)
		return exitError
	}
	return (&tool{sources: root, home: root, stdout: os.Stdout, stderr: os.Stderr}).main(ctx, args)
}

func (t *tool) main(ctx context.Context, args []string) int {
	switch err := t.run(ctx, args); {
	case errors.Is(err, pflag.ErrHelp):
	case err != nil:
		fmt.Fprintln(t.stderr, "track-record:", textfmt.Terminal(err.Error()))
		return exitError
	case t.failed > 0:
		return exitRowFailed
	case ctx.Err() != nil:
		return tally.Interrupted
	}
	return exitPassed
}

// parse reads the flags and the record, and returns the rows to run.
func (t *tool) parse(args []string) (rows []*Row, err error) {
	f := pflag.NewFlagSet("track-record [ID...]", pflag.ContinueOnError)
	f.SetOutput(t.stderr)
	f.BoolVar(&t.pageOnly, "page", false, "only generate the pages and the evidence files from the stored results")
	f.BoolVar(&t.check, "check", false,
		"find each bug once, within three times the row's runs, check its fix, and write nothing")
	f.IntVar(&t.day, "day", 0, "run only this day's row")
	f.IntVar(&t.hunt, "hunt", 0,
		"instead of the recipes, measure the default hunt with this `number`, from 1 (held-out rows only if named)")
	f.DurationVar(&t.huntTime, "hunt-time", findLimit, "CPU time of a hunt")
	f.IntVar(&t.jobs, "jobs", 0, "simulated rows at a time (default: one per processor)")
	f.DurationVar(&t.shrinkTime, "shrink-time", 30*time.Second, "time limit for shrinking a find")
	f.StringVar(&t.out, "out", os.TempDir(), "`directory` in which the runs of a failed row and the logs of hunts remain")
	if err := f.Parse(args); err != nil {
		return nil, err
	}
	if t.pageOnly && len(args) > 1 {
		return nil, errors.New("--page runs no rows: omit the other arguments")
	}
	if err := rangecheck.First(experiment.Workers.Check(t.jobs), rangecheck.Range[int]{Flag: "day", Most: 1 << 30}.Check(t.day),
		rangecheck.Range[int]{Flag: "hunt", Most: 1000}.Check(t.hunt),
		rangecheck.Range[time.Duration]{Flag: "hunt-time", Least: time.Second, Most: rangecheck.Longest}.Check(t.huntTime),
		rangecheck.Range[time.Duration]{Flag: "shrink-time", Least: time.Millisecond, Most: rangecheck.Longest}.Check(t.shrinkTime),
	); err != nil {
		return nil, err
	}
	if t.record, err = load(t.home); err != nil {
		return nil, err
	}
	if rows, err = t.record.named(f.Args()); f.Changed("day") {
		rows = shareOf(rows, t.day)
	}
	if t.hunt > 0 && f.NArg() == 0 { // work on the search must not see their results by accident
		rows = where(rows, func(r *Row) bool { return !r.heldOut() })
	}
	return rows, err
}

func (t *tool) run(ctx context.Context, args []string) error {
	rows, err := t.parse(args)
	switch {
	case err != nil:
		return err
	case t.pageOnly:
		return t.record.generate()
	case len(rows) == 0:
		return errors.New("there is no row to run in " + rowsDir)
	}
	if t.out, err = filepath.Abs(t.out); err == nil {
		err = os.MkdirAll(t.out, 0o755)
	}
	if err != nil {
		return err
	}
	if t.builder.dir, err = os.MkdirTemp("", "track-record-programs-"); err != nil {
		return err
	}
	defer os.RemoveAll(t.builder.dir)
	t.builder.root, t.origin = t.sources, thisOrigin(ctx, t.sources)
	if t.hunt > 0 {
		return t.runHunts(ctx, rows)
	}

	// Other work would disturb runs in real time.
	simulated, realTime := byWorld(rows)
	err = errors.Join(t.runRows(ctx, simulated, t.jobs), t.runRows(ctx, realTime, 1))
	fmt.Fprintf(t.stdout, "rows: %d passed, %d failed\n", t.passed, t.failed)
	if t.check {
		return err
	}
	return errors.Join(err, t.record.generate())
}

func (t *tool) runRows(ctx context.Context, rows []*Row, workers int) (err error) {
	var jobs []workpool.Job
	for _, row := range rows {
		jobs = append(jobs, func(ctx context.Context) workpool.Delivery {
			rowErr := t.runRow(ctx, row)
			return func() bool { err = errors.Join(err, rowErr); return true }
		})
	}
	workpool.Pool{Jobs: workers, Window: len(jobs)}.Run(ctx, workpool.Each(jobs))
	return err
}

// runRow measures or checks a row, and reports and stores its result at once. A failed check is no error.
func (t *tool) runRow(ctx context.Context, row *Row) error {
	out, err := os.MkdirTemp(t.out, "track-record-"+row.ID+"-")
	if err != nil {
		return err
	}
	m := &measurement{Recipe: &row.Recipe, out: out, result: Result{Schema: resultSchema, Recipe: row.digest(), Origin: t.origin}}
	m.dir = filepath.Join(t.sources, row.workDir())
	m.file, err = t.builder.program(ctx, row.mainPackage())
	switch {
	case err != nil:
	case t.check:
		err = m.check(ctx)
	default:
		err = m.measure(ctx, t.shrinkTime)
	}
	if err == nil || ctx.Err() != nil {
		defer os.RemoveAll(out)
	}
	if ctx.Err() != nil {
		return nil
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if r := &m.result; err != nil {
		t.failed++
		r.Problem = oneLine(err.Error())
		fmt.Fprintf(t.stdout, "FAIL  %s: %s\n      its runs are in %s\n", row.ID, textfmt.Terminal(err.Error()), out)
	} else {
		t.passed++
		fmt.Fprintf(t.stdout, "ok    %s: found in %d of %s, %s per run. %s\n",
			row.ID, r.Finds, textfmt.Plural(r.Runs, "run"), r.timeText(r.PerRun), r.fixText())
	}
	if t.check {
		return nil
	}
	return t.record.store(row, &m.result, m.caseFile)
}
