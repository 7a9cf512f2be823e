package trackrecord

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

func TestStoredRecordIsCurrent(t *testing.T) {
	root, err := findRoot()
	require.NoError(t, err)
	rec, err := load(root)
	require.NoError(t, err)
	for _, r := range rec.runnable() {
		if r.Result == nil || r.stale() {
			t.Errorf("%s: %s Run: go run ./%s %[1]s", r.ID, r.problem(), toolDir)
		} else if c := r.Result.Case; c != nil {
			stored, err := results.ReadTest(rec.path(r.ID, c.File))
			require.NoError(t, err)
			require.Equal(t, r.Affected, stored.Release, r.ID)
		}
	}
	for _, r := range rec.rows {
		if !r.counts() {
			require.NoFileExists(t, rec.path(r.ID, summaryFile))
			continue
		}
		want, err := summarize(r).encode()
		require.NoError(t, err)
		require.Equal(t, string(want), storedSummary(t, rec, r.ID), "run: go run ./%s --page", toolDir)
	}
	overview, tables := storedPage(t, rec, overviewFile), storedPage(t, rec, tablesFile)
	require.Equal(t, rec.overview(), overview, "run: go run ./%s --page", toolDir)
	require.Equal(t, rec.tables(), tables, "run: go run ./%s --page", toolDir)
	require.Contains(t, overview, exampleRow)
	for _, r := range rec.rows {
		require.LessOrEqual(t, strings.Count(tables, "("+r.ID+"/"+summaryFile), 1, "%s is listed twice", r.ID)
	}
}

func storedSummary(t *testing.T, rec *record, id string) string {
	text, err := os.ReadFile(rec.path(id, summaryFile))
	require.NoError(t, err)
	return string(text)
}

// scratch is a record in a temporary directory, whose subjects are those of the repository.
type scratch struct {
	*testing.T
	record
	sources string
}

func newScratch(t *testing.T, rows map[string]string) *scratch {
	sources, err := findRoot()
	require.NoError(t, err)
	s := &scratch{t, record{root: t.TempDir()}, sources}
	require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(s.root, overviewFile)), 0o755))
	for id, text := range rows {
		s.write(id, text)
	}
	return s
}

func (s *scratch) write(id, text string) {
	require.NoError(s, os.MkdirAll(s.path(id, ""), 0o755))
	require.NoError(s, os.WriteFile(s.path(id, rowFile), []byte(text), 0o644))
}

func (s *scratch) call(status int, args ...string) string {
	var out bytes.Buffer
	got := (&tool{sources: s.sources, home: s.root, stdout: &out, stderr: &out}).main(s.Context(), args)
	require.Equal(s, status, got, out.String())
	return out.String()
}

func storedPage(t *testing.T, rec *record, file string) string {
	page, err := os.ReadFile(filepath.Join(rec.root, file))
	require.NoError(t, err)
	return string(page)
}

func TestMeasuringTheReferenceStore(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	s := newScratch(t, map[string]string{
		"found":        storeRow,
		"other-reason": edited(t, storeRow, "client [0-9]", "partition #0"),
		"other-claim":  edited(t, storeRow, "claim: linearizable", "claim: converges"),
		"fix-broken":   edited(t, storeRow, "--setting, abd", "--setting, majority-lww"),
		"fix-unknown":  edited(t, storeRow, "--setting, abd", "--setting, abd, --rate, 1"),
		"fix-untested": edited(t, storeRow, "--setting, abd", "--setting, abd, --claims, converges"),
		"whole":        edited(t, storeRow, "kind: bug", "kind: limit", "BROKEN", "Ran 3 s on 3 nodes with 6 clients", "runs: 4", "runs: 2"),
		"no-release":   edited(t, storeRow, "runs: 4", "runs: 4\naffected: v1"),
		"resisted":     "{system: b, kind: not-reproduced, title: c, link: 'https://example.com/2', obstacle: It needs a full moon.}",
	})
	out := s.call(exitRowFailed, "--shrink-time", "1m", "--out", t.TempDir())
	require.Contains(t, out, "rows: 2 passed, 6 failed")
	require.Regexp(t, `other-reason: no find in 4 runs, of which [1-4] broke linearizable; seed \d has no match for the log evidence`, out)
	require.Contains(t, out, "other-claim: no find in 4 runs, of which 0 broke converges")
	require.Contains(t, out, "fix-broken: the fix does not hold: BROKEN")
	require.Contains(t, out, "fix-unknown: the fix does not hold: UNKNOWN")
	require.Contains(t, out, "fix-untested: with the fix, 4 of 4 runs did not check linearizable")
	require.Regexp(t, `no-release: .*omit --release`, out)

	row, err := s.read("found")
	require.NoError(t, err)
	r := row.Result
	require.Equal(t, []int{4, 4}, []int{r.Runs, r.FixedHeld})
	require.Positive(t, r.FirstFind)
	require.True(t, r.Case.Shrunk)
	require.FileExists(t, s.path("found", r.Case.File))
	overview := storedPage(t, &s.record, overviewFile)
	require.Contains(t, overview, "**1 published bug in 1 system**")
	require.Contains(t, overview, "0 watch bugs, 1 that needs a power or disk fault and 1 that runs in the simulator")
	require.Contains(t, overview, "1 published problem that it could not reproduce")
	tables := storedPage(t, &s.record, tablesFile)
	for _, want := range []string{"([command](found/evidence.yaml))", "([obstacle](resisted/bug.yaml))", "| [fix-broken]("} {
		require.Contains(t, tables, want)
	}
	found := storedSummary(t, &s.record, "found")
	require.Regexp(t, `(?m)^ +go -C cmd/assay run \. run .* --claims linearizable --runs 4 --keep-going$`, found)
	require.Regexp(t, `(?m)^ +go -C cmd/assay run \. run .* --setting abd --runs 4 --keep-going$`, found)
	require.Contains(t, found, " go -C cmd/assay run . replay ../../"+rowsDir+"/found/"+r.Case.File+"\n")
	require.Regexp(t, `report: '?✗ linearizable broken`, found)
	require.Contains(t, storedSummary(t, &s.record, "whole"), "shrunk: false")
	require.NoFileExists(t, s.path("fix-broken", summaryFile))

	// A changed recipe takes its row out of the count.
	s.write("found", edited(t, storeRow, "runs: 4", "runs: 5"))
	s.call(exitPassed, "--page")
	require.Contains(t, storedPage(t, &s.record, overviewFile), "No published bug has a current result.")
	require.Contains(t, storedPage(t, &s.record, tablesFile), "Its recipe has changed")
	require.NoFileExists(t, s.path("found", summaryFile))
}

func TestCheckStopsAtAFindAndWritesNothing(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	s := newScratch(t, map[string]string{"found": storeRow, "other-reason": edited(t, storeRow, "client [0-9]", "partition #0", "runs: 4", "runs: 1")})
	out := s.call(exitRowFailed, "--check", "--out", t.TempDir())
	require.Contains(t, out, "found: found in 1 of ")
	require.Contains(t, out, "other-reason: no find in 3 runs")
	require.NoFileExists(t, s.path("found", resultFile))
	require.NoFileExists(t, filepath.Join(s.root, overviewFile))
}

func TestBadArguments(t *testing.T) {
	s := newScratch(t, map[string]string{"found": storeRow})
	require.Contains(t, s.call(exitError, "fuond"), "found")
	require.Contains(t, s.call(exitError, "--page", "found"), "runs no rows")
	require.Contains(t, s.call(exitError, "--day", "-1"), "--day")
	s.write("bad", "kind: bug")
	require.Contains(t, s.call(exitError, "--page"), filepath.Join("bad", rowFile)+": the key system is missing")
}
