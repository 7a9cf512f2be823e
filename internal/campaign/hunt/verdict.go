package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/results"
)

// fewestTested is how many counted runs a verdict needs.
const fewestTested = 10

// In real time fewer runs are enough, if they had so many episodes of faults.
const fewestRealRuns, fewestEpisodes = 3, 5

// Ledger returns the evidence that decides the hunt. The caller may change the result.
func (r *Report) Ledger() *ledger.Ledger {
	l, t := r.baseLedger(), r.Total()
	if l == nil {
		l = r.releasedLedger(t)
	}
	l.Subject = r.Subject
	for _, b := range r.Blocks {
		if b.Ledger != nil {
			l.Merge(b.Ledger)
		}
	}
	for _, f := range t.Failures {
		if l.Failures[f.Key()].Runs == 0 { // it was stored without a ledger
			l.Add(ledger.Run{Series: r.series(), Number: f.Number, Name: f.Test.Name, Findings: f.findings()})
		}
	}
	for _, gap := range slices.Concat(r.gaps(), r.crashPointDoubts(t), r.shortfalls(t, l)) {
		l.Gap("%s", gap)
	}
	return l
}

// seriesName names the series of the runs on which the verdict rests.
const seriesName = "hunt"

func (q *Question) series() ledger.Series {
	return ledger.Series{Scope: ledger.Scope{World: q.World, Setting: q.Setting}, Name: seriesName}
}

// Doubts returns why a hunt without a failure is not green, as sentences.
func (r *Report) Doubts() []string { return r.Ledger().Doubts() }

// shortfalls returns sentences on what a hunt needs beyond its obligations: enough runs, in total and for each
// claim, and its required scenarios.
func (r *Report) shortfalls(t *Tally, l *ledger.Ledger) (all []string) {
	_, onlyCrashPoints := r.namesCrashPoints() // its few runs only provide the states
	switch {
	case r.Partial, onlyCrashPoints:
		return nil
	case !tally.Tolerated(t.Runs-t.Tested, t.Runs) && len(l.Doubts()) > 0: // more runs would not help
		return nil
	case t.Tested >= fewestTested, t.Tested >= fewestRealRuns && t.Episodes >= fewestEpisodes:
	case r.inRealTime():
		return []string{fmt.Sprintf("%s with %s tested enough, and a hunt needs %d runs with %d faults: use --runs %d",
			textfmt.Plural(t.Tested, "run"), textfmt.Plural(t.Episodes, "verified fault"),
			fewestRealRuns, fewestEpisodes, fewestTested)}
	default:
		return []string{fmt.Sprintf("%s tested enough, and a hunt needs %d: allow more runs or more time",
			textfmt.Plural(t.Tested, "run"), fewestTested)}
	}
	for _, c := range t.claims() {
		if a := t.Claims[c]; (tally.Tally{Runs: a.Held + a.Unknown, Undecided: a.Unknown}).Status() != tally.Held {
			all = append(all, fmt.Sprintf("%s was decided in only %s: %s",
				c, textfmt.Plural(a.Held, "run"), cmp.Or(a.Why, "the others tested too little; use more runs")))
		}
	}
	for _, c := range r.Claims {
		if _, judged := t.Claims[c]; !judged && c != checkers.Tested {
			all = append(all, fmt.Sprintf("%s counted in no run: it is not promised, or the hunt was too short", c))
		}
	}
	return append(all, r.scenarioDoubts(t)...)
}

// gaps returns sentences on the requested runs that are missing.
func (r *Report) gaps() (all []string) {
	if r.Lost != nil {
		all = append(all, "there is no report of shard "+textfmt.List(xslices.Map(r.Lost, strconv.Itoa)))
	}
	if r.Interrupted {
		all = append(all, "the hunt was "+results.Interrupted)
	}
	_, alone := r.namesCrashPoints() // it ends when it is complete
	if runs := r.Total().Runs; all == nil && r.Shard.Of == 1 && runs < r.Seeds && !r.over() && !alone {
		all = append(all, fmt.Sprintf("%s of %s were run", textfmt.Count(runs), textfmt.Plural(r.Seeds, "seed")))
	}
	return all
}

func (t *Tally) claims() []checkers.Claim {
	return checkers.SortClaims(slices.Sorted(maps.Keys(t.Claims)))
}

// Violations returns the failures that broke a claim, one for each cause, in order.
func (r *Report) Violations() []Failure {
	return slices.DeleteFunc(r.Total().Failures, func(f Failure) bool { return f.Claim == "" })
}

// ExitStatus is as for all commands that judge; see package results.
func (r *Report) ExitStatus() int { return r.Ledger().Status() }

// Word is the verdict.
func (r *Report) Word() string { return tally.Word(r.ExitStatus()) }

// Thoroughness has upper bounds from 0 to 1, each with 95 % confidence. They are about runs as the
// hunt draws them, and say nothing of what it cannot draw.
type Thoroughness struct {
	Drawn int `json:"drawn"` // the independent runs that they rest on
	// Novelty bounds the chance that one more shows a behaviour that was not seen.
	Novelty float64 `json:"novelty"`
	// Rates bounds, for each claim that was never broken, the share of the runs that break it
	// among those that decide it.
	Rates map[checkers.Claim]float64 `json:"rates"`
}

// Thoroughness says how hard the hunt has looked. It is nil where a failure ended it, since the
// number of runs then depends on what they showed.
func (r *Report) Thoroughness() *Thoroughness {
	if _, alone := r.namesCrashPoints(); alone || r.over() {
		return nil
	}
	var drawn []int
	for _, b := range r.Blocks {
		for i := b.First; i < b.First+b.Runs; i++ {
			if r.drawn(i) {
				drawn = append(drawn, i)
			}
		}
	}
	// Rounded, since the last bits of a logarithm differ between processors.
	up := func(p float64) float64 { return math.Ceil(p*1e9) / 1e9 }
	t := &Thoroughness{len(drawn), up(r.Behaviours.Novelty(drawn)), map[checkers.Claim]float64{}}
	for c, a := range r.Total().Claims {
		if a.Broken == 0 && !slices.ContainsFunc(r.Regressions, func(f Failure) bool { return f.Claim == c }) {
			t.Rates[c] = up(confidence.Unseen(a.Drawn))
		}
	}
	return t
}
