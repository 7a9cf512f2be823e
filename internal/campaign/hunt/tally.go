package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/quorum"
)

// Tally counts runs.
type Tally struct {
	First  int `json:"first"` // the number of the first
	Runs   int `json:"runs"`
	Ops    int `json:"operations"`
	Tested int `json:"tested"` // runs that tested enough to count
	// CrossCheck counts the keys on which Porcupine agrees.
	CrossCheck checkers.CrossCheck `json:"porcupine,omitzero"`
	// Uncounted is why the others did not, the most frequent cause first.
	Uncounted []Uncounted `json:"uncounted,omitempty"`
	// Exposed runs had an exposure. Strikes were aimed at one, and Mutants are the other guided runs of earlier releases.
	Exposed int `json:"exposed,omitempty"`
	Strikes int `json:"strikes,omitempty"`
	Mutants int `json:"mutants,omitempty"`
	// Idle is why the first run that did not count tested too little.
	Idle     string                     `json:"idle,omitempty"`
	Faults   map[string]int             `json:"faults"` // tested runs by kind, but for those that decided no named claim; 0: tried in vain
	Claims   map[checkers.Claim]Answers `json:"claims"`
	Failures []Failure                  `json:"failures,omitempty"` // one for each cause, in order
	// Expected has the log patterns that should appear in some run, in the order of the patterns.
	Expected []Expected `json:"expected_logs,omitempty"`
	// Scenarios counts the runs of the scenarios in Question.Opening, by name.
	Scenarios map[string]ScenarioRuns `json:"scenarios,omitempty"`
	// Injected counts the tested runs that had a fault, by kind and by variant.
	Injected map[string]int `json:"injected,omitempty"`
	// Episodes counts the faults that took effect and healed in the tested runs. Only hunts in real time
	// have it, and Timings.
	Episodes int     `json:"episodes,omitempty"`
	Timings  Timings `json:"timings,omitzero"`
	Leaders  Leaders `json:"leaders,omitzero"`
	// Quorums lists the N, R and W of the runs, in order of appearance.
	Quorums []quorum.Sizes `json:"quorums,omitempty"`
	// CrashPoints is nil unless a hunt of programs has tested some.
	CrashPoints *crashpoints.Coverage `json:"crash_points,omitempty"`
	// Ledger has the runs of a block. Only shards keep it once the block has ended, because a merge drops the blocks after a failure.
	Ledger *ledger.Ledger `json:"ledger,omitempty"`
}

// Leaders counts what happened to the leader.
type Leaders struct {
	Runs     int `json:"runs"` // in which the leader was polled, which happens only in real time
	Changes  int `json:"changes"`
	Targeted int `json:"targeted"` // faults that were aimed at it
}

// Answers counts the verdicts on a claim.
type Answers struct {
	Held    int    `json:"held"`
	Drawn   int    `json:"held_drawn"` // those of Held that were not guided
	Broken  int    `json:"broken,omitempty"`
	Unknown int    `json:"unknown,omitempty"` // although the run tested enough
	Why     string `json:"why,omitempty"`     // of the first unknown
	// Unpromised counts the decided runs in which the claim was not promised. Because is the first one's reason.
	Unpromised int    `json:"unpromised,omitempty"`
	Because    string `json:"because,omitempty"`
}

func newTally(first int) *Tally {
	return &Tally{First: first, Faults: map[string]int{}, Claims: map[checkers.Claim]Answers{},
		Scenarios: map[string]ScenarioRuns{}, Injected: map[string]int{}}
}

// tally returns what a run adds to its block, apart from the counts of [Tally.project].
func (o *observation) tally(drawn bool) *Tally {
	t := newTally(o.Number)
	t.Failures = o.failures()
	if o.planned.IsProbe() {
		return t
	}

	t.Idle, t.Expected = o.idle, o.expected
	t.Timings, t.Leaders = o.timings, o.leaders
	t.CrashPoints = o.crashPoints
	if o.quorums.N > 0 {
		t.Quorums = []quorum.Sizes{o.quorums}
	}
	if o.idle == "" && o.ops > 0 {
		t.Tested, t.Episodes = 1, o.episodes
	} else {
		t.Uncounted = []Uncounted{o.uncounted()}
	}
	for _, f := range xslices.Without(o.Verified, ledger.NoFault) {
		t.Injected[f] = t.Tested
	}
	if o.from.exposure != nil {
		t.Strikes = 1
	}
	if o.exposures != nil && t.Strikes == 0 {
		t.Exposed = 1
	}
	for _, kind := range o.faults {
		t.Faults[kind] = t.Tested
		if o.moot() {
			t.Faults[kind] = 0
		}
	}
	for _, r := range o.Answers {
		if r.Verdict == checkers.Unknown {
			continue
		}
		var a Answers
		if r.Verdict == checkers.Held && drawn {
			a.Drawn = 1
		}
		if reason, ok := o.unpromised[r.Claim]; ok {
			a.Unpromised, a.Because = 1, reason
		}
		t.Claims[r.Claim] = a
	}
	return t
}

// failures returns the failure of a run as its block lists it, or nil.
func (o *observation) failures() []Failure {
	if o.failure == nil {
		return nil
	}

	f := *o.failure
	f.Number = o.Number
	if x := o.from.exposure; x != nil {
		at := textfmt.Span(o.test.Before + time.Duration(x.At))
		f.Strike = fmt.Sprintf("key %s at %s: %s", x.Key, at, strings.Replace(x.Name, ":", ", ", 1))
	}
	return []Failure{f}
}

// project takes the counts of runs and verdicts from the ledger.
func (t *Tally) project(sum ledger.Sum) {
	t.Runs, t.Ops, t.CrossCheck = sum.Runs, sum.Ops, sum.CrossCheck
	for c, v := range sum.Claims {
		a := t.Claims[c]
		a.Held, a.Broken = v.Held.Count, v.Broken.Count
		a.Unknown, a.Why = v.Undecided.Count, v.Undecided.Reason
		t.Claims[c] = a
	}
}

// add adds the counts of later runs.
func (t *Tally) add(later *Tally) {
	t.Runs += later.Runs
	t.Ops += later.Ops
	t.CrossCheck.Add(later.CrossCheck)
	t.Tested += later.Tested
	t.Episodes += later.Episodes
	t.Timings.add(later.Timings)
	t.Leaders.Runs += later.Leaders.Runs
	t.Leaders.Changes += later.Leaders.Changes
	t.Leaders.Targeted += later.Leaders.Targeted
	t.addCrashPoints(later.CrashPoints)
	t.addUncounted(later.Uncounted)
	t.addExpected(later.Expected)
	t.Exposed += later.Exposed
	t.Strikes += later.Strikes
	t.Mutants += later.Mutants
	t.Idle = cmp.Or(t.Idle, later.Idle)
	t.Quorums = xslices.AppendNew(t.Quorums, later.Quorums...)
	for kind, n := range later.Faults {
		t.Faults[kind] += n
	}
	for f, n := range later.Injected {
		t.Injected[f] += n
	}
	for name, b := range later.Scenarios {
		t.Scenarios[name] = t.Scenarios[name].plus(b)
	}
	for c, b := range later.Claims {
		a := t.Claims[c]
		t.Claims[c] = Answers{a.Held + b.Held, a.Drawn + b.Drawn, a.Broken + b.Broken,
			a.Unknown + b.Unknown, cmp.Or(a.Why, b.Why), a.Unpromised + b.Unpromised, cmp.Or(a.Because, b.Because)}
	}
	for _, f := range later.Failures {
		t.addFailure(f)
	}
}

// addFailure counts runs under their most serious failure. If the first of them also has a failure that no listed
// run has, it is listed for that one instead, so that every failure in the ledger has a run to be saved.
func (t *Tally) addFailure(f Failure) {
	at := slices.IndexFunc(t.Failures, func(g Failure) bool { return g.Key().Same(f.Key()) })
	if at < 0 {
		t.Failures = append(t.Failures, f)
		return
	}
	if i := slices.IndexFunc(f.Findings, t.lacks); i >= 0 {
		first := f.about(i)
		first.Runs = 1
		f.Runs--
		t.Failures = append(t.Failures, first)
	}
	if same := &t.Failures[at]; f.Runs > 0 {
		same.Runs += f.Runs
		same.Expected = same.Expected && f.Expected
		same.Signature = xslices.Intersect(same.Signature, f.Signature)
		same.logged = xslices.Intersect(same.logged, f.logged)
	}
}

// lacks reports whether no listed run has a finding.
func (t *Tally) lacks(x ledger.Finding) bool {
	same := func(y ledger.Finding) bool { return x.Kind == y.Kind }
	return !slices.ContainsFunc(t.Failures, func(f Failure) bool { return slices.ContainsFunc(f.Findings, same) })
}
