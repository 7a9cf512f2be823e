package hunt

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// small is a hunt of runs that take a few milliseconds.
func small(setting string, seeds, block int) Config {
	c := Usual(sut.Subject(), experiment.Sim)
	c.Base.Setting, c.Base.Nemesis, c.Base.Rate, c.Seeds, c.Block = setting, "partition,kill,clock", 250, seeds, block
	c.Base.SetDuration(time.Second)
	for _, flag := range catalogue.Parameters {
		if flag != "keys" && flag != "clients" {
			c.Pinned = append(c.Pinned, flag)
		}
	}
	return c
}

func run(t testing.TB, c Config) *Report {
	r, err := Run(t.Context(), c)
	require.NoError(t, err)
	return r
}

// inShards returns their reports as they are read from files, the last first.
func inShards(t *testing.T, c Config, n int) (all []*Report) {
	for i := range n {
		c.Shard, c.Jobs = Shard{n - 1 - i, n}, 1+4*i
		dir := t.TempDir()
		require.NoError(t, run(t, c).Save(dir))
		r, err := Load(dir)
		require.NoError(t, err)
		all = append(all, r)
	}
	return all
}

func merged(t *testing.T, shards ...*Report) *Report {
	r, err := Merge(shards...)
	require.NoError(t, err)
	return r
}

func bytesOf(t *testing.T, r *Report) string {
	var b strings.Builder
	require.NoError(t, r.JSON(&b))
	return b.String() + r.Text(80)
}

func TestShardsAndJobsChangeNoByte(t *testing.T) {
	testsize.Long(t)
	c := small("abd", 130, 60)
	whole, shards := run(t, c), inShards(t, c, 2)
	require.Equal(t, "held", whole.Word(), whole.Text(80))
	require.Equal(t, bytesOf(t, whole), bytesOf(t, merged(t, shards...)))
	require.Equal(t, 130-2*9, whole.Thoroughness().Drawn, "guided runs do not count")
	answers := whole.Total().Claims[checkers.Linearizable]
	require.Less(t, answers.Drawn, answers.Held)

	lost := merged(t, shards[1], shards[1])
	require.Equal(t, []string{"there is no report of shard 1"}, lost.Doubts())
	require.Equal(t, "unknown", merged(t, lost).Word())
	require.Equal(t, bytesOf(t, lost), bytesOf(t, merged(t, lost)), "merging again changes nothing")

	evicted := *shards[1]
	evicted.Blocks = evicted.Blocks[:1]
	require.Equal(t, []string{"120 of 130 seeds were run"}, merged(t, &evicted, shards[0]).Doubts())
	evicted.Interrupted = true
	require.Equal(t, bytesOf(t, whole), bytesOf(t, merged(t, &evicted, shards[0], shards[1], &evicted)))

	evicted.Seed++
	_, err := Merge(shards[0], &evicted)
	require.ErrorContains(t, err, "not shards of one hunt")
}

// Bounds take the drawn runs for independent.
func TestDrawnRunsDoNotDependOnOthers(t *testing.T) {
	testsize.Long(t)
	sizes := func(c Config) (ops []int) {
		c.Log = func(e Entry) { ops = append(ops, e.Ops) }
		run(t, c)
		return ops
	}

	c := small("majority-query-tag", 3*MostJobs, 100)
	c.Base.Claims, c.Base.Rate, c.KeepGoing = []checkers.Claim{checkers.Linearizable}, 1000, true
	guided := sizes(c)
	c.Unguided = true
	alone := sizes(c)

	c.Unguided = false
	for number := range guided {
		if c.drawn(number) {
			require.Equal(t, alone[number], guided[number], "run %d counts as drawn", number)
		}
	}
	require.NotEqual(t, alone, guided, "no run is guided")
}

func TestShardsAgreeOnFailures(t *testing.T) {
	testsize.Long(t)
	c := small("majority-lww", 12, 2)
	for _, c.KeepGoing = range []bool{false, true} {
		whole := run(t, c)
		require.Equal(t, "broken", whole.Word())
		require.Equal(t, bytesOf(t, whole), bytesOf(t, merged(t, inShards(t, c, 3)...)))
		require.Equal(t, c.KeepGoing, whole.Total().Runs == c.Seeds)
		require.Equal(t, c.KeepGoing, slices.ContainsFunc(whole.Violations(), func(f Failure) bool { return f.Runs > 1 }))
	}
}

// Where runs cannot be repeated, another attempt at a shard may miss what one has found.
func TestNoAttemptHidesAViolation(t *testing.T) {
	found := run(t, small("majority-lww", 12, 12))
	require.Equal(t, "broken", found.Word())
	for _, runs := range []int{0, found.Total().Runs, 100} {
		missed := *found
		missed.Blocks = []*Tally{{Runs: runs, Tested: runs}}
		for _, attempts := range [][]*Report{{found, &missed}, {&missed, found}} {
			require.Equal(t, "broken", merged(t, attempts...).Word(), "an attempt of %d runs hides the violation", runs)
		}
	}
}

func TestFailureIsShrunkAndRunFirst(t *testing.T) {
	c := small("majority-lww", 20, 20)
	c.Base.Nodes, c.Known = 5, t.TempDir()
	f := run(t, c).Violations()[0]
	_, out, err := f.Keep(t.Context(), []*subject.Subject{c.Base.Subject}, t.TempDir(), experiment.ShrinkOptions{Time: time.Hour})
	require.NoError(t, err)
	require.Less(t, len(out.Run.History.Ops), 30)
	require.Equal(t, 3, out.Record().Nodes)
	_, err = WriteCase(c.Known, out.Record())
	require.NoError(t, err)

	again := run(t, c)
	require.Equal(t, "broken", again.Word())
	require.Zero(t, again.Total().Runs)
	require.Contains(t, again.Text(200), "Known and still failing: "+again.Known[0])
	c.Base.Nemesis, c.Seeds = "none", 1
	require.Empty(t, run(t, c).Known, "the case needs a fault that is not asked for")
}

func TestOnlyPromisesCountIfAskedSo(t *testing.T) {
	c := small("majority-lww", 16, 16)
	c.Base.Promised = true
	require.Empty(t, run(t, c).Total().Failures)
}

// Runs in which theory was wrong about the reference store, as hunts have found.
func TestTheoryAgreesWithRuns(t *testing.T) {
	for _, c := range []struct {
		flags string
		claim checkers.Claim
		want  checkers.Verdict
	}{
		// A side that is too small for a write-back serves the reads that find nothing.
		{"--setting abd --nemesis partition --r 1 --w 3 --keys 100 --reads 0.9", checkers.ServesBySide, checkers.Held},
		// A write that is synced after its request has timed out is still forwarded.
		{"--setting causal-siblings --nemesis disk:slow:all:500ms --with no-anti-entropy --keys 100 --reads 0.9", checkers.Converges, checkers.Held},
	} {
		s := Usual(sut.Subject(), experiment.Sim).Base
		s.WriteOnce = 0 // as in the runs that were found
		require.NoError(t, catalogue.FlagsOf(&s).Parse(strings.Fields(c.flags)))
		s.Claims = []checkers.Claim{c.claim}
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		r := out.Result(c.claim)
		require.Equal(t, c.want, r.Verdict, r.Reason)
		x, err := s.Expect(c.claim)
		require.NoError(t, err)
		require.Equal(t, c.want == checkers.Held, x.Holds, x.Reason)
	}
}

func TestLittleIsNeverGreen(t *testing.T) {
	for doubt, change := range map[string]func(*Config){
		"a hunt needs 10": func(c *Config) { c.Seeds = 3 },
		"UNKNOWN":         func(c *Config) { c.Seeds, c.For = 0, 1 },
		"no-stale-read under clock": func(c *Config) {
			c.Base.Setting, c.Base.Promised, c.Base.Claims = "majority-lww", true, []checkers.Claim{checkers.FreshReads}
		},
		"linearizable counted in no run": func(c *Config) {
			c.Base.Setting, c.Base.Promised, c.Base.Claims = "majority-lww", true, []checkers.Claim{checkers.Linearizable, checkers.Recovers}
		},
		"runs undecided, and at most": func(c *Config) { c.Base.Rate, c.Seeds, c.Block = 5, 40, 40 },
	} {
		c := small("abd", 20, 20)
		change(&c)
		r := run(t, c)
		require.Equal(t, results.ExitUnknown, r.ExitStatus(), doubt)
		require.Contains(t, r.Text(200), doubt)
	}
	r := Report{Blocks: []*Tally{{Runs: 20, Tested: 15, Faults: map[string]int{"kill": 15, "clock": 0},
		Claims: map[checkers.Claim]Answers{checkers.Linearizable: {Held: 2, Unknown: 13, Why: "no memory"}}}}}
	require.Equal(t, []string{"linearizable was decided in only 2 runs: no memory", "no run with the fault clock tested enough to decide a claim"}, r.Doubts())
}

func TestInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := small("abd", 1000, 100)
	c.Progress = func(*Report) { cancel() }
	r, err := Run(ctx, c)
	require.NoError(t, err)
	require.Equal(t, "unknown", r.Word())
	require.LessOrEqual(t, r.Total().Runs, MostJobs, "only the runs under way may end")
	require.Contains(t, r.Doubts(), "the hunt was interrupted")
}

func TestShortHuntNamesUnreachedAimedRuns(t *testing.T) {
	r := run(t, small("abd", 12, 12))
	require.Regexp(t, `\d+ situations such as .*, for lack of time`, r.Ledger().Omissions())
}

type unbootable struct{ sim.System }

func (unbootable) Boot(sim.Host) (sim.Node, error) { return nil, errors.New("no licence") }

func TestRunThatFailsIsNoVerdict(t *testing.T) {
	c := small("abd", 12, 12)
	d, err := c.Base.Deployed()
	require.NoError(t, err)
	c.Base.Subject = &subject.Subject{Name: "store", Settings: []subject.Setting{{Name: "abd", System: unbootable{d.System.(sim.System)}}}}
	r := run(t, c)
	require.Equal(t, "failed", r.Word())
	require.Contains(t, r.Text(200), "no licence")
	require.Contains(t, r.Text(200), "1 run did not count:\n  1: the run itself failed")

	path, err := trial.SaveFailedStart(r.Total().Failures[0].Err(), t.TempDir())
	require.NoError(t, err)
	log, err := os.ReadFile(filepath.Join(path, "logs", "node-0.log"))
	require.NoError(t, err)
	require.Contains(t, string(log), "no licence")
}
