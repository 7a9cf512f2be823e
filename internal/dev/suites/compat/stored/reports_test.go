package stored

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// Users' scripts read matrix.json, as serve does. The same command has to give them the
// same fields and the same verdicts.
func TestMatrix(t *testing.T) {
	type matrix struct {
		Schema, Exit int
		Cells        []map[string]any
	}
	stdout, _ := assay(t, t.TempDir(), results.ExitHeld, "matrix", "-q", "--settings", "one-one,abd", "--nemesis", "none,partition",
		"--nodes", "3", "--runs", "2", "--duration", "2s", "--claims", "linearizable", "--prices=false", "--out", "", "--format", "json")
	now := decode[matrix](t, stdout)
	eachRelease(t, func(t *testing.T, _ release, dir string) {
		stored := decode[matrix](t, read(t, dir, "matrix", "matrix.json"))
		require.Equal(t, []int{now.Schema, now.Exit, len(now.Cells)}, []int{stored.Schema, stored.Exit, len(stored.Cells)})
		for i, observed := range []string{"broken", "broken", "held", "held"} {
			require.Equal(t, observed, stored.Cells[i]["observed"])
			for field, value := range stored.Cells[i] {
				require.IsType(t, value, now.Cells[i][field], field)
			}
			for _, field := range []string{"row", "column", "expected", "observed", "runs"} {
				require.Equal(t, stored.Cells[i][field], now.Cells[i][field], field)
			}
		}
	})
}

// knownStage runs the known failures of a nightly directory, and stops before the other stages. Unless
// whole is set, it stops after the first stored run.
func knownStage(t *testing.T, dir string, whole bool) (total nightly.Cell, notes []string) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	const reportsOfFirstRun = 2 // one for the failure, and one for its run
	reports := 0
	s, err := nightly.Run(ctx, nightly.Config{
		Subject: sut.Subject("node"), Budget: 10 * time.Hour, Date: "2026-01-02", Dir: dir, Workers: 1,
		Worlds: []string{"sim"}, Settings: []string{"abd"}, DockerDuration: time.Second,
		Progress: func(_ float64, on string) {
			reports++
			if !strings.HasPrefix(on, "known failures") || (!whole && reports > reportsOfFirstRun) {
				cancel()
			}
		},
	})
	require.NotNil(t, s, "%v", err)
	require.Equal(t, "known", s.Stages[0].Name)
	for _, c := range s.Stages[0].Cells {
		require.Empty(t, c.Why)
		total.Runs, total.Promises = total.Runs+c.Runs, total.Promises+c.Promises
	}
	return total, s.Notes
}

// noteOnFixedCase is what assay says about a case of the release whose bug has been fixed.
func (r release) noteOnFixedCase() string {
	if r.hashes {
		return "its history differs from the recorded one"
	}
	return "it records no history hash"
}

func TestNightly(t *testing.T) {
	testsize.Long(t)
	eachRelease(t, func(t *testing.T, r release, dir string) {
		dir = filepath.Join(dir, "nightly")
		s, err := nightly.Load(filepath.Join(dir, "2026-01-01"))
		require.NoError(t, err)
		require.Equal(t, "broken", s.Word())
		require.Len(t, s.Failures, r.failures)
		var broken []checkers.Claim
		for _, f := range s.Failures {
			broken = append(broken, f.Claims...)
		}
		require.Contains(t, broken, checkers.NoLostWrites)
		runs := 0
		for _, c := range s.Stages[0].Cells {
			runs += c.Runs
		}
		require.Equal(t, r.nightlyRuns, runs)
		compared, _ := assay(t, dir, results.ExitHeld, "compare", "2026-01-01", "2026-01-01")
		require.Regexp(t, `(?s)abd 3/2/2.*no significant difference`, compared)

		// The planted bug is gone, so every promise holds.
		saved := strings.Count(string(read(t, dir, "failing.json")), `"world"`)
		total, notes := knownStage(t, dir, true)
		require.Equal(t, saved, total.Runs)
		require.Positive(t, total.Promises)
		require.Len(t, notes, saved)
		for i, name := range r.known {
			require.Regexp(t, `known failure (sim-abd-.*|linearizable-2026-01-01) of 2026-01-01: `+r.noteOnFixedCase(), notes[i])
			require.Contains(t, string(read(t, dir, "failing.json")), name)
		}

		dir = filepath.Join(unpack(t, r), "nightly") // The first copy may now record the failure as fixed.
		replace(t, filepath.Join(dir, "failing.json"), `"world"`, `"history_hash": "00", "world"`)
		_, notes = knownStage(t, dir, false)
		require.Len(t, notes, 1)
		require.Contains(t, notes[0], "its history differs from the recorded one")
	})
}

func TestHuntShards(t *testing.T) {
	testsize.Long(t)
	eachRelease(t, func(t *testing.T, r release, dir string) {
		if r.huntOps == 0 {
			return
		}
		stdout, _ := assay(t, dir, results.ExitBroken, "merge", "--json", "--shrink-time", "0", "--out", "merged", "shards")
		all := decode[*hunt.Report](t, stdout)
		require.Empty(t, all.Lost)
		total := all.Total()
		require.Equal(t, []int{8, r.huntOps, 8}, []int{total.Runs, total.Ops, total.Claims[checkers.Linearizable].Broken})
		require.Len(t, all.Violations(), r.huntFailures)
		kept, err := filepath.Glob(filepath.Join(dir, "merged", "*", "linearizable*", "verdicts.json"))
		require.NoError(t, err)
		require.Len(t, kept, r.huntFailures)
	})
}

func TestCasesInAHunt(t *testing.T) {
	testsize.Long(t)
	eachRelease(t, func(t *testing.T, r release, dir string) {
		if r.huntOps == 0 {
			return
		}
		run := func(known string) *hunt.Report {
			stdout, _ := assay(t, dir, results.ExitBroken, "hunt", "--json", "--setting", "one-one", "--claims", "linearizable",
				"--seeds", "1", "--shrink-time", "0", "--known", known)
			return decode[*hunt.Report](t, stdout)
		}
		report := run("cases/broken")
		require.Len(t, report.Regressions, 1)
		require.Equal(t, checkers.Linearizable, report.Regressions[0].Claim)
		note := report.Regressions[0].Case + ": it records no history hash"
		require.Equal(t, !r.hashes, strings.Contains(report.Text(1000), note))

		// A case of this build records its history.
		require.Empty(t, run("cases/new").Regressions)
		report = run("cases/new")
		require.Len(t, report.Regressions, 1)
		require.Empty(t, report.Notes)
		replace(t, filepath.Join(dir, "cases", "new", report.Known[0]), `"history_hash": "`, `"history_hash": "0`)
		report = run("cases/new")
		require.Len(t, report.Regressions, 1)
		require.Contains(t, report.Text(1000), "its history differs from the recorded one")
	})
}

// asUser is the variable that makes the test binary run TestUser.
const asUser = "ASSAY_TEST_AS_USER"

// TestUser is a user's test, which TestCasesInGoTest runs in a directory with cases.
func TestUser(t *testing.T) {
	if os.Getenv(asUser) == "" {
		t.Skip("TestCasesInGoTest runs it")
	}
	gotest.Run(t, sut.Subject("node"), "register", gotest.In("abd"), gotest.Nemesis("kill"))
}

func TestCasesInGoTest(t *testing.T) {
	testsize.Long(t)
	eachRelease(t, func(t *testing.T, r release, dir string) {
		if r.huntOps == 0 {
			return
		}
		require.NoError(t, os.CopyFS(filepath.Join(dir, "testdata", "assay", "TestUser"), os.DirFS(filepath.Join(dir, "cases", "fixed"))))
		stdout, _ := child(t, dir, asUser, 0, "-test.run=^TestUser$", "-test.v", "-assay.runs=1", "-assay.details")
		require.Contains(t, stdout, r.noteOnFixedCase())
		require.Regexp(t, "1 regression case in .*: none fails again", stdout)
	})
}
