package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A client that does not declare whole contexts may delete with less than it has read, so a sibling that remains proves
// nothing. This file keeps a store whose deletes never work from passing for that reason.

// undeclaredContexts reports whether any delete of a run may have had a partial context, without a record of that.
func undeclaredContexts(in verdict.Input) bool {
	return in.Account != nil && !in.Account.WholeContexts
}

// doubtIgnoredDeletes returns the result of a check. It is unknown instead of held if hardly any delete had an effect,
// and only undeclared contexts excuse that. Counts are no proof, so they never break the claim.
func doubtIgnoredDeletes(in verdict.Input, check func(verdict.Input) verdict.Result) verdict.Result {
	res := check(in)
	if res.Verdict != verdict.Held || !undeclaredContexts(in) || !view.SeveralValues(in.History) {
		return res
	}

	type key struct{ h *history.History }
	effects := in.Common(key{in.History}, func() any { return effectsOfDeletes(in) }).(deleteEffects)
	if !effects.suspicious() {
		return res
	}

	declared := *in.Account
	declared.WholeContexts = true
	in.Account = &declared
	if check(in).Verdict != verdict.Broken {
		return res
	}

	return verdict.Result{
		Claim: res.Claim, Key: -1, Checked: res.Checked, Code: code.NoEvidence, Unexplained: true,
		Reason: fmt.Sprintf("%d of %d deletes left values that their clients had read, but the clients may have sent "+
			"partial contexts: give the system a method WholeContexts that returns true, and call "+
			"Op.SetPartialContext for each delete that sends less", effects.ignored, effects.ignored+effects.effective),
	}
}

// deleteEffects counts the acknowledged deletes by what the next read of their key shows.
type deleteEffects struct {
	effective int // a value is gone that no write has replaced
	ignored   int // otherwise, a value remains that the client had read
}

// suspicious reports whether occasional partial contexts are an unlikely explanation. A few deletes may seem effective
// only because the next read was stale.
func (e deleteEffects) suspicious() bool {
	const many = 15
	return e.ignored >= many && e.ignored > 10*e.effective
}

func effectsOfDeletes(in verdict.Input) (e deleteEffects) {
	lacking := lackingContext(in.History)
	for _, k := range view.ByKey(in.History.Ops) {
		c := causesOf(in.History, k)
		for _, del := range c.deletes {
			if c.removesSomething(del) && !lacking[c.Index(del)] {
				e.count(c, del)
			}
		}
	}
	return e
}

func (e *deleteEffects) count(c *causes, del int) {
	reads := c.readsBetween(del, history.Never, 1)
	if len(reads) == 0 {
		return
	}

	next := reads[0]
	overwrites := func(op int) bool { return c.At(op).F == history.Write && c.At(op).Call <= c.At(next).Return }
	remains := func(v history.Value) bool { return slices.Contains(c.listOf(next), v) }
	deleted := func(v history.Value) bool { return !remains(v) && !slices.ContainsFunc(c.replacers[v], overwrites) }

	covered := c.listOf(c.context[del])
	if slices.ContainsFunc(covered, deleted) {
		e.effective++
	} else if slices.ContainsFunc(covered, remains) {
		e.ignored++
	}
}
