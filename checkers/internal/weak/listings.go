package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A listing is a read that returns several values: siblings, or the elements of a set or a list. An element is a
// sibling that nothing replaces, so the same rules check all three.

// hasListings reports whether a history is one of siblings, sets or lists.
func hasListings(h *history.History) bool { return view.SeveralValues(h) || growing(h) }

// A listingRule checks one listing. It returns whether it applied, and the violation if there is one.
type listingRule func(c *causes, read int) (checked bool, v *wrongListing)

type wrongListing struct {
	code      code.Code
	ops       []int
	why, rule string // see [verdict.Result.Rule]
}

// checkListings applies a rule to each successful read.
func checkListings(
	in verdict.Input, claim verdict.Claim, opts verdict.Options, held string, rule listingRule,
) verdict.Result {
	if res, fit := view.Answer(claim, in.History); !fit {
		return res
	}
	return doubtIgnoredDeletes(in, func(in verdict.Input) verdict.Result {
		return tallyListings(in, claim, opts, held, rule)
	})
}

func tallyListings(
	in verdict.Input, claim verdict.Claim, opts verdict.Options, held string, rule listingRule,
) verdict.Result {
	h := withoutUnrecordedReads(in.History, opts)
	doubtful := contextless(in)
	var t tally
	first := &wrongListing{}
	for _, k := range view.ByKey(h.Ops) {
		c := causesOf(h, k)
		c.contextless = doubtful
		c.isList = opts.Model == verdict.ModelList
		for _, read := range c.reads {
			checked, v := rule(c, read)
			if checked {
				t.checked++
			}
			if v != nil {
				t.add(k.Key, func() (code.Code, []int, string) {
					first = v
					return v.code, view.Sorted(append(v.ops, k.Index(read))...), v.why
				})
			}
		}
	}
	res := together(h, claim, []tally{t}, "read", held, "the history has no ok reads that could violate the claim")
	if view.SeveralValues(h) {
		res.Rule = first.rule
	}
	return res
}

func (c *causes) describe(i int) string { return view.Describe(c.h, c.Index(i)) }

// onlyWritten is the rule that a listing has only values that were written.
func onlyWritten(c *causes, read int) (bool, *wrongListing) {
	phantom := slices.Index(c.seenBy(read), -1)
	if phantom < 0 {
		return true, nil
	}
	var v wrongListing
	v.code, v.ops, v.why = describePhantom(c.h, c.KeyView, c.Index(read), c.listOf(read)[phantom], "written")
	v.rule = "no write can have stored " + c.h.ValueText(c.listOf(read)[phantom])
	return true, &v
}

// includesWrites returns the rule that a listing accounts for each acknowledged write and delete that is due. A value
// that a write replaced may remain, because a client may replace less than it has read.
func includesWrites(anomaly code.Code, due func(write, read *history.Op) bool) listingRule {
	return func(c *causes, read int) (checked bool, _ *wrongListing) {
		accounted := c.accounted(c.seenBy(read), c.At(read).Return)
		var copies map[history.Value]int
		if c.isList {
			copies = copiesIn(c.listOf(read))
		}
		for w := range read {
			if !c.acknowledged(w) || !due(c.At(w), c.At(read)) {
				continue
			}
			checked = true
			if c.isList {
				copies[c.At(w).Arg]--
			}
			if !accounted[w] || copies[c.At(w).Arg] < 0 {
				age := c.h.RecordedTime(c.At(read).Call) - c.h.RecordedTime(c.At(w).Return)
				return true, c.missing(anomaly, read, w, "had completed "+view.Span(age)+" earlier")
			}
		}

		deleteIsDue := func(del int) bool { return del < read && c.removesSomething(del) && due(c.At(del), c.At(read)) }
		return checked || slices.ContainsFunc(c.deletes, deleteIsDue), c.missedDelete(anomaly, read, due)
	}
}

// includesEarlierReads is the rule that a listing accounts for the values that its session has read before, and
// has none that the session has seen removed.
func includesEarlierReads(c *causes, read int) (checked bool, _ *wrongListing) {
	accounted := c.accounted(c.seenBy(read), c.At(read).Return)
	var session []int
	for _, earlier := range c.reads {
		if earlier >= read || c.At(earlier).Process != c.At(read).Process {
			continue
		}
		session = append(session, earlier)
		for _, w := range c.seenBy(earlier) {
			for w >= 0 && c.previous[w] >= 0 {
				w = c.previous[w]
			}
			checked = true
			if w >= 0 && !accounted[w] {
				v := c.missing(code.NonMonotonicRead, read, w, "its session had read")
				v.ops = append(v.ops, c.Index(earlier))
				return true, v
			}
		}
	}
	return checked, c.returnInSession(read, session)
}

func (c *causes) missing(anomaly code.Code, read, write int, which string) *wrongListing {
	v := &wrongListing{code: anomaly}
	v.ops, v.rule = c.explain(write, c.seenBy(read))
	v.why = fmt.Sprintf("%s saw neither the value of %s, which %s, nor a write that replaced it",
		c.describe(read), c.describe(write), which)
	return v
}
