package hunt

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// savedPage saves a report in dir, and returns its page.
func savedPage(t *testing.T, r *Report, dir string) string {
	t.Helper()
	require.NoError(t, os.MkdirAll(dir, 0o755))
	require.NoError(t, r.Save(dir))
	page, err := os.ReadFile(filepath.Join(dir, "index.html"))
	require.NoError(t, err)
	return string(page)
}

func heldIn(runs int) *Report {
	return reportOf(Search{Block: 500, Unguided: true}, answered(runs, "kill", checkers.Held, ""))
}

func TestEveryVerdictHasAPageThatAgreesWithTheTerminal(t *testing.T) {
	for _, c := range []struct {
		verdict, says string
		change        func(*Report)
	}{
		{"held", "all 1 claim", func(*Report) {}},
		{"unknown", "the hunt was interrupted", func(r *Report) { r.Interrupted, r.Blocks = true, nil }},
		{"unknown", "no report of shard 3", func(r *Report) { r.Lost = []int{3} }},
		{"failed", "no licence", func(r *Report) { r.Regressions = []Failure{{Reason: "no licence"}} }},
		{"broken", "converges in run 1", func(r *Report) { r.Regressions = []Failure{{Claim: checkers.Converges}} }},
	} {
		r := heldIn(20)
		c.change(r)
		page := savedPage(t, r, t.TempDir())
		require.Contains(t, page, "<title>"+c.verdict+":")
		require.Contains(t, page, c.says)
		require.Contains(t, Summary(r, 200), c.says)
	}
}

func TestTheTerminalCountsWhatThePageLists(t *testing.T) {
	r := heldIn(20)
	r.Pool, r.Opening = []string{"kill", "clock:jump", "pause"}, []Scenario{{Name: "lag", Optional: true}}
	r.Blocks[0].Injected["kill"] = 20
	require.Contains(t, Summary(r, 200), "Never reached: 1 optional scenario and 2 faults")
	require.NotContains(t, Summary(r, 200), "clock:jump")
	require.Contains(t, savedPage(t, r, t.TempDir()), `"><li>clock:jump</li><li>pause</li></ul>`)
}

func TestOnlyInformativeBoundsArePrinted(t *testing.T) {
	few, many := heldIn(10), heldIn(100)
	require.NotContains(t, few.Text(200)+Summary(few, 200), "%")
	require.NotContains(t, savedPage(t, few, t.TempDir()), "confidence")
	many.Blocks[0].Claims[checkers.Progresses] = Answers{Held: 1, Drawn: 1}
	require.Contains(t, Summary(many, 200), "up to 3.0 % of random runs (95 % confidence). That excludes progresses,")
	require.Regexp(t, `progresses +1 +0 +0 +—`, many.Text(200))
}

func TestPageLinksOnlyRunsThatExist(t *testing.T) {
	root, r := t.TempDir(), heldIn(1)
	t.Chdir(root)
	require.NoError(t, os.Mkdir("run #1", 0o755))
	require.NoError(t, os.WriteFile("run #1/index.html", nil, 0o644))
	r.Regressions = []Failure{{Cause: "a", Path: filepath.Join(root, "run #1")}, {Cause: "b", Path: "other-machine"}}
	page := savedPage(t, r, "report")
	require.Contains(t, page, `href="../run%20%231/index.html"`)
	require.NotContains(t, page, "other-machine")
}

func TestForeignTextStaysText(t *testing.T) {
	const foreign = "<script>\x1b[2J"
	r := heldIn(1)
	r.Setting, r.Pool, r.Notes, r.Args = foreign, []string{foreign}, []string{foreign}, []string{foreign}
	r.KeepGoing, r.Regressions = true, []Failure{{Claim: foreign, Reason: foreign, Strike: foreign}}
	r.Blocks[0].Claims[foreign], r.Blocks[0].Faults[foreign] = Answers{Unknown: 1, Why: foreign}, 1
	page := savedPage(t, r, t.TempDir())
	require.NotContains(t, page, "<script")
	require.NotContains(t, page+r.Text(80)+Summary(r, 80), "\x1b")
}

func TestClaimsThatAreNotPromised(t *testing.T) {
	testsize.Long(t)
	hunted := func(setting, faults string) *Report {
		c := asked(t, "setting", setting, "nemesis", faults, "claims", "linearizable").Config
		c.Seeds = 2
		return run(t, c)
	}
	r := hunted("abd-nofsync", "power")
	require.Equal(t, "broken", r.Word())
	require.Contains(t, Summary(r, 200), ", as expected: ")
	require.Contains(t, savedPage(t, r, t.TempDir()), "Broken as expected: linearizable")
	promised := r.Violations()[0]
	promised.Expected = false
	r.Blocks[0].add(&Tally{Failures: []Failure{promised}})
	require.NotContains(t, Summary(r, 200), "as expected", "an expected break hides no bug")

	require.Contains(t, Summary(hunted("majority-query-tag", "clock"), 200), "held, but is not promised: ")
	require.NotContains(t, Summary(hunted("abd", "power"), 200), "not promised")
}
