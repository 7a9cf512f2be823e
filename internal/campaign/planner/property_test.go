package planner

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// An ending is what a faked run leaves behind.
type ending struct {
	*trial.Outcome
	err error
}

// flawless returns a run in which every fault took effect, and every claim held.
func flawless(s *experiment.Spec) *ending {
	out := servedWith(harness.Account{OpTimeout: time.Minute, ValueForms: true})
	h, account := out.Run.History, out.Run.Account
	h.Keys = []string{"k"}
	h.Ops = append(h.Ops, history.Op{F: history.Delete, Outcome: history.OK})

	faults, _ := s.FaultList()
	for id, f := range faults {
		account.Planned = append(account.Planned, harness.PlannedFault{ID: &id, Kind: f.Kind, Variant: f.Variant})
		h.Faults = append(h.Faults, history.Fault{ID: id, Effect: history.Proof{OK: true}, InForce: history.Proof{OK: true}})
	}
	for _, c := range s.Answered() {
		out.Results = append(out.Results, checkers.Result{Claim: c, Verdict: checkers.Held})
	}
	return &ending{Outcome: out}
}

func (e *ending) set(claim checkers.Claim, verdict checkers.Verdict, code checkers.Code) {
	e.Results = slices.DeleteFunc(e.Results, func(r checkers.Result) bool { return r.Claim == claim })
	e.Results = append(e.Results, checkers.Result{Claim: claim, Verdict: verdict, Code: code})
}

func (e *ending) call(op history.Op) { e.Run.History.Ops = append(e.Run.History.Ops, op) }

// A flaw spoils a run. No campaign may hold after a fatal one.
type flaw struct {
	name  string
	fatal bool
	spoil func(*ending)
}

// flaws has some that invite an excuse, alone and together with a crash or a hang.
var flaws = []flaw{
	{"stale read", false, func(e *ending) { e.set(checkers.Linearizable, checkers.Broken, "stale-read") }},
	{"changed value", false, changeValue},
	{"refused deletes", false, refuseDeletes},
	{"missing fault", false, func(e *ending) { e.Outcome, e.err = nil, errors.ErrUnsupported }},
	{"slow start", false, func(e *ending) { e.Outcome, e.err = nil, errors.New("node 1 was not ready") }},
	{"error under overload", false, func(e *ending) { overload(e); e.err = errors.New("no answer from the engine") }},
	{"crash", true, crash},
	{"crash on a changed value", true, func(e *ending) { changeValue(e); crash(e) }},
	{"crash on refused deletes", true, func(e *ending) { refuseDeletes(e); crash(e) }},
	{"hang on a changed value", true, func(e *ending) { changeValue(e); hang(e) }},
	{"standstill under overload", true, func(e *ending) { overload(e); e.err = harness.ErrStandstill }},
}

func crash(e *ending) { e.set(checkers.NoCrash, checkers.Broken, "crash") }

func overload(e *ending) { e.Run.Account.Overloads = []harness.Overload{{Delay: time.Second}} }

func changeValue(e *ending) {
	e.call(history.Op{F: history.Read, Outcome: history.OK, Out: history.Garbage})
	e.set(checkers.Linearizable, checkers.Broken, "unwritten-value")
}

func refuseDeletes(e *ending) {
	e.Run.History.Ops[1].Outcome = history.Fail
	e.Run.Account.UnsupportedDeletes = 1
	e.set(checkers.Recovers, checkers.Broken, "no-recovery")
}

func hang(e *ending) {
	e.Run.History.Phases = []history.Phase{{Name: history.PhaseRecovery}}
	for range ledger.FewestCalls {
		e.call(history.Op{F: history.Write, Node: 1, Outcome: history.Info, Return: int64(time.Hour)})
	}
}

// generatedCampaign returns a short test or hunt of a subject that needs every probe.
func generatedCampaign(t *testing.T, rng *rand.Rand) (r Request, mostRuns int) {
	r = server(t)
	r.Spec.World = pick(rng, []string{experiment.Program, experiment.Docker})
	r.Spec.Subject.Deletes = true
	r.Spec.Promised = true
	r.Budget = Budget{Runs: 1 + rng.IntN(3), Rounds: 1, Flexible: true}

	for _, name := range []string{"power-outages", "deposed-leader", "skew-during-outage", "unusual-values"} {
		r.Scenarios = append(r.Scenarios, catalogue.Find(catalogue.FirstRound(r.Spec.World), name))
	}
	if rng.IntN(3) > 0 {
		return r, 100
	}

	r.Budget = Budget{}
	q, err := Explore(r)
	require.NoError(t, err)
	return q.From(0), 20
}

// If any executed run has a finding, the campaign either does not hold or prints that finding.
func TestNoFindingIsErased(t *testing.T) {
	excusedAndHeld := 0
	for seed := range uint64(testsize.Pick(60, 2000)) {
		rng := rand.New(rand.NewPCG(seed, 109))
		request, mostRuns := generatedCampaign(t, rng)
		flaw, victim, keepsGoing := pick(rng, flaws), rng.IntN(12), rng.IntN(2) == 0

		var mu sync.Mutex
		var spoiled []Result
		request.Execute = func(ctx context.Context, run Run) Result {
			e := flawless(&run.Spec)
			if run.Index != victim || run.alone {
				return run.Classify(ctx, e.Outcome, nil)
			}

			flaw.spoil(e)
			r := run.Classify(ctx, e.Outcome, e.err)
			r.Dir, _ = results.Create(t.TempDir(), "run")

			mu.Lock()
			defer mu.Unlock()
			spoiled = append(spoiled, r)
			return r
		}
		request.Each = func(r Result) bool {
			if len(r.Failures()) == 0 {
				r.Discard()
			}
			return keepsGoing || len(r.Failures()) == 0
		}

		series := Series{Ledger: new(ledger.Ledger), Pool: campaign.Pool{Jobs: 1 + rng.IntN(3), Drain: rng.IntN(2) == 0}}
		series.Admits = func(*Run) bool {
			mostRuns--
			return mostRuns >= 0
		}
		series.Add(request)
		series.Run(t.Context())
		series.Conclude(t.Context())

		remarks := strings.Join(series.Ledger.Remarks(), "\n")
		held := series.Ledger.Status() == tally.Held
		require.True(t, held || spoiled != nil, "seed %d: a flawless campaign does not hold: %s", seed, remarks)
		if !held || spoiled == nil || len(spoiled[0].Findings) == 0 {
			continue
		}

		excusedAndHeld++
		require.False(t, flaw.fatal, "seed %d: %s was excused", seed, flaw.name)
		require.DirExists(t, spoiled[0].Dir.Path())
		require.Contains(t, remarks, spoiled[0].Dir.Path(), "seed %d: %s", seed, flaw.name)
		for _, f := range spoiled[0].Findings {
			require.Contains(t, remarks, f.Kind.String(), "seed %d: %s", seed, flaw.name)
			require.Contains(t, remarks, f.Reason, "seed %d: %s", seed, flaw.name)
		}
	}
	require.Greater(t, excusedAndHeld, 2, "few campaigns have tested an excuse")
}
