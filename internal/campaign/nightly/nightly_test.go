package nightly

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// config has a clock that goes on by two seconds whenever somebody looks at it, so that
// what a night has time for does not depend on the machine. A run takes three looks.
func config(t *testing.T) Config {
	var looks atomic.Int64
	clock := func() time.Time { return time.Unix(looks.Add(2), 0) }
	return Config{Subject: sut.Subject(), Budget: 14 * time.Minute, Date: "2026-11-25", Dir: t.TempDir(), Worlds: []string{experiment.Sim}, Settings: []string{"abd"},
		DockerNemesis: "kill", DockerDuration: 8 * time.Second, clock: clock}
}

// A night with nothing to find is green. It uses its budget up, and leaves its files.
func TestNight(t *testing.T) {
	testsize.Long(t)
	cfg := config(t)
	s, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Empty(t, s.Doubts)
	require.Equal(t, results.ExitHeld, s.ExitStatus())
	require.Positive(t, s.runs("matrix"))
	require.FileExists(t, filepath.Join(s.Path, "matrix.html"))
	require.Positive(t, s.runs("sim"))
	require.Positive(t, s.runs("hunt"))
	require.Greater(t, s.total().Ops, 10_000)
	require.Greater(t, s.Took, cfg.Budget*8/10)
	require.Contains(t, s.Counts(), "Porcupine agrees")
	require.NoDirExists(t, filepath.Join(s.Path, "runs"))
	require.Positive(t, s.total().Availability.Runs)
	for _, f := range []string{"summary.json", "summary.md", "junit.xml", "index.html"} {
		require.FileExists(t, filepath.Join(s.Path, f))
	}
	nights, err := Nights(cfg.Dir)
	require.NoError(t, err)
	require.Len(t, nights, 1)
	require.Equal(t, s.total(), nights[0].total())
}

// The matrix of a night has as many runs as there is time for.
func TestMatrixOfANight(t *testing.T) {
	testsize.Long(t)
	n := newNight(config(t))
	sim := n.summary.stage("sim")
	sim.Took, sim.cell(Scope{Setting: "abd"}).Runs = time.Hour, 1
	require.NoError(t, n.makeDir())
	require.NoError(t, n.runMatrix(t.Context(), n.start.Add(40*time.Hour))) // 40 runs
	require.Empty(t, n.ledger.Gaps)
	require.Equal(t, 12, n.summary.runs("matrix"), "two sizes, six mixes, one run each")
	require.Greater(t, n.summary.total().Ops, 12*100, "a run has more than a hundred operations")
	require.FileExists(t, filepath.Join(n.dir, "matrix.html"))
	require.Equal(t, results.ExitHeld, n.summary.ExitStatus())

	require.NoError(t, n.runMatrix(t.Context(), n.cfg.now().Add(time.Minute)))
	require.Empty(t, n.ledger.Gaps)
	require.Equal(t, 12, n.summary.runs("matrix"))
}

// A night asks nothing of a store that it cannot feel, nor of containers what they cannot
// do.
func TestNightLeavesOutWhatIsNotFelt(t *testing.T) {
	store := sut.New(sut.Profiles()[0])
	about := &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: store, Unfelt: "clock,pause"}}}
	n := newNight(Config{Subject: about, Date: "2026-11-25", Settings: []string{"only"}})
	for _, mix := range matrix.Mixes(experiment.Sim) {
		s := n.simulatedSpec("only", 3, mix.Nemesis)
		require.NoError(t, s.Validate(), s.Nemesis)
		require.NotRegexp(t, "clock|pause", s.Nemesis)
	}

	about.Settings[0] = subject.Setting{Name: "only", System: struct{ docker.System }{store}}
	s := experiment.Default(about, experiment.Docker)
	s.Setting = "only"
	s.Nemesis = s.Felt("partition,clock,join")
	require.Equal(t, "partition,clock", s.Nemesis)
	require.NoError(t, s.Validate())
}

// A night judges whatever a setting promises, of what its clients do.
func TestNightJudgesEveryPromise(t *testing.T) {
	about := &subject.Subject{Name: "kv", Workloads: []string{"register", "bank"}, Settings: []subject.Setting{
		{Name: "sessions", System: sut.New(sut.Profiles()[0]), Promises: []subject.Promise{{Claim: checkers.MonotonicReads}}},
		{Name: "bank", Workload: "bank", CAS: true, System: sut.New(sut.Profiles()[0]), Promises: []subject.Promise{{Claim: checkers.Conserved}}},
	}}
	require.NoError(t, about.Validate())
	for _, set := range about.Settings {
		n := newNight(Config{Subject: about, Date: "2026-11-25", Settings: []string{set.Name}})
		s := n.simulatedSpec(set.Name, 3, "")
		require.NoError(t, s.Validate())
		require.Equal(t, []checkers.Claim{set.Promises[0].Claim}, s.Claims)
	}
}

// A setting that promises nothing has no part in a night.
func TestNightWithoutAPromise(t *testing.T) {
	cfg, store := config(t), sut.New(sut.Profiles()[0])
	cfg.Subject = &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "fast", System: store, Promises: []subject.Promise{}}, {Name: "safe", System: store}}}
	cfg.Settings = cfg.Subject.Names()
	require.NoError(t, cfg.validate())
	require.Equal(t, []string{"safe"}, cfg.Settings)
	cfg.Settings = []string{"fast"}
	require.ErrorContains(t, cfg.validate(), "nothing to check")
}

func TestRunsOfTwoDatesHaveDistinctSeeds(t *testing.T) {
	testsize.Long(t)
	seen := map[uint64]bool{}
	for _, date := range []string{"2026-11-25", "2026-11-26"} {
		n := newNight(config(t))
		n.cfg.Date, n.cfg.Settings = date, []string{"abd", "one-one"}
		runNeeded(t, n, math.MaxInt)
		require.Greater(t, len(n.ledger.Cells), 2*len(matrix.Mixes(experiment.Sim)))
		for _, sum := range n.ledger.Cells {
			seed := sum.Statuses[results.ExitHeld].Seed
			require.False(t, seen[seed])
			seen[seed] = true
		}
	}
}

func outcome(v checkers.Verdict, c checkers.Claim) *trial.Outcome {
	return &trial.Outcome{Verdict: v, Run: &harness.Result{History: &history.History{Ops: make([]history.Op, 7)}},
		Results: []checkers.Result{{Claim: checkers.Tested, Verdict: checkers.Held}, {Claim: c, Verdict: v, Reason: "because"}}}
}

func abd(nemesis string) experiment.Spec {
	s := matrix.Base(sut.Subject())
	s.Setting, s.Nemesis, s.Seed, s.Claims = "abd", nemesis, 7, checkers.UsualClaims()
	return s
}

func TestStageCounts(t *testing.T) {
	s := abd("kill")
	unpromised := func(c checkers.Claim) *trial.Outcome {
		out := outcome(checkers.Broken, c)
		out.Results = append(out.Results, checkers.Result{Claim: checkers.NoCrash, Verdict: checkers.Held})
		return out
	}
	lww := s
	lww.Setting = "majority-lww"
	n := newNight(config(t))
	st := n.summary.stage("sim")
	for _, c := range []struct {
		spec  *experiment.Spec
		out   *trial.Outcome
		err   error
		worse bool
	}{
		{&s, outcome(checkers.Held, checkers.Linearizable), nil, false},
		{&s, outcome(checkers.Broken, checkers.Linearizable), nil, true},
		{&s, outcome(checkers.Unknown, checkers.Linearizable), nil, false},
		{&s, unpromised(checkers.Available), nil, false}, // nothing promises it under kills
		{&lww, unpromised(checkers.Linearizable), nil, false},
		{&s, nil, errors.New("no room"), true},
	} {
		r := n.classify(t.Context(), planner.Run{Spec: *c.spec}, c.out, c.err)
		count(n, &r)
		require.Equal(t, c.worse, len(r.Findings) > 0)
	}
	require.Len(t, st.Cells, 2)
	require.Equal(t, Cell{Name: "abd 3/2/2 under kill", Runs: 5, Ops: 28, Promises: 8, Broken: 1, Unknown: 1, Undecided: 1, Failed: 1, Why: "seed 7: linearizable broken: because",
		Command: results.JoinCommand(s.Command()), Scope: Scope{"abd", 3, 2, 2, 0, "kill"}}, *st.Cells[0])
	require.Equal(t, Cell{Name: "majority-lww 3/2/2 under kill", Runs: 1, Ops: 7, Promises: 2,
		Scope: Scope{"majority-lww", 3, 2, 2, 0, "kill"}}, *st.Cells[1])
}

func TestExitStatus(t *testing.T) {
	for want, c := range map[int]Cell{
		results.ExitHeld:    {Promises: 3},
		results.ExitBroken:  {Promises: 3, Broken: 1, Failed: 1, Unknown: 1},
		results.ExitFailed:  {Promises: 3, Failed: 1, Unknown: 1},
		results.ExitUnknown: {Promises: 3, Unknown: 1},
	} {
		s := Summary{Stages: []*Stage{{Cells: []*Cell{&c}}}}
		require.Equal(t, want, s.ExitStatus())
	}
	for undecided, want := range map[int]int{5: results.ExitHeld, 6: results.ExitUnknown} {
		s := Summary{Stages: []*Stage{{Cells: []*Cell{{Runs: 20, Promises: 60, Unknown: 3 * undecided, Undecided: undecided}}}}}
		require.Equal(t, want, s.ExitStatus())
	}
	require.Equal(t, results.ExitUnknown, (&Summary{}).ExitStatus(), "a night that tested nothing")
	doubtful := Summary{Stages: []*Stage{{Cells: []*Cell{{Promises: 3}}}}, Doubts: []string{"no engine"}}
	require.Equal(t, results.ExitUnknown, doubtful.ExitStatus())
}

// What broke is kept, and is the first thing that the next night does.
func TestFailuresAreRunAgain(t *testing.T) {
	cfg := config(t)
	cfg.Budget = time.Minute
	first := newNight(cfg)
	require.NoError(t, first.makeDir())
	s := abd("clock")
	dir, err := results.Create(filepath.Join(first.dir, "runs"), s.Name())
	require.NoError(t, err)
	_, err = experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	broken := first.classify(t.Context(), planner.Run{Spec: s}, outcome(checkers.Broken, checkers.Linearizable), nil)
	broken.Dir = dir
	count(first, &broken)
	first.regroup()
	require.Len(t, first.summary.Failures, 1)
	_, err = first.finish(nil)
	require.NoError(t, err)
	require.Equal(t, results.ExitBroken, first.summary.ExitStatus())

	known, _, err := readKnown(cfg.Dir)
	require.NoError(t, err)
	require.Len(t, known, 1)
	require.Equal(t, []checkers.Claim{checkers.Linearizable}, known[0].Claims)
	require.Contains(t, known[0].Command, "--seed 7")

	cfg.Date = "2026-11-26"
	second, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Equal(t, "known", second.Stages[0].Name)
	require.Equal(t, 1, second.runs("known"))
	require.Len(t, second.NotReproduced, 1)
	require.Empty(t, second.Resolved)
	require.Zero(t, second.total().Broken, "it was never really broken")
	var b bytes.Buffer
	nights, err := Nights(cfg.Dir)
	require.NoError(t, err)
	require.NoError(t, second.Markdown(&b, nights[:1]))
	require.Contains(t, b.String(), "| 2026-11-25 | broken |", "the trend has the night before")
	b.Reset()
	require.NoError(t, first.summary.HTML(&b, nil))
	require.Contains(t, b.String(), `href="runs/`+s.Name()+`/index.html"`, "the run that broke")
	b.Reset()
	require.NoError(t, second.HTML(&b, nights[:1]))
	require.Regexp(t, `<a href="../2026-11-25/index.html".*\n<span class="broken"`, b.String())
	again, _, err := readKnown(cfg.Dir)
	require.NoError(t, err)
	require.Len(t, again, 1, "it is kept")

	// A night of another subject of the program leaves it alone.
	for _, others := range [][]*subject.Subject{nil, {sut.Subject()}} {
		n := newNight(cfg)
		n.cfg.Subject, n.cfg.Others = &subject.Subject{Name: "other"}, others
		n.know(again)
		n.replay(t.Context(), cfg.now().Add(time.Hour))
		require.Equal(t, others == nil, len(n.ledger.Gaps) == 1, "%v", n.ledger.Gaps)
	}

	require.NoError(t, os.WriteFile(filepath.Join(cfg.Dir, campaign.ListFile), []byte("{"), 0o644))
	_, err = Run(t.Context(), cfg)
	require.ErrorContains(t, err, "failing.json is damaged")
}

// JUnit calls everything a failure that is not green.
func TestJUnit(t *testing.T) {
	s := Summary{Date: "2026-11-25", Doubts: []string{`no "engine" <here>`}, Stages: []*Stage{{Name: "sim", Took: 1500 * time.Millisecond, Cells: []*Cell{
		{Name: "good", Runs: 3, Promises: 3}, {Name: "bad", Runs: 3, Promises: 3, Broken: 1, Why: "x"}, {Name: "odd", Runs: 3, Promises: 3, Unknown: 1}, {Name: "off", Runs: 1, Failed: 1},
	}}}}
	var b bytes.Buffer
	require.NoError(t, s.JUnit(&b))
	var got struct {
		Suites []struct {
			Name     string `xml:"name,attr"`
			Tests    int    `xml:"tests,attr"`
			Failures int    `xml:"failures,attr"`
			Errors   int    `xml:"errors,attr"`
		} `xml:"testsuite"`
	}
	require.NoError(t, xml.Unmarshal(b.Bytes(), &got))
	require.Len(t, got.Suites, 2)
	require.Equal(t, 4, got.Suites[0].Tests)
	require.Equal(t, 2, got.Suites[0].Failures)
	require.Equal(t, 1, got.Suites[0].Errors)
	require.Equal(t, 1, got.Suites[1].Failures)
}

// Without an engine a night that was to run in containers is not green.
func TestNoEngineIsNotGreen(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix:///nonexistent/docker.sock")
	cfg := config(t)
	cfg.Worlds = []string{experiment.Docker}
	s, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Equal(t, results.ExitUnknown, s.ExitStatus())
	require.Contains(t, strings.Join(s.Doubts, "\n"), "no container engine")
}

// A night that is interrupted says what it has seen so far.
func TestInterrupted(t *testing.T) {
	testsize.Long(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg := config(t)
	cfg.Progress = func(_ float64, on string) { // after the first run of the matrix
		if strings.HasPrefix(on, "matrix") {
			cancel()
		}
	}
	s, err := Run(ctx, cfg)
	require.ErrorIs(t, err, context.Canceled)
	require.Positive(t, s.runs("sim"))
	require.Positive(t, s.runs("matrix"))
	require.NotEqual(t, results.ExitHeld, s.ExitStatus())
	page, err := os.ReadFile(filepath.Join(s.Path, "index.html"))
	require.NoError(t, err)
	require.Contains(t, string(page), "matrix.html")
	require.FileExists(t, filepath.Join(s.Path, "matrix.html"))
	text, err := os.ReadFile(filepath.Join(s.Path, "summary.md"))
	require.NoError(t, err)
	require.Regexp(t, `\| sim \| \d+ \| \d+,\d{3} \|`, string(text), "large numbers have commas")
}

func TestMistakes(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"is not a date":                       func(c *Config) { c.Date = "yesterday" },
		"--for 1s is out of range: use 5s to": func(c *Config) { c.Budget = time.Second },
		"no world":                            func(c *Config) { c.Worlds = nil },
		"unknown world":                       func(c *Config) { c.Worlds = []string{"moon"} },
		"no setting":                          func(c *Config) { c.Settings = nil },
	} {
		cfg := config(t)
		change(&cfg)
		_, err := Run(t.Context(), cfg)
		require.ErrorContains(t, err, want)
	}
}

// A sentinel that is silent over more runs than chance explains makes the night
// unknown; what breaks as it should, or could not tell, is no silence.
func TestSilentSentinel(t *testing.T) {
	s := abd("clock")
	s.Setting = "majority-lww"
	for _, verdict := range []checkers.Verdict{checkers.Held, checkers.Broken, checkers.Unknown} {
		watch, run := canaries{}, newNight(config(t)).classify(t.Context(), planner.Run{Spec: s}, outcome(verdict, checkers.NoLostWrites), nil)
		for range matrix.Enough(&s, checkers.NoLostWrites) - 1 {
			watch.see(&run)
		}
		require.Empty(t, watch.doubts(), "too few runs")
		watch.see(&run)
		doubts := strings.Join(watch.doubts(), "\n")
		if verdict == checkers.Held {
			require.Contains(t, doubts, "no-lost-write of majority-lww 3/2/2 under clock is no longer broken")
		} else {
			require.Empty(t, doubts)
		}
	}
}

// The sentence and the comparison count what the cells have.
func TestANightIsToldAsItWas(t *testing.T) {
	s := &Summary{Stages: []*Stage{{Name: "sim", Cells: []*Cell{
		{Name: "abd under clock", Runs: 9, Promises: 9, Broken: 1}, {Name: "abd under kill", Runs: 9, Promises: 9, Unknown: 2},
		{Name: "abd under none", Runs: 9, Promises: 9}, {Name: "abd under pause", Runs: 9, Failed: 3},
	}}}}
	require.Contains(t, s.Counts(), ": 1 broken, 2 unknown. 3 runs failed, 9 undecided.")
	rows := map[string][]string{}
	for _, r := range Compare(s, &Summary{}).Parts[0].Rows {
		rows[r.Cells[0]] = r.Cells[1:]
	}
	require.Equal(t, []string{"1", "0"}, rows["broken"])
	require.Equal(t, []string{"2", "0"}, rows["unknown"])
}

// A failure is shrunk, becomes known, and fails again on the next night without being listed twice.
func TestFailuresAreShrunkAndRemembered(t *testing.T) {
	testsize.Long(t)
	cfg := config(t)
	cfg.Subject = &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "stale", System: sut.New(sut.Profiles()[0]),
		Promises: []subject.Promise{{Claim: checkers.Linearizable}}}}}
	cfg.Settings, cfg.Workers = cfg.Subject.Names(), 1
	cfg.Overrides.Nemesis = "partition,clock" // A restart under skew loses further writes, which is a third failure.
	// At two seconds for each look, the experiment that separates the failures would exceed the time reserved for it.
	var looks atomic.Int64
	cfg.clock = func() time.Time { return time.UnixMilli(looks.Add(500)) }
	cfg.Budget = 7 * time.Minute
	first, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Equal(t, results.ExitBroken, first.ExitStatus())
	require.LessOrEqual(t, first.Took, cfg.Budget, "by the test's clock")
	examples := map[int]bool{}
	for _, f := range first.Ledger.Failures {
		examples[f.First.Number] = true
	}
	failures := len(examples)
	require.Len(t, first.Failures, failures)
	require.Equal(t, checkers.Linearizable, first.Failures[0].Claims[0])
	require.Equal(t, checkers.NoLostWrites, first.Failures[1].Claims[0], "a later run also lost writes")
	require.Greater(t, first.Failures[0].Runs, 10)
	require.Empty(t, first.Failures[0].Since)
	dirs, err := os.ReadDir(filepath.Join(first.Path, "runs"))
	require.NoError(t, err)
	require.Len(t, dirs, failures)
	run, err := results.Load(first.Failures[0].Path)
	require.NoError(t, err)
	require.True(t, run.Test.Small)
	require.Len(t, run.History.Ops, first.Failures[0].ShrunkTo)
	require.Less(t, len(run.History.Ops), 100)
	for _, f := range run.History.Faults {
		require.Contains(t, strings.Join(first.Failures[0].Description.Steps, "\n"), fmt.Sprintf("%s #%d", f.Kind, f.ID))
	}

	cfg.Date, cfg.Budget = "2026-11-26", 3*time.Minute
	second, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Contains(t, second.Headline(), fmt.Sprintf("0 new failures and %d known", failures))
	require.Empty(t, marked(first, second))
	known, _, err := readKnown(cfg.Dir)
	require.NoError(t, err)
	require.Len(t, known, failures)
	require.Equal(t, []string{"2026-11-25", "2026-11-26"}, []string{known[0].First, known[0].Last})
}
