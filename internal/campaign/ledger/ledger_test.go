package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/nemesis"
)

var scope = Scope{"sim", "abd"}

// ending returns a run under one fault, with one verdict on linearizability.
func ending(fault string, effect bool, v checkers.Verdict) Ending {
	proof := history.Proof{OK: effect}
	return Ending{
		Requested: []nemesis.Spec{{Kind: fault}},
		Recorded: &harness.Result{
			History: &history.History{Faults: []history.Fault{{Kind: fault, Effect: proof, InForce: proof}}},
			Account: &harness.Account{Planned: []harness.PlannedFault{{ID: new(int), Kind: fault}}},
		},
		Results: []checkers.Result{
			{Claim: checkers.Tested, Verdict: checkers.Held},
			{Claim: checkers.Linearizable, Verdict: v, Code: "stale-read", Reason: "because"},
		},
	}
}

func (e Ending) with(err error) Ending {
	e.Err = err
	return e
}

func (e Ending) run(number int) Run {
	r := Classify(e)
	r.Series.Scope, r.Number = scope, number
	return r
}

func TestOnlyEvidenceMeetsAnObligation(t *testing.T) {
	held, broken := ending("power", true, checkers.Held), ending("power", true, checkers.Broken)
	for name, c := range map[string]struct {
		need    Need
		last    Ending
		status  int
		omitted bool
	}{
		"held":                   {Required, held, tally.Held, false},
		"another fault":          {Required, ending("pause", true, checkers.Held), tally.Unknown, false},
		"no effect":              {Required, ending("power", false, checkers.Held), tally.Unknown, false},
		"stopped":                {Required, held.with(context.Canceled), tally.Unknown, false},
		"broken, then stopped":   {Required, broken.with(context.Canceled), tally.Broken, false},
		"held, then failed":      {Required, held.with(errors.New("no")), tally.Failed, false},
		"never started":          {Required, Ending{Err: errors.New("no")}, tally.Failed, false},
		"default, out of budget": {Default, held.with(context.Canceled), tally.Held, true},
		"default, undecided":     {Default, ending("power", true, checkers.Unknown), tally.Unknown, false},
		"incidental, undecided":  {Incidental, ending("power", true, checkers.Unknown), tally.Held, true},
	} {
		var l Ledger
		require.Equal(t, tally.Unknown, l.Status())
		l.Require(Obligation{scope, checkers.Linearizable, "kill"}, Required)
		l.Require(Obligation{scope, checkers.Linearizable, "power"}, c.need)
		for i := range 9 {
			l.Add(ending("kill", true, checkers.Held).run(i))
		}
		l.Add(c.last.run(9))
		require.Equal(t, c.status, l.Status(), name)
		require.Equal(t, c.omitted, len(l.Omissions()) > 0, name)
	}
}

func TestTheWarningOfAClientIsNamedOnce(t *testing.T) {
	e := ending("kill", true, checkers.Held)
	e.Recorded.Account.ClientWarning = "it reads one sibling"
	var l Ledger
	l.Require(Obligation{scope, checkers.Linearizable, "kill"}, Required)
	l.Add(e.run(0))
	l.Add(e.run(1))
	require.Equal(t, []string{"Not tested: a blind spot of the client, because it reads one sibling."}, l.Remarks())
}

func TestAnotherKillDoesNotVerifyASite(t *testing.T) {
	const entry = "kill:site=after-remove/*"
	for _, timing := range []string{"", "@1s", "@1s-2s"} {
		atSite, err := nemesis.Parse(entry + timing)
		require.NoError(t, err)
		e := ending("kill", true, checkers.Held)
		e.Requested = append(e.Requested, atSite...)
		verified, unverified := e.faults([]string{entry})
		require.Equal(t, []string{"kill"}, verified, timing)
		require.Equal(t, []string{entry}, unverified, timing)
	}
}

func TestMergingIgnoresOrderAndGrouping(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		var whole Ledger
		runs := make([]Run, 8)
		for i := range runs {
			e := ending([]string{"kill", "power"}[r.IntN(2)], r.IntN(4) > 0, checkers.Verdict(r.IntN(3)))
			runs[i] = e.with([]error{nil, nil, context.Canceled, errors.New("no")}[r.IntN(4)]).run(i)
			whole.Add(runs[i])
		}
		parts := make([]Ledger, 3)
		for _, i := range r.Perm(len(runs)) {
			parts[r.IntN(len(parts))].Add(runs[i])
		}
		var merged Ledger
		for _, part := range parts {
			text, err := json.Marshal(part)
			require.NoError(t, err)
			var stored Ledger
			require.NoError(t, json.Unmarshal(text, &stored))
			merged.Merge(&stored)
		}
		require.Equal(t, whole, merged)
	}
}

func TestKnownFailures(t *testing.T) {
	stale := Case{KeyOf("abd", failure.Kind{Claim: checkers.Linearizable, Code: "stale-read"}), "a.json"}
	var l Ledger
	l.Know(stale, Recheck{})
	require.Equal(t, NotReproduced, l.Standing(stale))
	l.Know(stale, Recheck{Held: 2, Needed: 3})
	require.Equal(t, NotReproduced, l.Standing(stale))
	l.Know(stale, Recheck{Held: 1})
	require.Equal(t, Fixed, l.Standing(stale))

	first, second := ending("kill", true, checkers.Broken).run(1), ending("kill", true, checkers.Broken).run(2)
	l.Add(first)
	l.Add(second)
	require.Equal(t, StillFailing, l.Standing(stale))
	require.Equal(t, Failure{Runs: 2, First: Example{Number: 1, Reason: "because"}}, l.Failures[stale.Key])
	require.False(t, l.IsNew(stale.Key))
	require.True(t, l.IsNew(KeyOf("abd", failure.Kind{Claim: checkers.Linearizable, Code: "lost-write"})))
	require.True(t, l.IsNew(KeyOf("caspaxos", stale.Kind)))
}

func TestGrid(t *testing.T) {
	var l Ledger
	l.Require(Obligation{scope, checkers.Linearizable, "kill"}, Required)
	l.Require(Obligation{scope, checkers.Converges, "clock"}, Required)
	l.Add(ending("kill", true, checkers.Held).run(0))
	require.Equal(t, `Runs in which each claim held under each fault (-: not promised):
  fault  linearizable  converges
  clock             -       none
  kill              1          -
`, l.GridText(80))
	require.Equal(t, []string{"abd in sim: no run decided converges under clock"}, l.Doubts())
}
