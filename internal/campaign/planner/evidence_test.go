package planner

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/subject"
)

func TestProbesCheckThePromises(t *testing.T) {
	r := Request{Spec: reference(experiment.Program, "kill,partition")}
	probes := probesOf(r, new(ledger.Ledger), new(Abilities))

	require.NotEmpty(t, probes)
	for _, run := range probes {
		want := []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Recovers, checkers.NoCrash}
		require.Subset(t, run.Spec.Claims, want, run.Entry.Name)
	}
}

func TestOnlyTheDeclarationExcusesFailingDeletes(t *testing.T) {
	const timeout = 100
	var (
		declared = &subject.Subject{ExplicitDeletes: true}
		standard = &subject.Subject{ExplicitDeletes: true, OptionalDeletes: true}
		guessed  = &subject.Subject{OptionalDeletes: true}
		inGo     = &subject.Subject{}
	)
	value := history.Op{F: history.Read, Outcome: history.OK, Out: 1}
	absent := history.Op{F: history.Read, Outcome: history.OK, Out: history.Nil}
	stuck := history.Op{F: history.Write, Outcome: history.Info, Return: timeout}
	done := history.Op{F: history.Delete, Outcome: history.OK}
	refused := history.Op{F: history.Delete, Outcome: history.Fail}
	cutOff := history.Op{F: history.Delete, Outcome: history.Info}
	unanswered := history.Op{F: history.Delete, Outcome: history.Info, Return: timeout}

	for name, c := range map[string]struct {
		ops     []history.Op
		excused []*subject.Subject
	}{
		"refused":           {[]history.Op{value, refused, value}, []*subject.Subject{standard, guessed, inGo}},
		"closed connection": {[]history.Op{value, cutOff, value}, []*subject.Subject{standard, guessed, inGo}},
		"no answer":         {[]history.Op{value, unanswered, value}, []*subject.Subject{guessed}},
		"stuck afterwards":  {[]history.Op{value, cutOff, stuck, stuck, stuck}, nil},
		"unsupported":       {[]history.Op{value, refused, value}, []*subject.Subject{declared, standard, guessed, inGo}},
		"ignored":           {[]history.Op{value, done, value}, []*subject.Subject{guessed, inGo}},
		"working":           {[]history.Op{value, done, absent, absent}, nil},
		"working at first":  {[]history.Op{value, done, absent, absent, unanswered, unanswered, stuck}, nil},
	} {
		for _, of := range []*subject.Subject{declared, standard, guessed, inGo} {
			r := &Result{Spec: experiment.Spec{Subject: of}, Outcome: new(trial.Outcome)}
			r.Outcome.Run = &harness.Result{
				Account: &harness.Account{Clients: 1, OpTimeout: timeout},
				History: &history.History{Ops: c.ops, Phases: []history.Phase{{Name: history.PhaseRecovery}}},
			}
			if name == "unsupported" {
				r.Outcome.Run.Account.UnsupportedDeletes = 1
			}

			require.Equal(t, slices.Contains(c.excused, of), whyNoDeletes(r) != "",
				"%s: explicit %t, optional %t", name, of.ExplicitDeletes, of.OptionalDeletes)
		}
	}
}

func TestMaskedFaultGetsARunOfItsOwn(t *testing.T) {
	s := reference(experiment.Sim, "kill:n0@0s-3s,kill:n2@0s-3s,clock:jump:-5s:n1@1s-2s")
	s.Claims = []checkers.Claim{checkers.Linearizable}
	s.Rate = 200
	s.SetDuration(8 * time.Second)

	var faults []string
	p := seriesOf(s, 1)
	p.Run(t.Context(), campaign.Pool{Jobs: 1}, execute, func(r Result) bool {
		faults = append(faults, r.Spec.Nemesis)
		return true
	})
	require.Equal(t, []string{s.Nemesis, "clock:jump:-5s:n1@1s-2s"}, faults)
	require.Equal(t, tally.Held, p.Ledger.Status())

	s.RejectMasked = true
	s.InSeries = false
	alone := execute(t.Context(), Run{Spec: s})
	require.Equal(t, tally.Unknown, alone.Status())
	require.Contains(t, alone.Reason(), "was masked")
}

// The budget admits only needed runs, as -short does.
func TestPromiseWithoutEvidenceGetsRunsOrIsUnknown(t *testing.T) {
	s := exceptClock(t, "abd", "kill")
	setting := &s.Subject.Settings[0]
	setting.Promises = append(setting.Promises, subject.Promise{Claim: checkers.Progresses})
	setting.Survives = func(int) int { return 1 }

	for undecided, want := range map[int]int{0: tally.Held, 2: tally.Held, MostAttempts: tally.Unknown} {
		p := newSingle(Request{Spec: s, Budget: Budget{Runs: 1, Rounds: 1}})
		p.Admits = func(run *Run) bool { return run.Priority == Needed }

		attempts := 0
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(ctx context.Context, run Run) Result {
			if run.Entry != nil {
				attempts++
			}
			if run.Entry != nil && attempts <= undecided {
				run.Spec.MaxOps = 2
			}
			return execute(ctx, run)
		}, untilFailure)

		require.Equal(t, want, p.Ledger.Status(), p.Ledger.Remarks())
		require.Equal(t, min(undecided+1, MostAttempts), attempts)
	}
}

func TestPromiseAboutDeletesGetsDeletes(t *testing.T) {
	s := exceptClock(t, "abd", "kill")
	s.Subject.Deletes = true
	s.Subject.Settings[0].Promises = []subject.Promise{{Claim: checkers.NoResurrections}}

	p := seriesOf(s, 1)
	p.Run(t.Context(), campaign.Pool{Jobs: 1}, execute, untilFailure)
	require.Equal(t, tally.Held, p.Ledger.Status(), p.Ledger.Remarks())
}
