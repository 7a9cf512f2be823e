package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/confidence"
	"github.com/assay-chaos/assay/results"
)

// fewestTested is how many counted runs a verdict needs.
const fewestTested = 10

// In real time fewer runs are enough, if they had so many episodes of faults.
const fewestRealRuns, fewestEpisodes = 3, 5

const huntLonger = "raise --for or --runs"

// Doubts returns why a hunt without a failure is not green, as sentences.
func (r *Report) Doubts() []string {
	all, t := r.gaps(), r.Total()
	all = append(all, r.crashPointDoubts(t)...)
	if _, alone := r.namesCrashPoints(); alone { // its few runs only provide the states
		return all
	}
	switch {
	case !tally.Tolerated(t.Runs-t.Tested, t.Runs):
		return append(all, fmt.Sprintf("%s, and %s; the first tested too little: %s",
			tally.Tally{Runs: t.Runs, Undecided: t.Runs - t.Tested}, tally.Policy, t.Idle))
	case t.Tested >= fewestTested, t.Tested >= fewestRealRuns && t.Episodes >= fewestEpisodes:
	case r.inRealTime():
		return append(all, fmt.Sprintf("%s with %s tested enough, and a hunt needs %d runs with %d faults: %s",
			textfmt.Plural(t.Tested, "run"), textfmt.Plural(t.Episodes, "verified fault"),
			fewestRealRuns, fewestEpisodes, huntLonger))
	default:
		return append(all, fmt.Sprintf("%s tested enough, and a hunt needs %d",
			textfmt.Plural(t.Tested, "run"), fewestTested))
	}
	for _, c := range t.claims() {
		if a := t.Claims[c]; (tally.Tally{Runs: a.Held + a.Unknown, Undecided: a.Unknown}).Status() != tally.Held {
			all = append(all, fmt.Sprintf("%s was decided in only %s: %s",
				c, textfmt.Plural(a.Held, "run"), cmp.Or(a.Why, "the others tested too little; use more runs")))
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(t.Faults)) {
		// In real time most kinds get one run at most, so only those that were named are required.
		if t.Faults[kind] == 0 && (!r.inRealTime() || slices.Contains(r.Faults, kind)) {
			all = append(all, fmt.Sprintf("no run with the fault %s tested enough to decide a claim", kind))
		}
	}
	all = append(all, r.scenarioDoubts(t)...)
	for _, f := range r.Faults {
		if _, tried := t.Faults[f]; !tried {
			all = append(all, fmt.Sprintf("no run had the fault %s: it never took effect, nothing is promised under it, or the hunt was too short", f))
		}
	}
	for _, c := range r.Claims {
		if _, judged := t.Claims[c]; !judged && c != checkers.Tested {
			all = append(all, fmt.Sprintf("%s counted in no run: it is not promised, or the hunt was too short", c))
		}
	}
	return all
}

// gaps returns sentences on the requested runs that are missing.
func (r *Report) gaps() (all []string) {
	if r.Lost != nil {
		all = append(all, "there is no report of shard "+textfmt.List(texts(r.Lost...)))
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
func (r *Report) ExitStatus() int {
	violations := len(r.Violations())
	status := tally.Tally{Runs: 1, Broken: violations, Failed: len(r.Total().Failures) - violations}.Status()
	if r.Doubts() != nil {
		return tally.Worst(status, tally.Unknown)
	}
	return status
}

// Word is the verdict.
func (r *Report) Word() string { return tally.Word(r.ExitStatus()) }

// Thoroughness has upper bounds from 0 to 1, each with 95 % confidence. They are about runs as the
// swarm draws them, and say nothing of what it cannot draw.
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

func texts(numbers ...int) (all []string) {
	for _, n := range numbers {
		all = append(all, fmt.Sprint(n))
	}
	return all
}
