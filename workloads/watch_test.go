package workloads_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

// spec returns a short run in which kills and lost replies leave writes unknown.
func (store feedStore) spec() experiment.Spec {
	set := subject.Setting{Name: "only", System: store, Promises: []subject.Promise{{Claim: checkers.Recovers}}}
	for _, c := range checkers.FeedClaims() {
		set.Promises = append(set.Promises, subject.Promise{Claim: c})
	}
	s := experiment.Default(&subject.Subject{Name: "feed-store", Workloads: []string{"watch"}, Settings: []subject.Setting{set}}, experiment.Sim)
	s.Setting, s.Workload, s.Nemesis, s.Seed, s.Nodes = set.Name, "watch", "kill@2x,link:loss:20%@1x", 1, 1
	s.Clients, s.Rate, s.OpTimeout = 12, 400, 100*time.Millisecond
	s.SetDuration(8 * time.Second)
	return s
}

func verdictsOf(out *trial.Outcome) map[checkers.Claim]checkers.Result {
	all := make(map[checkers.Claim]checkers.Result)
	for _, r := range out.Results {
		all[r.Claim] = r
	}
	return all
}

func TestWatchHoldsOnACorrectFeed(t *testing.T) {
	out := execute(t, feedStore{}.spec())
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	require.Contains(t, verdictsOf(out), checkers.WatchAtomic)
	require.Contains(t, verdictsOf(out), checkers.RevisionReads)
	recorded := strings.Join(out.Run.History.Texts, "\n")
	for _, part := range []string{`"compacted":{"oldest":`, `"compacted":{}`, `"absent":`, `"limit":1`, `{"progress":`, `"key":"w","prefix":true}`} {
		require.Contains(t, recorded, part)
	}

	out = execute(t, feedStore{basic: true}.spec())
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	require.NotContains(t, verdictsOf(out), checkers.WatchAtomic, "the store has no transactions")
}

func TestWatchFindsPlantedDefects(t *testing.T) {
	for defect, want := range map[string]struct {
		claim checkers.Claim
		code  checkers.Code
	}{
		"swaps events":                         {checkers.WatchOrdered, "reordered-event"},
		"repeats events":                       {checkers.WatchUnique, "duplicate-event"},
		"drops the backlog of a slow consumer": {checkers.WatchComplete, "missed-event"},
		"misses the oldest revision":           {checkers.WatchComplete, "missed-event"},
		"does not declare that it coalesces":   {checkers.WatchComplete, "missed-event"},
		"sends a notice ahead of events":       {checkers.WatchComplete, "premature-progress"},
		"splits transactions":                  {checkers.WatchAtomic, "split-transaction"},
		"starts a future watch now":            {checkers.WatchInRange, "early-event"},
		"reports unknown writes as failed":     {checkers.WatchNoPhantoms, "phantom-event"},
		"forgets its last writes":              {checkers.MonotonicRevisions, "reused-revision"},
		"reads one revision early":             {checkers.RevisionReads, "wrong-revision-read"},
	} {
		t.Run(defect, func(t *testing.T) {
			out := execute(t, feedStore{defect: defect, basic: strings.Contains(defect, "coalesces")}.spec())
			r := verdictsOf(out)[want.claim]
			require.Equal(t, checkers.Broken, r.Verdict, out.Story())
			require.Equal(t, want.code, r.Code, r.Reason)
			require.NotEmpty(t, r.Minimal)
			require.LessOrEqual(t, len(r.Minimal), 6)
		})
	}
}

func TestWatchWithoutEventsIsUnknown(t *testing.T) {
	out := execute(t, feedStore{defect: "never delivers"}.spec())
	require.Equal(t, checkers.Unknown, out.Verdict, out.Story())
	require.Equal(t, checkers.Unknown, verdictsOf(out)[checkers.WatchComplete].Verdict)
}

func TestWatchNeedsAStoreWithAFeed(t *testing.T) {
	_, err := experiment.Execute(t.Context(), logStore{}.on("watch", "none"), experiment.Options{})
	require.ErrorContains(t, err, "watch.Store")
}

func TestWatchViolationIsReportedAndSurvivesEveryFormat(t *testing.T) {
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	s := feedStore{defect: "splits transactions"}.spec()
	s.Nemesis, s.StopOnViolation = "none", true
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	require.True(t, out.Run.Stopped)
	require.Regexp(t, `Why watch-atomic is broken .*opened watch \d+ \(keys w\*, from .* but a watch delivers the events of one transaction in one response`,
		strings.Join(strings.Fields(out.Story()), " "))
	page, err := os.ReadFile(filepath.Join(dir.Path(), rundir.PageFile))
	require.NoError(t, err)
	require.Contains(t, string(page), "of the same transaction")

	want := verdictsOf(out)[checkers.WatchAtomic]
	for _, name := range []string{"h.jsonl", "h.edn"} {
		format, _ := exchange.FormatOf(name)
		var file bytes.Buffer
		require.NoError(t, exchange.Export(&file, out.Run.History, format))
		var h *history.History
		h, err = exchange.Importer{}.Import(&file, name)
		require.NoError(t, err)
		got := checkers.Check(checkers.Input{History: h}, []checkers.Claim{want.Claim}, checkers.Budget{}, checkers.JudgeOptions{})[0]
		require.Equal(t, want.Reason, got.Reason, name)
	}
}
