package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/seeds"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// sometimesBroken is a test in which some seeds hold and others do not.
const sometimesBroken = "run --setting majority-lww --nemesis clock@1x --duration 3s --rate 100 --claims linearizable --out runs "

func series(t *testing.T, dir, args string) (r seeds.Report, code int) {
	t.Helper()
	stdout, stderr, code := assay(t, dir, strings.Fields(args+" --json")...)
	require.NoError(t, json.Unmarshal([]byte(stdout), &r), stderr)
	return r, code
}

func savedRuns(t *testing.T, dir string) (paths []string) {
	entries, err := os.ReadDir(filepath.Join(dir, "runs"))
	require.NoError(t, err)
	for _, e := range entries {
		paths = append(paths, filepath.Join("runs", e.Name()))
	}
	return paths
}

func TestRunsKeepGoingSavesWhatDidNotHold(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	dir := t.TempDir()
	r, code := series(t, dir, sometimesBroken+"--runs 8 --keep-going --jobs 1")
	require.Equal(t, results.ExitBroken, code)
	require.Len(t, r.Runs, 8)
	require.Positive(t, r.Held)
	require.Positive(t, r.Broken)
	var paths []string
	for i, run := range r.Runs {
		require.EqualValues(t, i+1, run.Seed)
		require.Positive(t, run.CPU)
		require.Equal(t, run.Verdict == "held", run.Path == "")
		require.Equal(t, run.Verdict == "broken", run.Breaks("linearizable"))
		if run.Path != "" {
			paths = append(paths, run.Path)
		}
	}
	require.ElementsMatch(t, paths, savedRuns(t, dir))

	// Without --keep-going the same series ends at its first broken run, whatever ran beside it.
	dir = t.TempDir()
	stdout, stderr, code := assay(t, dir, strings.Fields(sometimesBroken+"--runs 8 --jobs 4")...)
	require.Equal(t, results.ExitBroken, code, stderr)
	first := r.FirstBroken()
	require.Len(t, regexp.MustCompile(`(?m)^seed `).FindAllString(stdout, -1), int(first.Seed))
	require.Equal(t, []string{first.Path}, savedRuns(t, dir))
	require.Contains(t, stdout, "\nBROKEN  1 of ")

	// Its report names a command for that run alone.
	m := regexp.MustCompile(`Run it again:\s+assay (.*)`).FindStringSubmatch(stdout)
	require.NotNil(t, m, stdout)
	require.NotContains(t, m[1], "--runs")
	_, _, code = assay(t, dir, append(strings.Fields(m[1]), "--out", "alone")...)
	require.Equal(t, results.ExitBroken, code)
	inSeries, err := results.Load(filepath.Join(dir, first.Path))
	require.NoError(t, err)
	alone, err := results.Load(filepath.Join(dir, "alone", filepath.Base(first.Path)))
	require.NoError(t, err)
	require.Equal(t, inSeries.Verdicts.HistoryHash, alone.Verdicts.HistoryHash)
}

func TestRunsThatHoldOrTestTooLittle(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r, code := series(t, dir, "run --setting abd --duration 2s --seed 40 --runs 3 --out runs")
	require.Equal(t, results.ExitHeld, code)
	require.Equal(t, "held", r.Verdict)
	require.EqualValues(t, 42, r.Runs[2].Seed)
	require.Empty(t, savedRuns(t, dir))

	r, code = series(t, dir, "run --setting abd --duration 2s --rate 1 --runs 2 --out runs")
	require.Equal(t, results.ExitUnknown, code)
	require.Equal(t, 2, r.Undecided)
	require.Contains(t, r.Runs[0].Reason, "tested: ")
	require.Len(t, savedRuns(t, dir), 2)
}

func TestASingleRunAcceptsOneJob(t *testing.T) {
	t.Parallel()
	stdout, stderr, code := assay(t, t.TempDir(), strings.Fields("run --jobs 1 --seed 1 --duration 1s --rate 5")...)
	require.Equal(t, results.ExitUnknown, code, stderr)
	require.Contains(t, stdout, "\nRemedy: ")
}

func TestRunsRejectsBadFlags(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--runs 0":                 "--runs",
		"--keep-going":             "add --runs",
		"--jobs 2":                 "add --runs",
		"--runs 2 --json --shrink": "cannot also --shrink",
	} {
		dir := t.TempDir()
		_, stderr, code := assay(t, dir, strings.Fields("run "+args)...)
		require.Equal(t, results.ExitFailed, code, args)
		require.Contains(t, stderr, want)
		require.NoDirExists(t, filepath.Join(dir, "results"))
	}
}
