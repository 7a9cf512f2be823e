package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Status returns the exit status of the campaign.
func (l *Ledger) Status() int {
	for k := range l.Failures {
		if k.Claim != "" {
			return tally.Broken
		}
	}
	switch {
	case l.Interrupted:
		return tally.Interrupted
	case len(l.Failures) > 0:
		return tally.Failed
	case len(l.Doubts()) > 0:
		return tally.Unknown
	}
	return tally.Held
}

// Doubts returns why the campaign cannot hold even if nothing failed, as sentences.
func (l *Ledger) Doubts() []string {
	all := slices.Clone(l.Gaps)
	for _, s := range l.Counts.Keys() {
		c := l.Counts[s]
		named := Series{Scope: l.Label(s.Scope), Name: s.description()}
		if tooManyUndecided(s, c) {
			all = append(all, fmt.Sprintf("%s: %s, and %s; the first: %s", named, c.Tally, tally.Policy, c.FirstUndecided.Reason))
		}
		if seen := c.FirstUnexplained; seen.Reason != "" {
			all = append(all, fmt.Sprintf("%s: %s", named, anomalyText(seen)))
		}
		if s.Topic == Promise && c.Needed && !l.Covers(s) {
			all = append(all, fmt.Sprintf("%s: no run decided %s (%s)", named.Scope, s.Name, cmp.Or(c.Obstacle, "there was no time")))
		}
	}
	for _, o := range l.omissions(func(s Series, c Count) bool { return s.Topic != Promise && c.Needed && c.Runs == 0 }) {
		all = append(all, "needed runs are missing: "+o.String())
	}
	all = append(all, l.describe(l.Blocking(), "decided")...)
	met := l.obligations(func(e Evidence) bool { return e.Need > 0 && e.Decided() })
	if len(all) == 0 && len(met) == 0 {
		all = append(all, "no run decided a claim under the requested faults; choose other faults or claims")
	}
	return all
}

func tooManyUndecided(s Series, c Count) bool {
	return !s.Extra && !tally.Tolerated(c.Undecided, c.Runs)
}

// The remedies for doubts that no result of a run explains.
const (
	timeRemedy   = "Allow more time or more runs."
	maskedRemedy = "Give --nemesis only the fault that the others have masked."
)

// Remedies returns a line for each way to resolve the [Ledger.Doubts]. A gap names its own remedy.
func (l *Ledger) Remedies() []string {
	var all []string
	for s, c := range l.Counts {
		if tooManyUndecided(s, c) {
			all = union(all, c.FirstUndecided.Remedy)
		} else if c.Needed && c.Runs == 0 && c.Obstacle == "" && !l.Covers(s) {
			all = union(all, timeRemedy)
		}
	}
	for _, o := range l.Blocking() {
		all = union(all, cmp.Or(l.Evidence[o].FirstUndecided.Remedy, timeRemedy))
	}
	return xslices.Map(xslices.Without(all, ""), func(text string) string { return "Remedy: " + text })
}

// Omissions returns what the verdict does not cover because of a default or a budget, as sentences.
func (l *Ledger) Omissions() []string {
	left := l.obligations(func(e Evidence) bool { return e.Need > 0 && !e.Decided() && !e.Blocks() })
	unstarted := l.unstarted() // These are named as a whole.
	left = slices.DeleteFunc(left, func(o Obligation) bool { return unstarted[o.Scope] })
	return slices.Concat(l.Omitted, Sentences(l.Missing()), l.describe(left, "decided"))
}

// AlwaysBroken describes the obligations that were broken in every run that decided them, as sentences. anyHeld
// reports whether some other obligation held.
func (l *Ledger) AlwaysBroken() (sentences []string, anyHeld bool) {
	broken := l.obligations(func(e Evidence) bool { return e.Need > 0 && e.Broken > 0 && e.Held == 0 })
	held := l.obligations(func(e Evidence) bool { return e.Need > 0 && e.Held > 0 })
	return l.describe(broken, "held"), len(held) > 0
}

// Remarks returns the doubts, remedies, excuses, accepted exits and omissions as the lines beside the verdict. There are
// none after a failure or an interrupt, which explain why evidence is missing.
func (l *Ledger) Remarks() (lines []string) {
	if len(l.Failures) > 0 || l.Interrupted {
		return nil
	}
	for _, doubt := range l.Doubts() {
		lines = append(lines, "Undecided: "+doubt+".")
	}
	lines = slices.Concat(lines, l.Remedies(), l.Excuses())
	if len(l.Fences) > 0 {
		lines = append(lines, "Accepted: a node stopped itself under a fault ("+textfmt.List(l.Fences)+
			"), and assay restarted it. Promise no-crash to forbid that.")
	}
	for _, omission := range l.Omissions() {
		lines = append(lines, "Not tested: "+omission+".")
	}
	return lines
}

// describe returns one sentence for the claims of a scope that lack evidence under the same faults. verb
// is what no run did.
func (l *Ledger) describe(unmet []Obligation, verb string) (sentences []string) {
	withoutFault := func(o Obligation) Obligation { return Obligation{Scope: o.Scope, Claim: o.Claim} }
	byClaim := xslices.GroupBy(unmet, withoutFault)

	// Claims share a sentence if they have the same scope and the same list of faults.
	scopeAndFaults := func(ofClaim []Obligation) Obligation {
		faults := xslices.Map(ofClaim, func(o Obligation) string { return faultText(o.Fault) })
		return Obligation{Scope: ofClaim[0].Scope, Fault: textfmt.List(faults)}
	}
	for _, group := range xslices.GroupBy(byClaim, scopeAndFaults) {
		var claims []checkers.Claim
		var example Example
		for _, o := range slices.Concat(group...) {
			claims = xslices.AppendNew(claims, o.Claim)
			example = example.earlier(l.Evidence[o].FirstUndecided)
		}

		common := scopeAndFaults(group[0])
		text := fmt.Sprintf("%s: no run %s %s under %s", l.Label(common.Scope), verb, checkers.ListClaims(claims), common.Fault)
		if example.Reason != "" {
			text += " (" + example.Reason + ")"
		}
		sentences = append(sentences, text)
	}
	return sentences
}

func faultText(fault string) string {
	if fault == NoFault {
		return "no fault"
	}
	return fault
}

func anomalyText(seen Example) string {
	text := "a run had an anomaly (" + seen.Reason + ")"
	if seen.Remedy != "" {
		text += "; " + seen.Remedy
	}
	return text + "." + textfmt.See + cmp.Or(seen.Where, seen.Run)
}
