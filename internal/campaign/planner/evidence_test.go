package planner

import (
	"context"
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
	"github.com/assay-chaos/assay/subject"
)

func TestProbesCheckThePromises(t *testing.T) {
	r := Request{Spec: reference(experiment.Program, "kill,partition")}
	probes := r.Probes(new(ledger.Ledger), new(Abilities))

	require.NotEmpty(t, probes)
	for _, run := range probes {
		want := []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Recovers, checkers.NoCrash}
		require.Subset(t, run.Spec.Claims, want, run.Entry.Name)
	}
}

func TestFailingDeletesAreNotMissingDeletes(t *testing.T) {
	const timeout = 100
	for _, c := range []struct {
		reply                 string
		took, nextReadTook    int64
		ifAssumed, ifDeclared bool // whether the store lacks deletes
	}{
		{reply: "DELETE /k: 405 Method Not Allowed: ", ifAssumed: true, ifDeclared: true},
		{reply: "ERR unknown command 'DEL'", ifAssumed: true, ifDeclared: true},
		{reply: "DELETE /k: 500 Internal Server Error: ", ifAssumed: true},
		{reply: "DELETE /k: 500 Internal Server Error: ", nextReadTook: timeout},
		{reply: "DELETE /k: EOF"},
		{reply: "DELETE /k: 503 Service Unavailable: not the leader"},
		{reply: "context deadline exceeded", took: timeout},
	} {
		run := &harness.Result{
			Account: &harness.Account{Clients: 1, OpTimeout: timeout},
			History: &history.History{Errors: []string{"", c.reply}, Ops: []history.Op{
				{F: history.Delete, Outcome: history.Info, Return: c.took, Err: 1},
				{F: history.Read, Outcome: history.Fail, Call: 200, Return: 200 + c.nextReadTook},
			}},
		}
		require.Equal(t, c.ifAssumed, lacksDeletes(run, false), "%+v", c)
		require.Equal(t, c.ifDeclared, lacksDeletes(run, true), "%+v", c)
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
