package campaign

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func storeSystem(t *testing.T, profile string) sim.System {
	p, err := sut.ProfileByName(profile)
	require.NoError(t, err)
	return sut.New(p)
}

func subjectOf(system sim.System) *subject.Subject {
	return &subject.Subject{Name: "store", Settings: []subject.Setting{{Name: "only", System: system}}}
}

// dead is a system that answers nothing, and its client.
type dead struct{ sim.System }

func (d dead) Open(context.Context, harness.World, int) (harness.Client, error) { return d, nil }
func (dead) Invoke(context.Context, string, *history.Op) error                  { return errors.New("no answer") }
func (dead) Close() error                                                       { return nil }

func TestFixedNeedsEvidence(t *testing.T) {
	buggy, fixed := storeSystem(t, "abd-nofsync"), storeSystem(t, "abd")
	s := experiment.Default(subjectOf(buggy), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate, s.OpTimeout = "only", "power:all", 1, 200, 200*time.Millisecond
	s.Claims, s.RecoverWithin, s.Settle = []checkers.Claim{checkers.NoLostWrites}, time.Second, time.Second
	s.SetDuration(3 * time.Second)
	o := SaveOptions{Claim: checkers.NoLostWrites}
	o.Time = time.Hour
	saved, err := Save(t.Context(), s, o)
	require.NoError(t, err)

	dir, record := t.TempDir(), CaseOf(saved.Outcome)
	for range 2 { // saving it again without a rate keeps the first
		_, err = WriteCase(dir, record)
		require.NoError(t, err)
		record.Recurrence = nil
	}
	corpus, err := ReadCorpus(dir)
	require.NoError(t, err)
	require.Len(t, corpus, 1)
	known := &corpus[0]
	require.NotEmpty(t, known.Test.Failures[0].Code)

	recheck := func(system sim.System) (ledger.Standing, ledger.Recheck) {
		var l ledger.Ledger
		stored, err := known.Spec(subjectOf(system), RepeatableBudget)
		require.NoError(t, err)
		stored.MaxOps = 1 // hides the failure from the stored seed, as an edit may
		evidence := known.Recheck(t.Context(), stored, func(ctx context.Context, s experiment.Spec) (ledger.Run, string) {
			out, err := experiment.Execute(ctx, s, experiment.Options{})
			require.NoError(t, err)
			run := Classify(ctx, &s, out, nil, nil)
			l.Add(run)
			return run, out.Hash
		})
		l.Know(known.Cases()[0], evidence)
		return l.Standing(known.Cases()[0]), evidence
	}
	standing, _ := recheck(buggy)
	require.Equal(t, ledger.StillFailing, standing)
	standing, _ = recheck(fixed)
	require.Equal(t, ledger.Fixed, standing)
	standing, evidence := recheck(dead{fixed})
	require.Equal(t, ledger.NotReproduced, standing)
	require.Zero(t, evidence.Held)

	known.Test.Recurrence = nil // as earlier releases saved it
	standing, _ = recheck(buggy)
	require.Equal(t, ledger.StillFailing, standing)
}

func TestBudgetFollowsTheRate(t *testing.T) {
	rate := func(failed, runs int) *rundir.Recurrence { return &rundir.Recurrence{Failed: failed, Runs: runs} }
	held := ledger.Run{Answers: []ledger.Answer{{Claim: checkers.Linearizable, Verdict: checkers.Held}}}
	for name, c := range map[string]struct {
		world, hash string
		seed        uint64
		rate        *rundir.Recurrence
		variations  int
		fixed       bool
	}{
		"always":             {world: experiment.Sim, rate: rate(7, 7), variations: 6, fixed: true},
		"one in ten":         {world: experiment.Sim, rate: rate(7, 70), variations: 126, fixed: true},
		"too rare":           {world: experiment.Sim, rate: rate(1, 500), variations: 500},
		"damaged rate":       {world: experiment.Sim, rate: rate(7, -1), variations: 100},
		"no rate":            {world: experiment.Sim, seed: 1, variations: 100},
		"no rate, late seed": {world: experiment.Sim, seed: 304, variations: 500},
		"no rate, nightly":   {world: experiment.Sim, seed: 2026010100000, variations: 100},
		"no rate, unchanged": {world: experiment.Sim, hash: "stored"},
		"real time":          {world: experiment.Local, rate: rate(4, 4), variations: 8, fixed: true},
		"real time, no rate": {world: experiment.Local, seed: 304, variations: 2},
	} {
		known := Known{Test: results.Test{HistoryHash: "stored", Recurrence: c.rate}}
		s, _ := Defaults(nil, c.world)
		s.Seed = c.seed
		seeds := map[uint64]bool{}
		evidence := known.Recheck(t.Context(), s, func(_ context.Context, s experiment.Spec) (ledger.Run, string) {
			seeds[s.Seed] = true
			return held, c.hash
		})
		require.Equal(t, 1+c.variations, len(seeds), name)
		require.Equal(t, c.fixed, evidence.Sufficient(), name)
	}
}
