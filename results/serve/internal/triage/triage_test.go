package triage

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/results"
)

type run struct {
	test   results.Test
	result checkers.Result
	err    string
}

func newRun(v checkers.Verdict, changes ...func(*run)) run {
	r := run{result: checkers.Result{Claim: checkers.Linearizable, Verdict: v}}
	r.test = results.Test{Subject: "kv", World: "sim", Plan: results.Plan{Setting: "abd", Nemesis: "kill", N: 3}}
	for _, change := range changes {
		change(&r)
	}
	return r
}

func broken(changes ...func(*run)) run { return newRun(checkers.Broken, changes...) }
func held(changes ...func(*run)) run   { return newRun(checkers.Held, changes...) }

func hour(n int) Source { return Source{When: time.Date(2026, 1, 1, n, 0, 0, 0, time.UTC)} }

func statuses(l *Log) (all []Status) {
	for _, f := range l.Failures() {
		all = append(all, f.Status)
	}
	return all
}

func TestStatus(t *testing.T) {
	seed := func(r *run) { r.test.Seed++ }
	docker := func(r *run) { r.test.World = "docker" }
	five := func(r *run) { r.test.N = 5 }
	crash := func(detail string) func(*run) {
		return func(r *run) { r.result.Claim, r.result.Detail = checkers.NoCrash, detail }
	}
	fails := func(err string) run { return held(func(r *run) { r.err = err }) }
	unpromised := func(r *run) { r.test.Theory = []results.Theory{{Claim: checkers.Linearizable}} }
	times := func(n int, r run) []run { return slices.Repeat([]run{r}, n) }
	check := func(name string, runs []run, want ...Status) {
		t.Run(name, func(t *testing.T) {
			var l Log
			for i, r := range runs {
				v := results.Verdicts{Verdict: r.result.Verdict, Results: []checkers.Result{r.result}, Error: r.err}
				l.AddRun(hour(i), &r.test, &v)
			}
			require.Equal(t, want, statuses(&l))
		})
	}
	check("one cause", []run{broken(), broken(seed)}, New)
	check("two crashes", []run{broken(crash("a")), broken(crash("b")), broken(crash("a"))}, New, New)
	check("two subjects", []run{broken(), broken(func(r *run) { r.test.Subject = "x" })}, New, New)
	check("an expected break hides no bug", []run{broken(unpromised), broken()}, New, Expected)
	check("one error", []run{fails("port 1"), fails("port 2")}, New)
	check("error fixed", []run{fails("port 1"), held()}, Fixed)
	check("the same seed", []run{broken(), held()}, New)
	check("held earlier", []run{held(), broken()}, New)
	check("returned", append(times(30, fails("port 1")), held(), fails("port 1")), New)
	check("new first", append(times(30, broken()), broken(crash("a")), broken()), New, Known)
	check("other seeds", append(times(1, broken()), times(30, held(seed))...), Known)
	check("other faults", []run{broken(), held(func(r *run) { r.test.Plan.Nemesis = "" })}, New)
	check("other release", []run{broken(), held(func(r *run) { r.test.Release = "v1" })}, New)
	check("other claim", []run{broken(), held(crash(""))}, New)
	check("undecided", []run{broken(), newRun(checkers.Unknown)}, New)
	check("interrupted", []run{broken(), fails(results.Interrupted)}, New)
	oneSize := append([]run{broken(docker), broken(docker, five)}, times(20, held(docker))...)
	check("one of two sizes", oneSize, New)
	check("both sizes", append(oneSize, times(20, held(docker, five))...), Fixed)
	check("a few in real time", append(times(5, broken(docker)), times(5, held(docker))...), New)
	series := append(times(1, broken(docker)), times(20, held(docker, seed))...)
	check("many in real time", series, Fixed)
	check("rare in real time", append(times(9, held(docker)), series...), New)
}

func TestHunts(t *testing.T) {
	f := hunt.Failure{Claim: checkers.Linearizable, Test: broken().test, Runs: 2, Signature: []string{"log:x"}}
	crash := f
	crash.Claim, crash.Cause = checkers.NoCrash, "panic"
	var l Log
	from := hour(0)
	from.Path = "hunt"
	l.AddHunt(from, &hunt.Report{Blocks: []*hunt.Tally{{Failures: []hunt.Failure{f, crash}}}}, nil)
	require.Equal(t, []Status{New}, statuses(&l), "one probable cause")

	f.Case = "case"
	cases := []campaign.Known{{Name: f.Case, Test: f.Test, Claims: []checkers.Claim{f.Claim}}}
	ran := hunt.Question{Known: []string{f.Case}}
	l.AddHunt(hour(1), &hunt.Report{Question: ran, Regressions: []hunt.Failure{f}}, cases)
	l.AddHunt(hour(3), &hunt.Report{Question: ran}, cases)
	require.Equal(t, []Status{Known}, statuses(&l), "the last hunt decided nothing")
	decided := []*hunt.Tally{{Claims: map[checkers.Claim]hunt.Answers{f.Claim: {Held: 1}}}}
	l.AddHunt(hour(4), &hunt.Report{Blocks: decided}, cases)
	require.Equal(t, []Status{Known}, statuses(&l), "the last hunt did not run the case")
	l.AddHunt(hour(5), &hunt.Report{Question: ran, Blocks: decided}, cases)
	require.Equal(t, []Status{Fixed}, statuses(&l))
}

func TestAFurtherBrokenPromiseIsNew(t *testing.T) {
	var l Log
	r := broken()
	lost := checkers.Result{Claim: checkers.NoLostWrites, Verdict: checkers.Broken}
	l.AddRun(hour(0), &r.test, &results.Verdicts{Results: []checkers.Result{r.result}})
	l.AddRun(hour(30), &r.test, &results.Verdicts{Results: []checkers.Result{r.result, lost}})
	require.Equal(t, []Status{New, Known}, statuses(&l))
}

func TestTheLatestNightlyRunDecidesAcceptance(t *testing.T) {
	f := nightly.Failure{Name: "stale", Test: broken().test, Runs: 1, Claims: []checkers.Claim{checkers.Linearizable}}
	f.Accepted = "ticket 412"
	var l Log
	l.AddNightly(hour(0), &nightly.Summary{Failures: []nightly.Failure{f}}, nil)
	require.Equal(t, []Status{Accepted}, statuses(&l))

	f.Accepted, f.Since = "", "2026-01-01"
	l.AddNightly(hour(24), &nightly.Summary{Failures: []nightly.Failure{f}}, nil)
	require.Equal(t, []Status{Known}, statuses(&l))
}
