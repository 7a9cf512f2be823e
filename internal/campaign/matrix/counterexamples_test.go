package matrix_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

var find = flag.Int("find", 0, "hunt for each missing counterexample with so many `runs`, and delete those that break nothing any more")

const howToFind = "go test ./internal/campaign/matrix -run TestCounterexamples -v -timeout 0 -find 600"

// Where theory says "breaks" in the committed matrix, a kept run shows it. One run stands for
// all cells of its setting and claim that allow its faults.
func TestCounterexamples(t *testing.T) {
	cells := slices.DeleteFunc(readReference(t).Cells, func(c referenceCell) bool { return c.Expected != "breaks" })
	require.NotEmpty(t, cells)
	kept := map[string][]experiment.Spec{} // by row
	var missing []string
	for _, c := range cells {
		if _, ok := kept[c.Row]; !ok {
			kept[c.Row] = replayed(t, c)
		}
		shown := slices.ContainsFunc(kept[c.Row], func(s experiment.Spec) bool { return c.allows(t, s) })
		if !shown && *find > 0 && c.hunt(t) {
			kept[c.Row] = replayed(t, c)
		} else if !shown {
			missing = append(missing, c.name())
		}
	}
	require.Empty(t, missing, "find a run for each, or correct the theory: %s", howToFind)
}

func (c referenceCell) name() string { return c.Row + ", " + c.Group + ", " + c.Column }

// dir holds the counterexamples of the cell's row.
func (c referenceCell) dir() string {
	return filepath.Join("../../../results/reference/counterexamples", strings.NewReplacer(" ", "-", "/", "-").Replace(c.Row))
}

// faults returns the nemesis list of the cell's column.
func (c referenceCell) faults(t *testing.T) string {
	mixes, err := matrix.ParseMixes(c.Column)
	require.NoError(t, err)
	return cmp.Or(mixes[0].Nemesis, "none")
}

// allows reports whether a run of the cell's row is about its claim, and has no other faults.
func (c referenceCell) allows(t *testing.T, s experiment.Spec) bool {
	allowed, err := nemesis.Parse(c.faults(t))
	require.NoError(t, err)
	for _, e := range s.Schedule {
		if !slices.ContainsFunc(allowed, nemesis.SpecOf(e.Fault).Overlaps) {
			return false
		}
	}
	return s.Claims[0] == checkers.Claim(c.Group)
}

// replayed returns the kept runs of a cell's row, each of which has just broken its claim.
func replayed(t *testing.T, c referenceCell) (runs []experiment.Spec) {
	files, err := hunt.Cases(c.dir())
	require.NoError(t, err)
	for _, file := range files {
		test, err := results.ReadTest(file)
		require.NoError(t, err)
		s, err := (&hunt.Failure{Test: test}).Spec(sut.Subject())
		require.NoError(t, err, file)
		d, err := s.Deployed()
		require.NoError(t, err, file)
		require.Equal(t, c.Row, fmt.Sprintf("%s %d/%d/%d", s.Setting, d.N, d.R, d.W), file)
		require.Empty(t, s.With, "%s is of a variation of the setting", file)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err, file)
		switch r := out.Result(s.Claims[0]); {
		case r.Verdict == checkers.Broken:
			runs = append(runs, s)
		case *find > 0:
			require.NoError(t, os.Remove(file))
		default:
			t.Errorf("%s is %s now; if the runs should have changed: %s", file, r.Verdict, howToFind)
		}
	}
	return runs
}

// hunt looks for a counterexample of a cell, and keeps it shrunk.
func (c referenceCell) hunt(t *testing.T) (found bool) {
	claim := checkers.Claim(c.Group)
	cfg := hunt.Usual(sut.Subject(), experiment.Sim)
	_, err := fmt.Sscanf(c.Row, "%s %d/", &cfg.Base.Setting, &cfg.Base.Nodes)
	require.NoError(t, err)
	cfg.Base.Nemesis, cfg.Base.Claims = c.faults(t), []checkers.Claim{claim}
	cfg.Base.MakeRoom()
	switch setting := cfg.Base.Setting; { // the simulator is more forgiving than real machines
	case setting == "sloppy-majority" && claim == checkers.FreshReads && c.Column == "none":
		cfg.Base.TailDelay = 50 * time.Millisecond // several replicas must be late at once
	case setting == "read-repair-only" && claim == checkers.Converges && c.Column == "pause":
		cfg.Base.Backlog = 16 // a write to a paused replica must be dropped
	}
	cfg.Seeds, cfg.Pinned = *find, []string{"nodes", "n", "with", "freeze", "tail-delay", "faster", "backlog"}

	var report *hunt.Report
	spent := cputime.Spent(func() { report, err = hunt.Run(t.Context(), cfg) })
	require.NoError(t, err)
	total := report.Total()
	if len(total.Failures) == 0 {
		return false
	}
	f := total.Failures[0]
	require.Equal(t, claim, f.Claim, f.Reason)
	s, err := f.Spec(sut.Subject())
	require.NoError(t, err)
	small, err := experiment.Shrink(t.Context(), s, claim, experiment.ShrinkOptions{Time: time.Hour, SameNodes: true})
	require.NoError(t, err)
	_, err = hunt.WriteCase(c.dir(), hunt.Record(small.Spec))
	require.NoError(t, err)
	t.Logf("%s: run %d after %.1f CPU s; shrunk to %d operations, %d faults", c.name(), total.Runs, spent.Seconds(), small.Ops, small.Faults)
	return true
}
