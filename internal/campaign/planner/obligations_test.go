package planner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// containers returns a default test in real time.
func containers(t *testing.T, promises ...checkers.Claim) Request {
	r := server(t)
	r.Spec.World = experiment.Docker
	r.Spec.Promised = true
	r.Budget = Budget{Runs: 1, Rounds: 1}
	if promises != nil {
		r.Spec.Subject.Settings[0].Promises = nil
	}
	for _, c := range promises {
		r.Spec.Subject.Settings[0].Promises = append(r.Spec.Subject.Settings[0].Promises, subject.Promise{Claim: c})
	}
	r.Spec.Nemesis = r.Spec.Usual(r.Spec.Nemesis)
	return r
}

// fake executes a request without clusters. spoil may change how a run ends.
func fake(t *testing.T, r Request, admits func(*Run) bool, spoil func(*Run, *ending)) (l *ledger.Ledger, made []Run) {
	r.Each = untilFailure
	r.Execute = func(ctx context.Context, run Run) Result {
		made = append(made, run)
		e := flawless(&run.Spec)
		if spoil != nil {
			spoil(&run, e)
		}
		return run.Classify(ctx, e.Outcome, e.err)
	}

	series := Series{Ledger: new(ledger.Ledger), Pool: campaign.Pool{Jobs: 1}, Admits: admits}
	series.Add(r)
	series.Run(t.Context())
	return series.Ledger, made
}

func onlyNeeded(run *Run) bool { return run.Priority == Needed }

func TestObligationsDoNotDependOnTheScenarios(t *testing.T) {
	r := containers(t)
	all := NewSequence(r).Ledger.Evidence

	r.Scenarios = []*catalogue.Entry{}
	require.Equal(t, all, NewSequence(r).Ledger.Evidence)
	for _, kind := range []string{"partition", "kill", "power", "pause", "clock", "link", "disk"} {
		o := ledger.Obligation{Scope: r.scope(), Claim: checkers.Linearizable, Fault: kind}
		require.Equal(t, ledger.Default, all[o].Need, kind)
	}
}

func TestAPassInRealTimeNeedsAClockFault(t *testing.T) {
	testsize.Long(t)
	underClock := func(change func(*ending)) func(*Run, *ending) {
		return func(run *Run, e *ending) {
			if run.injects("clock") {
				change(e)
			}
		}
	}
	idle := func(e *ending) {
		for i := range e.Run.Account.Planned {
			e.Run.Account.Planned[i].Idle = true
			e.Run.History.Faults[i].InForce.OK = false
		}
	}

	for name, c := range map[string]struct {
		spoil func(*Run, *ending)
		runs  int
		want  int
	}{
		"it takes effect":          {nil, 2, tally.Held},
		"its runs are undecided":   {underClock(func(e *ending) { e.set(checkers.Tested, checkers.Unknown, "") }), 1 + MostAttempts, tally.Unknown},
		"the machine lacks it":     {underClock(func(e *ending) { e.Outcome, e.err = nil, errors.ErrUnsupported }), 2, tally.Held},
		"the store reads no clock": {underClock(idle), 2, tally.Held},
	} {
		l, made := fake(t, containers(t), onlyNeeded, c.spoil)
		require.Equal(t, c.want, l.Status(), "%s: %s", name, l.Remarks())
		require.Len(t, made, c.runs, name)
		require.Regexp(t, "disk.* link.* faults", l.Untested()[0], name)
		require.Equal(t, c.spoil != nil, strings.Contains(l.Untested()[0], "clock"), name)
	}
}

func TestEveryPromiseGetsPowerAndDiskFaults(t *testing.T) {
	r := containers(t, checkers.Converges, checkers.Recovers)
	require.NotContains(t, r.Spec.Nemesis, "power", "an ordinary run would be undecided if the store wrote nothing")

	l, _ := fake(t, r, nil, nil)
	for _, kind := range []string{"power", "disk"} {
		for _, claim := range []checkers.Claim{checkers.Converges, checkers.Recovers} {
			require.Positive(t, l.Evidence[ledger.Obligation{Scope: r.scope(), Claim: claim, Fault: kind}].Held, "%s under %s", claim, kind)
		}
	}

	// The author had no reason to mention power, which is also a crash.
	r.Spec.Subject.Settings[0].Promises[0].Except = "kill"
	_, made := fake(t, r, nil, nil)
	require.False(t, slices.ContainsFunc(made, func(run Run) bool {
		return run.injects("power") && slices.Contains(run.Spec.Claims, checkers.Converges)
	}))
}

func TestPromiseThatTheWorkloadCannotCheckIsNamed(t *testing.T) {
	s := containers(t, checkers.Linearizable, checkers.Serializable).Spec
	s.Workload = "register"

	var l ledger.Ledger
	ExpectDefaults(&l, s, "")
	require.Contains(t, l.Omissions(), "serializable, because the workload register cannot check that")
}

// hunt returns the first runs of an exploration.
func hunt(t *testing.T, r Request, runs int, spoil func(*Run, *ending)) (*ledger.Ledger, []Run) {
	r.Budget = Budget{}
	r.Scenarios = slices.Concat(r.Scenarios, catalogue.Later(r.Spec.World), catalogue.FirstRound(r.Spec.World))
	q, err := Explore(r)
	require.NoError(t, err)

	return fake(t, q.From(0), func(run *Run) bool {
		runs--
		return runs >= 0
	}, spoil)
}

func TestAHuntOpensWithTheRunsOfATest(t *testing.T) {
	testsize.Long(t)
	r := server(t)
	r.Spec.Promised = true
	r.Budget = Budget{Runs: 1, Rounds: 1}
	_, tested := fake(t, r, nil, nil)
	_, hunted := hunt(t, r, len(tested)+30, nil)

	for _, run := range tested[1:] {
		same := func(other Run) bool { return other.Entry.Name == run.Entry.Name && other.Spec.Seed == run.Spec.Seed }
		require.True(t, slices.ContainsFunc(hunted, same), run.Name())
	}
}

func TestAHuntRetriesWhatLacksEvidence(t *testing.T) {
	testsize.Long(t)
	r := server(t)
	r.Scenarios = []*catalogue.Entry{own(t, "{name: own, faults: [pause]}")}
	for undecided, want := range map[int]int{0: 1, 2: 3, 100: 1 + MostAttempts} {
		_, made := hunt(t, r, 20, func(run *Run, e *ending) {
			if run.Entry.Own && undecided > 0 {
				undecided--
				e.set(checkers.Tested, checkers.Unknown, "")
				e.Results[len(e.Results)-1].Reason = "nobody was served"
			}
		})
		require.Len(t, slices.DeleteFunc(made, func(run Run) bool { return !run.Entry.Own }), want)
	}
}
