package serve

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/results"
)

func day(n int) time.Time { return time.Date(2026, 1, n, 12, 0, 0, 0, time.UTC) }

func testOn(n int) results.Test {
	plan := results.Plan{Setting: "abd", N: 3, R: 2, W: 2}
	return results.Test{Schema: formats.Test.Current, World: "sim", Started: day(n), Plan: plan}
}

func saveRun(t *testing.T, dir string, test results.Test, v checkers.Verdict) {
	d, err := results.Create(dir, "run")
	require.NoError(t, err)
	require.NoError(t, d.WriteTest(test))
	r := checkers.Result{Claim: checkers.Linearizable, Verdict: v, Code: "stale-read", Reason: "<b>stale"}
	require.NoError(t, d.WriteVerdicts(results.Verdicts{Verdict: v, Results: []checkers.Result{r}}))
}

func saveFile(t *testing.T, dir, name string, text []byte) {
	require.NoError(t, os.MkdirAll(dir, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o644))
}

func requirePage(t *testing.T, dir, path string, wants ...string) {
	t.Helper()
	_, body, _ := get(t, start(t, dir), path)
	for _, want := range wants {
		require.Contains(t, body, want, path)
	}
}

func TestFilters(t *testing.T) {
	dir := t.TempDir()
	saveRun(t, dir, testOn(1), checkers.Broken)
	saveRun(t, dir, testOn(5), checkers.Broken)
	saveRun(t, dir, testOn(6), checkers.Unknown)
	requirePage(t, dir, "/", "1 known", "2 runs; first", "1 run unknown", "&lt;b&gt;stale")
	requirePage(t, dir, "/?setting=abd&quorums=3/2/2&world=sim", "1 known", "3 of 3 runs")
	requirePage(t, dir, "/?from=2026-01-05&to=2026-01-05", "1 known", "1 run; first seen 2026-01-01", "1 of 3 runs")
	for _, q := range []string{"setting=x", "quorums=3/1/1", "world=docker", "from=2026-01-07", "to=2025-12-31"} {
		requirePage(t, dir, "/?"+q, "0 known", "0 of 3 runs")
	}
	status, _, _ := get(t, start(t, dir), "/?from=yesterday")
	require.Equal(t, http.StatusBadRequest, status)
}

func TestFailureOfNightlyRuns(t *testing.T) {
	dir := t.TempDir()
	night := func(n int, s nightly.Summary) {
		s.Schema, s.Started, s.Date = formats.Nightly.Current, day(n), day(n).Format(time.DateOnly)
		saveFile(t, filepath.Join(dir, s.Date), "summary.md", nil)
		require.NoError(t, results.WriteJSON(filepath.Join(dir, s.Date, "summary.json"), s))
	}
	f := nightly.Failure{Claims: []checkers.Claim{checkers.Linearizable}, Test: testOn(1), Runs: 7, Path: "moved/run"}
	night(1, nightly.Summary{Failures: []nightly.Failure{f}})
	saveRun(t, filepath.Join(dir, "2026-01-01", "runs"), f.Test, checkers.Broken)
	requirePage(t, dir, "/", ">1 new<", "7 runs; first")

	night(2, nightly.Summary{})
	requirePage(t, dir, "/", "1 known", "No later pass of a comparable test is recorded.")

	night(3, nightly.Summary{Resolved: []string{"it"}})
	known := []campaign.Known{{Test: f.Test, Claims: f.Claims, Passed: "2026-01-03"}}
	require.NoError(t, campaign.WriteList(dir, known))
	requirePage(t, dir, "/", "0 fixed") // It decided no run.
	sim := &nightly.Stage{Name: "sim", Cells: []*nightly.Cell{{Runs: 1, Scope: nightly.Scope{Setting: "abd"}}}}
	night(3, nightly.Summary{Resolved: []string{"it"}, Stages: []*nightly.Stage{sim}})
	requirePage(t, dir, "/", "1 fixed", `same seed and faults in <a href="/file/2026-01-03/summary.md"`)

	night(4, nightly.Summary{Failures: []nightly.Failure{f}})
	requirePage(t, dir, "/", ">1 new<", "0 fixed", "It returned")
}

func TestHuntsAreListed(t *testing.T) {
	report, err := os.ReadFile("../../internal/campaign/hunt/testdata/hunt.json")
	require.NoError(t, err)
	dir := t.TempDir()
	for name, page := range map[string]string{"old": "hunt.txt", "new": "index.html"} {
		saveFile(t, filepath.Join(dir, name), "hunt.json", report)
		saveFile(t, filepath.Join(dir, name), page, nil)
	}
	saveFile(t, filepath.Join(dir, "cut"), "hunt.json", report[:20])
	requirePage(t, dir, "/", "/file/old/hunt.txt", "/file/new/index.html", "/file/cut/hunt.json", "1 hunt damaged")
}

func TestCardsNameTheCause(t *testing.T) {
	dir, test := t.TempDir(), testOn(1)
	test.Plan.Nemesis = "kill,clock"
	saveRun(t, dir, test, checkers.Broken)
	for _, text := range []string{"", "Stale+read", "clock"} {
		requirePage(t, dir, "/?text="+text, ">Stale read</a>", "Broke linearizable under clock and kill", "1 of 1 run")
	}
}

func saveNight(t *testing.T, dir string, n int, c nightly.Cell, held []checkers.Claim, failures ...nightly.Failure) {
	dir = filepath.Join(dir, fmt.Sprint(n))
	c.Scope, c.Promises = nightly.Scope{Setting: "abd", N: 3, R: 2, W: 2}, c.Runs
	s := nightly.Summary{Schema: formats.Nightly.Current, Started: day(n), Failures: failures,
		Stages: []*nightly.Stage{{Name: "local", Cells: []*nightly.Cell{&c}}}}
	if held != nil {
		s.Stages[0].Passes = []nightly.Passes{{Scope: c.Scope, Claims: held, Runs: c.Runs}}
	}
	saveFile(t, dir, "summary.md", nil)
	require.NoError(t, results.WriteJSON(filepath.Join(dir, "summary.json"), s))
}

func TestNightlyPassesInRealTime(t *testing.T) {
	dir := t.TempDir()
	f := nightly.Failure{Claims: []checkers.Claim{checkers.Linearizable}, Test: testOn(1), Runs: 1}
	f.Test.World = "local"
	saveNight(t, dir, 1, nightly.Cell{Runs: 1, Broken: 1}, nil, f)
	saveNight(t, dir, 2, nightly.Cell{Runs: 22, Undecided: 2, Failed: 1}, nil)
	saveNight(t, filepath.Join(dir, "other-subject"), 2, nightly.Cell{Runs: 50}, nil)
	requirePage(t, dir, "/", "1 known", "passed in 19 later runs")
	saveNight(t, dir, 3, nightly.Cell{Runs: 1}, f.Claims)
	requirePage(t, dir, "/", "1 fixed", "passed in 20 later runs")
}

func TestReportsAreDescribedAndFiltered(t *testing.T) {
	dir := t.TempDir()
	saveNight(t, dir, 1, nightly.Cell{}, nil)
	m := results.Matrix{World: "docker", Setups: []results.Setup{{Setting: "m", Sizes: quorum.Sizes{N: 7, R: 4, W: 4}}}}
	require.NoError(t, results.WriteFile(filepath.Join(dir, "matrix.json"), m.JSON))
	saveFile(t, dir, "matrix.html", nil)
	r, err := hunt.Load("../../internal/campaign/hunt/testdata")
	require.NoError(t, err)
	r.Blocks[0].Quorums = []quorum.Sizes{{N: 9, R: 5, W: 5}}
	r.Blocks[0].Failures = []hunt.Failure{{Claim: checkers.Linearizable, Runs: 12, Expected: true, Test: testOn(1)}}
	require.NoError(t, r.Save(dir))
	requirePage(t, dir, "/", "12 of 60 runs broke", "</span> expected<", "0 new", "expected breaks in 12 runs",
		"nothing ran", "0 of 0 verdicts", "<option>7/4/4", "<option>9/5/5", "<option>local")
	filters := map[string][]string{
		"1 nightly run unknown": {"setting=abd", "quorums=3/2/2", "world=local"},
		`id="matrices"`:         {"setting=m", "quorums=7/4/4", "world=docker"},
		`id="hunts"`:            {"setting=" + r.Setting, "quorums=9/5/5", "world=sim"},
	}
	for want, queries := range filters {
		for _, q := range queries {
			_, body, _ := get(t, start(t, dir), "/?"+q)
			for text := range filters {
				require.Equal(t, text == want, strings.Contains(body, text), "%s: %s", q, text)
			}
		}
	}
}

func TestUnfinishedCampaigns(t *testing.T) {
	dir := t.TempDir()
	saveNight(t, dir, 1, nightly.Cell{Runs: 1}, nil)
	night := filepath.Join(dir, "1")
	finish, err := campaign.NightlyMarker.Set(night)
	require.NoError(t, err)
	requirePage(t, dir, "/", "1 nightly run running")
	finish()
	requirePage(t, dir, "/", "</span> held<")

	saveFile(t, night, string(campaign.NightlyMarker), nil)
	saveFile(t, filepath.Join(dir, "hunt"), string(campaign.HuntMarker), nil)
	saveFile(t, filepath.Join(dir, "matrix"), string(campaign.MatrixMarker), nil)
	requirePage(t, dir, "/", "1 nightly run aborted", "1 hunt aborted", "1 matrix report aborted")
}
