package trackrecord

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/results"
)

// This file measures how long a default hunt takes to find the bugs.

// Hunt says how a bug is recognized in a default hunt, whose runs differ from the recipe's.
type Hunt struct {
	Setting string `yaml:"setting"`
	// Claims are those of which one must be broken.
	Claims []checkers.Claim `yaml:"claims"`
	// Log patterns must each match one line of a node, and Report patterns the failure report.
	Log    patterns `yaml:"log"`
	Report patterns `yaml:"report"`
	// Except patterns rule out the runs in which another bug of the release has the same symptom. They are matched
	// against the workload, the options and the faults of a run, in this order and separated by spaces.
	Except patterns `yaml:"except"`
	// Unreachable is why no default hunt can find the bug. It then counts as missed, without a hunt.
	Unreachable string `yaml:"unreachable"`
}

func (h *Hunt) validate() error {
	if h.Unreachable == "" && (!plainWord.MatchString(h.Setting) || len(h.Claims) == 0 || len(h.Log)+len(h.Report) == 0) {
		return errors.New("hunt needs a setting, claims, and an expression for log or report")
	}
	return nil
}

// shows reports whether a run is a find.
func (h *Hunt) shows(e *hunt.Entry) bool {
	plan := e.Test.Workload + " " + e.Test.With + " " + e.Test.Plan.Nemesis
	if slices.ContainsFunc(h.Except, func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(plan) }) {
		return false
	}
	_, lacks := h.Report.quote("report", oneLine(e.Report))
	return lacks == nil && slices.ContainsFunc(h.Claims, func(c checkers.Claim) bool { return slices.Contains(e.Broken, c) }) &&
		!slices.ContainsFunc(h.Log, func(pattern string) bool { return !slices.Contains(e.Logged, pattern) })
}

const huntsFile = "hunts.json"

// HuntResult is one hunt for one bug. A hunts.json has a list of them.
type HuntResult struct {
	Seed int `json:"seed"`
	Origin
	Found bool `json:"found"`
	// CPU and Runs count up to the find, or else to the end of the hunt.
	CPU  time.Duration `json:"cpu_ns"`
	Runs int           `json:"runs"`
	// By is the scenario or the origin of the run that found it.
	By string `json:"by,omitempty"`
}

// seedsApart separates the seeds of hunts, whose runs count up from them.
const seedsApart = 1000

// huntsOf groups the rows that one hunt can find.
func huntsOf(rows []*Row) (groups [][]*Row) {
	for _, r := range where(rows, func(r *Row) bool { return r.Hunt != nil && r.Hunt.Unreachable == "" }) {
		i := slices.IndexFunc(groups, func(g []*Row) bool {
			return g[0].Dir == r.Dir && g[0].File == r.File && g[0].Affected == r.Affected && g[0].Hunt.Setting == r.Hunt.Setting
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], r)
	}
	return groups
}

// runHunts makes the hunt of the given number for each group of rows, and stores the results.
func (t *tool) runHunts(ctx context.Context, rows []*Row) (err error) {
	var jobs []workpool.Job
	for _, group := range huntsOf(rows) {
		jobs = append(jobs, func(ctx context.Context) workpool.Delivery {
			found, huntErr := t.huntFor(ctx, group)
			t.mu.Lock()
			defer t.mu.Unlock()
			for i := 0; huntErr == nil && ctx.Err() == nil && i < len(group); i++ {
				fmt.Fprintf(t.stdout, "%s: %s\n", group[i].ID, found[i])
				huntErr = t.record.storeHunt(group[i], found[i])
			}
			return func() bool { err = errors.Join(err, huntErr); return true }
		})
	}
	if jobs == nil {
		return errors.New("none of these rows has a hunt")
	}
	workpool.Pool{Jobs: t.jobs, Window: len(jobs)}.Run(ctx, workpool.Each(jobs))
	return errors.Join(err, t.record.generate())
}

// huntFor hunts until it has found all rows, or has used up its CPU time.
func (t *tool) huntFor(ctx context.Context, rows []*Row) ([]HuntResult, error) {
	r, seed := rows[0], (t.hunt-1)*seedsApart+1
	file, err := t.builder.program(ctx, r.mainPackage())
	if err != nil {
		return nil, err
	}
	out, err := os.MkdirTemp(t.out, fmt.Sprintf("track-record-hunt-%s-%d-", r.ID, seed))
	if err != nil {
		return nil, err
	}
	p := program{file, filepath.Join(t.sources, r.workDir())}
	args := append(r.subcommand("hunt"), "--setting", r.Hunt.Setting, "--release", r.Affected,
		"--jobs", "1", "--shrink-time", "0", "--quiet")
	// The first hunt builds the programs, which is not measured.
	warmUp := append(slices.Clone(args), "--runs", "1", "--nemesis", "kill", "--scenarios", "repeated-kills",
		"--duration", "4s", "--out", filepath.Join(out, "build"))
	if _, err := p.output(ctx, warmUp, tally.Held, tally.Broken, tally.Unknown); err != nil {
		return nil, err
	}
	args = append(args, "--seed", strconv.Itoa(seed), "--keep-going", "--for", "24h", "--out", out)
	found := make([]HuntResult, len(rows))
	for i, row := range rows {
		found[i] = HuntResult{Seed: seed, Origin: t.origin}
		for _, pattern := range row.Hunt.Log {
			args = append(args, "--log-expect", pattern)
		}
	}
	return found, p.follow(ctx, args, filepath.Join(out, "runs.jsonl"), func(cpu time.Duration, e *hunt.Entry) (more bool) {
		for i, row := range rows {
			if f := &found[i]; !f.Found && cpu > t.huntTime {
				f.CPU = t.huntTime
			} else if !f.Found {
				if f.CPU, f.Runs, f.Found = cpu.Round(time.Millisecond), e.Number+1, row.Hunt.shows(e); f.Found {
					f.By = cmp.Or(e.Scenario, string(e.Origin))
				}
				more = more || !f.Found
			}
		}
		return more
	})
}

// follow runs a hunt, and ends it when visit returns false. It copies the log of its runs to a file.
func (p program) follow(ctx context.Context, args []string, logFile string, visit func(cpu time.Duration, e *hunt.Entry) bool) error {
	kept, err := os.Create(logFile)
	if err != nil {
		return err
	}
	defer kept.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var stderr bytes.Buffer
	c := exec.CommandContext(ctx, p.file, append(args, "--log", "/dev/stdout")...)
	c.Dir, c.Stderr = p.dir, &stderr
	stdout, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		return err
	}
	for lines := json.NewDecoder(bufio.NewReader(io.TeeReader(stdout, kept))); err == nil; {
		var line struct {
			CPU time.Duration `json:"cpu_ns"`
			hunt.Entry
		}
		if err = lines.Decode(&line); err == nil && !visit(line.CPU, &line.Entry) {
			break
		}
	}
	interrupted := ctx.Err() != nil
	cancel()
	if exit := c.Wait(); err != nil && !interrupted {
		return fmt.Errorf("the hunt ended early (%v): %s", exit, textfmt.Clip(strings.TrimSpace(stderr.String()), 2000))
	}
	return nil
}

// storeHunt adds a result to a row, or replaces the one with the same seed.
func (rec *record) storeHunt(row *Row, r HuntResult) error {
	row.Hunts = append(slices.DeleteFunc(row.Hunts, func(old HuntResult) bool { return old.Seed == r.Seed }), r)
	slices.SortFunc(row.Hunts, func(a, b HuntResult) int { return a.Seed - b.Seed })
	return results.WriteJSON(rec.path(row.ID, huntsFile), row.Hunts)
}

// outcome returns the time to the find, or says that there was none.
func (r HuntResult) outcome() string {
	if !r.Found {
		return fmt.Sprintf("missed in %.0f s", r.CPU.Seconds())
	}
	return fmt.Sprintf("%.0f s", r.CPU.Seconds())
}

func (r HuntResult) String() string {
	if !r.Found {
		return r.outcome()
	}
	return fmt.Sprintf("%s (run %d, %s)", r.outcome(), r.Runs, r.By)
}
