package trackrecord

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/seeds"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

const (
	// checkFactor multiplies the runs in which a check may find the bug. A row that expects three
	// finds in its runs would otherwise fail one check in twenty.
	checkFactor = 3
	// attempts is how many finds are tried for an explanation, and for a shrunk run with the evidence.
	attempts = 2
)

// measurement is the work on one row.
type measurement struct {
	*Recipe
	program
	out string // receives the run directories

	result   Result
	finds    []string      // their run directories
	spent    time.Duration // by the runs of the affected release
	lastMiss string        // describes the latest broken run that was no find
	caseFile string
}

// measure runs all seeds of both releases, and keeps a case.
func (m *measurement) measure(ctx context.Context, shrinkTime time.Duration) error {
	if err := m.search(ctx, append(m.runArgs(false, m.Runs), "--keep-going")); err != nil {
		return err
	}
	if err := m.confirm(ctx); err != nil || !experiment.Simulated(m.result.World) {
		return err
	}
	return m.keepCase(ctx, shrinkTime)
}

// check runs the affected release until the first find, and all seeds of the fixed release.
func (m *measurement) check(ctx context.Context) error {
	for most, r := checkFactor*m.Runs, &m.result; r.Finds == 0 && r.Runs < most; {
		if err := m.search(ctx, append(m.runArgs(false, most-r.Runs), "--seed", strconv.Itoa(r.Runs+1))); err != nil {
			return err
		}
	}
	return m.confirm(ctx)
}

// series runs the command run. One job at a time lets it measure the CPU time of each run.
func (m *measurement) series(ctx context.Context, args []string, subdir string) (*seeds.Report, error) {
	var r seeds.Report
	err := m.decode(ctx, append(args, "--jobs", "1", "--out", filepath.Join(m.out, subdir)), &r,
		tally.Held, tally.Broken, tally.Unknown, tally.Failed)
	if err == nil && len(r.Runs) == 0 {
		err = errors.New("the command made no run")
	}
	return &r, err
}

// search adds runs of the affected release to the result.
func (m *measurement) search(ctx context.Context, args []string) error {
	report, err := m.series(ctx, args, "affected")
	if err != nil {
		return err
	}
	m.result.World = report.World
	for _, run := range report.Runs {
		if err := m.count(ctx, run); err != nil {
			return fmt.Errorf("seed %d: %w", run.Seed, err)
		}
	}
	return nil
}

func (m *measurement) count(ctx context.Context, run seeds.Run) error {
	r := &m.result
	if experiment.Simulated(r.World) {
		m.spent += run.CPU
	} else {
		m.spent += run.Elapsed
	}
	r.Runs++
	r.PerRun = (m.spent / time.Duration(r.Runs)).Round(time.Millisecond)
	if !run.Breaks(m.Claim) {
		if r.Broken == 0 && run.Status() != tally.Held {
			m.lastMiss = describe(run)
		}
		return nil
	}
	r.Broken++
	quotes, err := m.evidenceIn(ctx, run.Path)
	if errors.As(err, new(missing)) {
		m.lastMiss = fmt.Sprintf("seed %d has %v", run.Seed, err)
		return nil
	} else if err != nil {
		return err
	}
	m.finds = append(m.finds, run.Path)
	if r.Finds++; r.Finds == 1 {
		r.FirstFind, r.Evidence = m.spent.Round(time.Millisecond), quotes
		r.Version, err = versionIn(run.Path)
	}
	return err
}

// describe returns the line of a run without its directory, which is temporary.
func describe(run seeds.Run) string {
	run.Path = ""
	return oneLine(run.String())
}

// versionIn returns the version that the first node of a run reported, or "".
func versionIn(dir string) (string, error) {
	run, err := results.Load(dir)
	if err != nil || run.Account == nil || len(run.Account.Versions) == 0 {
		return "", err
	}
	version, _, _ := strings.Cut(run.Account.Versions[0].Start, "\n") // the configuration may follow
	return version, nil
}

// confirm returns an error unless the bug was found, and the fix holds.
func (m *measurement) confirm(ctx context.Context) error {
	r := &m.result
	if r.Finds == 0 {
		problem := fmt.Sprintf("no find in %s, of which %d broke %s", textfmt.Plural(r.Runs, "run"), r.Broken, m.Claim)
		if m.lastMiss != "" {
			problem += "; " + m.lastMiss
		}
		return errors.New(problem)
	}
	if err := m.explain(ctx); err != nil || !m.hasFix() {
		return err
	}
	fixed, err := m.series(ctx, m.runArgs(true, m.Runs), "fixed") // without --keep-going, because one broken run decides
	if err != nil {
		return fmt.Errorf("with the fix: %w", err)
	}
	if status := fixed.ExitStatus(); status != tally.Held {
		problem := "the fix does not hold: " + oneLine(fixed.Summary())
		if i := slices.IndexFunc(fixed.Runs, func(run seeds.Run) bool { return run.Status() == status }); i >= 0 {
			problem += " First: " + describe(fixed.Runs[i])
		}
		return errors.New(problem)
	}
	for _, run := range fixed.Runs {
		if run.Status() == tally.Held && slices.Contains(run.Held, m.Claim) {
			r.FixedHeld++
		} else {
			r.FixedUndecided++
		}
	}
	if !tally.Tolerated(r.FixedUndecided, m.Runs) {
		return fmt.Errorf("with the fix, %d of %s did not check %s: name it in --claims",
			r.FixedUndecided, textfmt.Plural(m.Runs, "run"), m.Claim)
	}
	return nil
}

func (m *measurement) firstFinds() []string { return m.finds[:min(len(m.finds), attempts)] }

// explain adds the evidence of an explanation, if the row requires any.
func (m *measurement) explain(ctx context.Context) (err error) {
	if len(m.Evidence.Explain) == 0 {
		return nil
	}
	for _, find := range m.firstFinds() {
		var quotes []Quote
		if quotes, err = m.explained(ctx, find); !errors.As(err, new(missing)) {
			m.result.Evidence = append(m.result.Evidence, quotes...)
			break
		}
	}
	return err
}

// keepCase saves a shrunk find as a regression case. Shrinking preserves only the violation, so a
// smaller run counts only if it still has the evidence.
func (m *measurement) keepCase(ctx context.Context, limit time.Duration) error {
	for _, find := range m.firstFinds() {
		var small struct{ Path string }
		args := append(m.subcommand("shrink"), find, "--claims", string(m.Claim),
			"--for", limit.String(), "--out", filepath.Join(m.out, "shrunk"))
		if err := m.decode(ctx, args, &small, tally.Broken); err != nil {
			return err
		}
		if _, err := m.evidenceIn(ctx, small.Path); err == nil {
			return m.writeCase(ctx, small.Path, true)
		} else if !errors.As(err, new(missing)) {
			return err
		}
	}
	return m.writeCase(ctx, m.finds[0], false)
}

// writeCase saves a run as a case, and verifies that the case fails.
func (m *measurement) writeCase(ctx context.Context, dir string, shrunk bool) error {
	run, err := results.Load(dir)
	if err != nil {
		return err
	}
	t := run.Test
	t.Claims, t.HistoryHash = []checkers.Claim{m.Claim}, run.Verdicts.HistoryHash
	if m.caseFile, err = campaign.WriteCase(m.out, t); err != nil {
		return err
	}
	if _, err := m.output(ctx, append(m.subcommand("replay"), "--quiet", m.caseFile), tally.Broken); err != nil {
		return fmt.Errorf("the regression case does not fail: %w", err)
	}
	m.result.Case = &Case{File: filepath.Base(m.caseFile), Ops: len(run.History.Ops), Faults: len(run.History.Faults), Shrunk: shrunk}
	return nil
}
