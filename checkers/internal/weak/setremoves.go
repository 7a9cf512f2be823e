package weak

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/sets"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// This file checks the reads of sets whose elements are removed. Package sets has the rules.

// SetOptions configure [WithRemoves].
type SetOptions struct {
	verdict.Options
	// Age is the bound of bounded-staleness; see [StalenessOptions].
	Age time.Duration
}

// WithRemoves extends the checker of a claim to the histories that have a remove. It leaves all others to that checker.
func WithRemoves(claim verdict.Claim, opts SetOptions, check verdict.Checker) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		if !in.History.HasRemoves() {
			return explainUnsuitable(in.History, opts.Model, check(in, b))
		}
		if why := unfitForSets(in.History, opts.Model); why != "" {
			return view.Unsuitable(claim, why)
		}

		in.History = withoutUnrecordedReads(in.History, opts.Options)
		switch claim {
		case verdict.NoPhantoms:
			return check(allAdds(in), b)
		case verdict.NoDuplicates:
			return NoDuplicatesWith(verdict.Options{Model: verdict.ModelSet})(allAdds(in), b)
		case verdict.NoLostElements:
			return check(LastingAdds(in, opts.Options), b)
		case verdict.NoLostWrites:
			return requireOutcome(in, check(in, b))
		case verdict.ReadYourWrites, verdict.MonotonicReads:
			return sessionsOfSets(in, claim)
		case verdict.NoResurrections:
			return resurrectedElements(in)
		case verdict.FreshReads:
			return freshElements(in)
		case verdict.BoundedStaleness:
			return boundedElements(in, cmp.Or(opts.Age, 500*time.Millisecond))
		}
		return check(in, b)
	}
}

// explainUnsuitable corrects the result of a checker that has refused a set without removes because it is no register.
func explainUnsuitable(h *history.History, model string, res verdict.Result) verdict.Result {
	if res.Code != code.Unsuitable || view.Malformed(h) != "" || view.SeveralValues(h) {
		return res
	}

	why := unfitForSets(h, model)
	if why == "" && res.Claim == verdict.NoResurrections {
		res.Code, res.Reason = code.NoEvidence, "no element was removed"
	}
	if why != "" && model == verdict.ModelSet {
		res.Reason = why
	}
	return res
}

// unfitForSets returns why a history is not one of sets, or "".
func unfitForSets(h *history.History, model string) string {
	if why := view.Malformed(h); why != "" {
		return why
	}
	if model != "" && model != verdict.ModelSet {
		return fmt.Sprintf("elements can be removed only in the model set, not in the model %s", model)
	}

	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F != history.Add && o.F != history.Remove && o.F != history.ReadAll {
			return fmt.Sprintf("operation %d is a %s, but a set has only add, remove and read-all", i, o.F)
		}
		if o.F == history.ReadAll && o.Out != history.Nil && (o.Out < 0 || int64(o.Out) >= int64(len(h.Lists))) {
			return fmt.Sprintf("operation %d refers to list %s of %d: the history is damaged", i, o.Out, len(h.Lists))
		}
	}
	return ""
}

// allAdds returns the input without its removes, for the claims on which those have no bearing.
func allAdds(in verdict.Input) verdict.Input {
	in.History = sets.GrowOnly(in.History, func(int) bool { return true })
	return in
}

// examineSets applies a rule to each key. It also returns the ages of the reads that were out of date.
func examineSets(h *history.History, rule func(view.KeyView) *sets.Findings) (tallies []tally, ages []int64) {
	keys := view.ByKey(h.Ops)
	marked := func(b bool) bool { return b }
	for i, f := range parallel.Map(len(keys), view.Shares, func(i int) *sets.Findings { return rule(keys[i]) }) {
		tallies = append(tallies, tally{
			checked: xslices.Count(f.Checked, marked), violations: xslices.Count(f.Wrong, marked),
			key: keys[i].Key, code: f.Code, proof: f.Ops, why: f.Why,
		})
		ages = append(ages, slices.DeleteFunc(f.Ages, func(age int64) bool { return age == 0 })...)
	}
	return tallies, ages
}

// sessionsOfSets checks read-your-writes or monotonic-reads. Both apply to a session wherever it moves.
func sessionsOfSets(in verdict.Input, claim verdict.Claim) verdict.Result {
	h := in.History
	if why := sessionsOverlap(h); why != "" {
		return view.Unsuitable(claim, why)
	}

	c := sets.NewChecker(in, sets.Assumptions{Moves: true, OwnUpdates: true})
	if claim == verdict.ReadYourWrites {
		found, _ := examineSets(h, c.MissedOwnUpdates)
		return together(h, claim, found, "read", "each reflecting its session's adds and removals",
			"no session read a key after an update that no other client's could have overridden")
	}
	found, _ := examineSets(h, c.Regressions)
	return together(h, claim, found, "read", "none undoing a change that its session had seen",
		"no session read a key again when an element that it had seen could not have changed")
}

// resurrectedElements checks no-resurrection. As in registers, one lagging replica breaks it, so a store that keeps it
// shows the same state to all clients of a node.
func resurrectedElements(in verdict.Input) verdict.Result {
	c := sets.NewChecker(in, sets.Assumptions{OwnUpdates: true, Nodes: true})
	found, _ := examineSets(in.History, c.Resurrections)
	return together(in.History, verdict.NoResurrections, found, "read",
		"none returned an element after its removal was acknowledged and observed",
		"no read followed an observed removal that had certainly seen every add of its element")
}

// freshElements checks no-stale-read, which includes no-phantom for the reads.
func freshElements(in verdict.Input) verdict.Result {
	h := in.History
	found, ages := examineSets(h, sets.NewChecker(in, sets.Linearizable).Staleness)

	grown := verdict.Input{History: allAdds(in).History}
	for i, k := range view.ByKey(grown.History.Ops) {
		t := &found[i]
		t.checked = len(opsOf(k, history.OK, history.ReadAll))
		if phantoms := phantomElements(grown, k); phantoms.violations > 0 && t.violations == 0 {
			t.add(k.Key, func() (code.Code, []int, string) { return phantoms.code, phantoms.proof, phantoms.why })
		}
	}

	res := together(h, verdict.FreshReads, found, "read",
		"each reflecting every completed add and removal", "the history has no ok reads")
	if len(ages) > 0 && view.UnknownDurations(h) == "" {
		res.Reason += "; maximum staleness " + view.Span(slices.Max(ages))
	}
	return res
}

// boundedElements checks bounded-staleness. If the claim holds, every node has received an update when the bound has
// passed, so later updates have seen it.
func boundedElements(in verdict.Input, bound time.Duration) verdict.Result {
	h := in.History
	if why := view.UnknownDurations(h); why != "" {
		res := freshElements(in)
		if res.Verdict == verdict.Broken {
			return view.Unsuitable(verdict.BoundedStaleness, "no-stale-read is broken, and "+why)
		}
		res.Claim = verdict.BoundedStaleness
		return res
	}

	found, ages := examineSets(h, sets.NewChecker(in, sets.Assumptions{RealTime: true, Lag: bound}).Staleness)
	span := view.Span(int64(bound))
	held := "none stale by more than " + span
	if len(ages) > 0 {
		held += fmt.Sprintf("; %s stale", textfmt.Plural(len(ages), "read"))
	}
	res := together(h, verdict.BoundedStaleness, found, "read", held,
		"no read began more than "+span+" after an update that it had to reflect")
	if len(ages) > 0 {
		res.Figures = append(res.Figures, verdict.FigureOf("out of date for", "ms", ages, 1e6))
	}
	return res
}
