package rerun

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// version returns a subject whose only setting is a profile of the reference store, so that another
// profile stands for an edit of the source.
func version(t *testing.T, profile string, wrap func(sim.System) sim.System) *subject.Subject {
	p, err := sut.ProfileByName(profile)
	require.NoError(t, err)
	var system sim.System = sut.New(p)
	if wrap != nil {
		system = wrap(system)
	}
	return &subject.Subject{Name: "store", Settings: []subject.Setting{{Name: "only", System: system}}}
}

// store saves a run, after shrinking it if shrink is not 0.
func store(t *testing.T, s experiment.Spec, claim checkers.Claim, shrink time.Duration) *results.Run {
	o := campaign.SaveOptions{Root: t.TempDir()}
	if s.Claims = []checkers.Claim{claim}; shrink > 0 {
		o.Claim, o.Time = claim, shrink
	}
	saved, err := campaign.Save(t.Context(), s, o)
	require.NoError(t, err)
	run, err := results.Load(saved.Dir.Path())
	require.NoError(t, err)
	require.NotEmpty(t, results.Broken(run))
	return run
}

// losesWrites stores a run of a store that does not sync.
func losesWrites(t *testing.T, shrink time.Duration) *results.Run {
	s := experiment.Default(version(t, "abd-nofsync", nil), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate, s.OpTimeout = "only", "power:all", 1, 200, 200*time.Millisecond
	s.SetDuration(3 * time.Second)
	return store(t, s, checkers.NoLostWrites, shrink)
}

func rerun(t *testing.T, run *results.Run, of *subject.Subject, c Config) *Report {
	t.Helper()
	var err error
	c.Original, err = experiment.FromRecord(run.Test, []*subject.Subject{of})
	require.NoError(t, err)
	c.Stored, c.Failure, c.Out = run, failure.Of(results.Broken(run)[0]), t.TempDir()
	r, err := Run(t.Context(), c)
	require.NoError(t, err)
	t.Log("\n" + r.Text(120))
	return r
}

func TestFixNeedsABaseline(t *testing.T) {
	testsize.Long(t)
	for name, shrink := range map[string]time.Duration{"whole": 0, "shrunk": time.Hour} {
		t.Run(name, func(t *testing.T) {
			run, broken, fixed := losesWrites(t, shrink), version(t, "abd-nofsync", nil), version(t, "abd", nil)
			r := rerun(t, run, fixed, Config{Runs: 4})
			require.Equal(t, NoBaseline, r.Conclusion)
			require.Equal(t, tally.Unknown, r.ExitStatus())
			require.NoFileExists(t, baselinePath(run))

			r = rerun(t, run, broken, Config{Runs: 12})
			require.Equal(t, StillOccurs, r.Conclusion)
			require.Empty(t, r.Changes)
			require.True(t, r.BaselineStored)
			baseline := r.Changed

			r = rerun(t, run, fixed, Config{Runs: 12})
			require.Equal(t, Gone, r.Conclusion)
			require.Equal(t, tally.Held, r.ExitStatus())
			require.Equal(t, EarlierRerun, r.Baseline)
			require.Equal(t, baseline, *r.Unchanged)
			require.Empty(t, r.Saved)

			r = rerun(t, run, version(t, "abd", func(s sim.System) sim.System { return refusing{s} }), Config{Runs: 2})
			require.Equal(t, TestedLittle, r.Conclusion, "a store that serves nothing loses nothing")
			require.Zero(t, r.Changed.Passed)

			r = rerun(t, run, version(t, "abd", func(s sim.System) sim.System { return crashing{s} }), Config{Runs: 3})
			require.Equal(t, Replaced, r.Conclusion)
			require.Equal(t, tally.Broken, r.ExitStatus())
			const detail = "panicked: a message; github.com/assay-chaos/assay/internal/campaign/rerun.panicking.Receive"
			crash := failure.Kind{Claim: checkers.NoCrash, Code: "crash", Detail: detail}
			require.Equal(t, []Other{{crash, 3}}, r.Changed.Others)
			require.DirExists(t, r.Saved)
		})
	}
}

type refusing struct{ sim.System }

func (refusing) Open(context.Context, harness.World, int) (harness.Client, error) {
	return refusingClient{}, nil
}

type refusingClient struct{}

func (refusingClient) Close() error { return nil }
func (refusingClient) Invoke(context.Context, string, *history.Op) error {
	return harness.Definite(errors.New("refused"))
}

// crashing is a system whose last node panics at its first message.
type crashing struct{ sim.System }

func (c crashing) Boot(h sim.Host) (sim.Node, error) {
	n, err := c.System.Boot(h)
	if h.ID() == h.Nodes()-1 {
		n = panicking{n}
	}
	return n, err
}

type panicking struct{ sim.Node }

func (panicking) Receive(int, any) { panic("a message") }

func TestTimeLimitEndsARun(t *testing.T) {
	run, of := losesWrites(t, 0), version(t, "abd", nil)
	// The run is far too long to end before the limit does.
	r := rerun(t, run, of, Config{For: time.Nanosecond, Jobs: 1, Changes: Changes{Recovery: 10 * time.Minute}})
	require.True(t, r.OutOfTime)
	require.False(t, r.Interrupted)
	require.Zero(t, r.Changed.Runs)
	require.Equal(t, tally.Unknown, r.ExitStatus())
	require.Contains(t, r.Text(1000), "Undecided: the time ran out")
}

func TestRecurrenceIsSavedWithItsChanges(t *testing.T) {
	run, of := losesWrites(t, 0), version(t, "abd-nofsync", nil)
	changes := Changes{Recovery: 2 * time.Second}
	r := rerun(t, run, of, Config{Runs: 4, Jobs: 3, Changes: changes})
	require.Equal(t, StillOccurs, r.Conclusion)
	require.Equal(t, []string{"--recovery=2s"}, r.Changes)
	require.Equal(t, SameSource, r.Baseline)
	require.Equal(t, 4, r.Unchanged.Runs)

	saved, err := results.Load(r.Saved)
	require.NoError(t, err)
	require.Equal(t, changes.Recovery, saved.Test.Recovery)
	require.JSONEq(t, string(run.Test.Schedule), string(saved.Test.Schedule))
	spec, err := experiment.FromRecord(saved.Test, []*subject.Subject{of})
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), spec, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, saved.Verdicts.HistoryHash, out.Hash)

	resumed := rerun(t, run, of, Config{Runs: 6, Jobs: 1, Changes: changes})
	require.NoError(t, os.Remove(baselinePath(run)))
	fresh := rerun(t, run, of, Config{Runs: 6, Jobs: 3, Changes: changes})
	require.Equal(t, fresh.Unchanged, resumed.Unchanged, "a stored baseline is continued")
	require.Equal(t, fresh.Changed, resumed.Changed)
}

// enterRuns fills the ledger of a report from its counts.
func enterRuns(r *Report) {
	r.Failure.Claim = checkers.Linearizable
	r.require(ledger.Scope{})
	enter := func(times int, run ledger.Run) {
		for range times {
			r.Ledger.Add(run.AsRepetition(failure.Activity{}))
		}
	}
	recurred := ledger.Run{Findings: []ledger.Finding{{Kind: r.Failure}}}
	if r.StoredSeed == Recurred {
		enter(1, recurred)
	}
	enter(r.Changed.Recurred, recurred)
	enter(r.Changed.Passed, ledger.Run{Answers: []ledger.Answer{{Claim: r.Failure.Claim, Verdict: checkers.Held}}})
	enter(r.Changed.Undecided, ledger.Run{Untested: "too few operations"})
	enter(r.Changed.Failed, ledger.Run{Findings: []ledger.Finding{{Reason: "an error"}}})
}

func TestConclusions(t *testing.T) {
	count := func(recurred, passed, undecided, failed int) *Count {
		c := &Count{Runs: recurred + passed + undecided + failed, Recurred: recurred, Passed: passed, Undecided: undecided, Failed: failed}
		c.setRate()
		return c
	}
	often := count(15, 5, 0, 0)
	for _, c := range []struct {
		report Report
		want   Conclusion
		says   string
	}{
		{Report{Changed: *count(12, 8, 0, 0), Unchanged: often}, StillOccurs, "12 of 20 runs (95 % interval: 39–78 %)"},
		{Report{Changed: *count(1, 19, 0, 0), Unchanged: often}, Rarer, "rarer"},
		{Report{Changed: *count(0, 20, 0, 0), Unchanged: often, StoredSeed: Recurred}, Rarer, "still occurs"},
		{Report{Changed: *count(0, 20, 0, 0), Unchanged: count(7, 13, 0, 0)}, Gone, "a probability of 0.42 %. It is gone, or occurs in 0–16 %"},
		{Report{Changed: *count(0, 20, 0, 0), Unchanged: count(2, 18, 0, 0)}, TooFewRuns, "Try --runs 100."},
		{Report{Changed: *count(0, 20, 0, 0), Unchanged: count(0, 20, 0, 0)}, TooFewRuns, "did not recur without the changes either"},
		{Report{Changed: *count(0, 20, 0, 0), Unchanged: often, Interrupted: true}, TooFewRuns, "interrupted"},
		{Report{Unchanged: often, Interrupted: true, StoredSeed: Passed}, TooFewRuns, "Undecided: the rerun was interrupted before"},
		{Report{OutOfTime: true, Unfinished: 1, Furthest: &Position{At: time.Minute, Unready: []int{1}}}, TooFewRuns, "stopped at 60.0 s, waiting for n1 to be ready"},
		{Report{Changed: *count(0, 0, 2, 0), Changes: []string{"x"}, StoredSeed: Undecided, StoredSeedWhy: "why"}, TestedLittle, "Stored seed:    undecided: why"},
		{Report{Changed: *count(0, 14, 6, 0), Unchanged: often}, TestedLittle, "6 of 20 runs were undecided"},
		{Report{Changed: *count(0, 19, 0, 1), Unchanged: often}, TestedLittle, "could not be carried out"},
		{Report{Changed: *count(0, 5, 0, 0), Unchanged: count(5, 0, 0, 0)}, Gone, "It is gone, or rarer."},
		{Report{Changed: *count(0, 2, 0, 0), Unchanged: count(0, 2, 0, 0)}, TooFewRuns, "2 runs, which may be chance."},
		{Report{Changed: *count(0, 2, 0, 0)}, NoBaseline, "0 of 2 runs\n"},
		{Report{Changed: *count(0, 20, 0, 0)}, NoBaseline, "go back to the code that failed"},
	} {
		enterRuns(&c.report)
		c.report.finish()
		require.Equal(t, c.want, c.report.Conclusion, c.says)
		require.Contains(t, c.report.Text(1000), c.says)
		require.Equal(t, c.want == Gone, c.report.ExitStatus() == tally.Held)
	}
}

func FuzzParseBaselines(f *testing.F) {
	f.Add(`{"schema":1,"baselines":[{"claim":"linearizable","count":{"runs":3,"recurred":1,"passed":2}}]}`)
	f.Add(`{"schema":1,"baselines":[{"count":{"runs":0,"recurred":-1,"passed":1}}]}`)
	f.Add(`{"schema":1,"baselines":[{"count":{"runs":0,"recurred":1}}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		file, err := parseBaselines("rerun.json", []byte(text))
		if err != nil {
			require.ErrorContains(t, err, "rerun.json")
			return
		}
		for _, b := range file.Baselines {
			r := Report{Changed: Count{Runs: 5, Passed: 5}, Unchanged: &b.Count}
			enterRuns(&r)
			r.finish()
			require.True(t, r.Chance >= 0 && r.Chance <= 1, r.Chance)
			require.NotEmpty(t, r.Text(80))
		}
	})
}
