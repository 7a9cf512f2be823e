package hunt

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// answered returns n runs that had one kind of fault, and answered so to one claim.
func answered(n int, fault string, v checkers.Verdict, idle string) []*observation {
	run := ledger.Run{Verified: []string{fault}, Untested: idle,
		Answers: []ledger.Answer{{Claim: checkers.Linearizable, Verdict: v, Reason: "no memory"}}}
	return slices.Repeat([]*observation{{ops: 100, faults: []string{fault}, idle: idle, Result: planner.Result{Run: run}}}, n)
}

// reportOf counts runs as those of a whole hunt.
func reportOf(s Search, runs ...[]*observation) *Report {
	r := newReport(Question{Search: s}, Shard{Of: 1})
	all := slices.Concat(runs...)
	for first := 0; first < len(all); first += s.Block {
		countAll(&hunter{report: r}, first, all[first:min(first+s.Block, len(all))]...)
	}
	for _, o := range all {
		for _, fault := range o.faults {
			r.evidence.Require(ledger.Obligation{Claim: checkers.Linearizable, Fault: fault}, ledger.Default)
		}
	}
	return r
}

func TestWhatItTakesToBeGreen(t *testing.T) {
	held := func(n int) []*observation { return answered(n, "kill", checkers.Held, "") }
	undecided := func(n int) []*observation { return answered(n, "kill", checkers.Unknown, "") }
	idle := func(n int, fault string) []*observation {
		return answered(n, fault, checkers.Unknown, "nobody was served")
	}
	for name, c := range map[string]struct {
		first, then []*observation
		doubts      []string
	}{
		"three quarters tested enough": {idle(4, "kill"), held(12), nil},
		"fewer did":                    {idle(5, "kill"), held(12), []string{"5 of 17 runs undecided, and at most 1 in 4 may be; the first tested too little: nobody was served"}},
		"a run without operations":     {[]*observation{{}}, held(9), []string{"9 runs tested enough, and a hunt needs 10: allow more runs or more time"}},
		"mostly decided":               {undecided(3), held(10), nil},
		"too often undecided":          {undecided(4), held(10), []string{"linearizable was decided in only 10 runs: no memory"}},
		"a fault in idle runs":         {idle(1, "clock"), held(10), []string{"no run with the fault clock tested enough to decide a claim"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := reportOf(Search{Block: 4}, c.first, c.then)
			require.Equal(t, c.doubts == nil, r.Word() == "held", r.Doubts())
			r.evidence = nil // as an earlier release stored it
			require.Equal(t, c.doubts, r.Doubts())
		})
	}
}

func TestBoundsRestOnDrawnRunsThatHeld(t *testing.T) {
	runs := slices.Concat(answered(5, "kill", checkers.Unknown, ""), answered(95, "kill", checkers.Held, ""))
	for unguided, drawn := range map[bool]int{true: 100, false: 100 - 2*6} {
		bounds := reportOf(Search{Block: 50, Unguided: unguided}, runs).Thoroughness()
		require.Equal(t, drawn, bounds.Drawn)
		require.InDelta(t, confidence.Unseen(drawn-5), bounds.Rates[checkers.Linearizable], 1e-8, "other runs count for the rate")
	}

	r := reportOf(Search{Block: 50, KeepGoing: true}, runs)
	r.Regressions = []Failure{{Claim: checkers.Linearizable}}
	require.Empty(t, r.Thoroughness().Rates, "a claim that a known case breaks has a bound")
	r.KeepGoing = false
	require.Nil(t, r.Thoroughness(), "a hunt that a failure has ended has bounds")
}

func TestFailuresAreGroupedByClaimAndCause(t *testing.T) {
	var runs []*observation
	for _, f := range []Failure{{Cause: "a"}, {Claim: checkers.Converges, Cause: "a"}, {Claim: checkers.Converges, Cause: "b"}, {Claim: checkers.Converges, Cause: "a"}} {
		f.Runs = 1
		runs = append(runs, &observation{failure: &f})
	}
	require.Equal(t, []Failure{{Claim: checkers.Converges, Cause: "a", Runs: 2, Number: 1}, {Claim: checkers.Converges, Cause: "b", Runs: 1, Number: 2}},
		reportOf(Search{Block: 3, KeepGoing: true}, runs).Violations())
}

// With --for no count of runs shows that something is missing.
func TestMergingKeepsWhatSpoilsAShard(t *testing.T) {
	shard := func(index int) *Report {
		r := reportOf(Search{For: 1, Block: 10, KeepGoing: true}, answered(10, "kill", checkers.Held, ""))
		r.Shard, r.Blocks[0].First = Shard{index, 2}, 10*index
		return r
	}
	for word, spoil := range map[string]func(*Report){
		"held":    func(*Report) {},
		"unknown": func(r *Report) { r.Interrupted = true },
		"broken":  func(r *Report) { r.Regressions = []Failure{{Claim: checkers.Linearizable}} },
	} {
		for i := range 2 {
			shards := []*Report{shard(0), shard(1)}
			spoil(shards[i])
			require.Equal(t, word, merged(t, shards...).Word(), "merging forgets what spoils shard %d", i)
		}
	}
	other := shard(1)
	other.Shard.Of = 3
	_, err := Merge(shard(0), other)
	require.ErrorContains(t, err, "not shards of one hunt")
}

// Shards are told apart by their question, and bisect hunts with its arguments.
func TestEverySettingIsInTheArguments(t *testing.T) {
	for arg, change := range map[string]func(*Config){
		"--nodes=3":    func(c *Config) { c.Pinned = []string{"nodes"} },
		"--promised":   func(c *Config) { c.Base.Promised = true },
		"--unguided":   func(c *Config) { c.Unguided = true },
		"--keep-going": func(c *Config) { c.KeepGoing = true },
	} {
		c := small("abd", 1, 1)
		c.Pinned = nil
		require.NotContains(t, c.question().Args, arg)
		change(&c)
		require.Contains(t, c.question().Args, arg)
	}
}

func TestUnconfirmedCrashStateIsNeverGreen(t *testing.T) {
	r := newReport(Question{}, Shard{Of: 1})
	tally := &Tally{CrashPoints: &crashpoints.Coverage{States: 9, Recovered: 5}}
	require.Empty(t, r.crashPointDoubts(tally), "a default hunt need not check every state")
	tally.CrashPoints.Unconfirmed, tally.CrashPoints.Suspect = 1, "the key a was lost"
	require.Len(t, r.crashPointDoubts(tally), 1)
	require.Contains(t, r.crashPointDoubts(tally)[0], "the key a was lost")
}

func TestEveryFailureInTheLedgerHasARun(t *testing.T) {
	breaking := func(claims ...checkers.Claim) []*observation {
		o := new(observation)
		o.Name = "a run"
		for _, c := range claims {
			o.Findings = append(o.Findings, ledger.Finding{Kind: failure.Kind{Claim: c}})
		}
		o.failure = o.newFailure()
		return []*observation{o}
	}
	const stale, lost = checkers.Linearizable, checkers.NoLostWrites
	for _, block := range []int{1, 3} {
		r := reportOf(Search{Block: block, KeepGoing: true}, breaking(stale), breaking(stale, lost), breaking(stale, lost))
		require.Len(t, r.Violations(), 2)
		for i, f := range r.Violations() {
			require.Equal(t, i, f.Number)
			require.Equal(t, i, r.Ledger().Failures[f.Key()].First.Number)
		}
	}
}

func TestPartialHuntNeedsNoMinimumButNoSuspect(t *testing.T) {
	r := reportOf(Search{Block: 4, Partial: true}, answered(1, "kill", checkers.Held, ""))
	require.Equal(t, "held", r.Word())
	r.Blocks[0].CrashPoints = &crashpoints.Coverage{States: 1, Unconfirmed: 1}
	require.Equal(t, "unknown", r.Word())
}
