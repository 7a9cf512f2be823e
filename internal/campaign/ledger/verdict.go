package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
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
		if !s.Extra && !tally.Tolerated(c.Undecided, c.Runs) {
			all = append(all, fmt.Sprintf("%s: %s, and %s; the first: %s", s, c.Tally, tally.Policy, c.FirstUndecided.Reason))
		}
		if seen := c.FirstUnexplained; seen.Reason != "" {
			all = append(all, fmt.Sprintf("%s: the run %s had an anomaly (%s); if it is intended, exclude the faults "+
				"of that run with except or not-applicable", s, seen.Run, seen.Reason))
		}
		if s.Topic == Promise && c.Needed && !l.Covers(s) {
			all = append(all, fmt.Sprintf("%s: no run decided %s (%s)", s.Scope, s.Name, cmp.Or(c.Obstacle, "there was no time")))
		}
	}
	for _, o := range l.omissions(func(s Series, c Count) bool { return s.Topic != Promise && c.Needed && c.Runs == 0 }) {
		all = append(all, "needed runs are missing: "+o.String())
	}
	all = append(all, l.describe(l.Blocking(), "decided")...)
	met := l.obligations(func(e Evidence) bool { return e.Need > 0 && e.Decided() })
	if len(all) == 0 && len(met) == 0 {
		all = append(all, "no run decided a claim under the requested faults")
	}
	return all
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

// Remarks returns the doubts, accepted exits and omissions as the lines that are shown beside the verdict. There are
// none after a failure or an interrupt, which explain why evidence is missing.
func (l *Ledger) Remarks() (lines []string) {
	if len(l.Failures) > 0 || l.Interrupted {
		return nil
	}
	for _, doubt := range l.Doubts() {
		lines = append(lines, "Undecided: "+doubt+".")
	}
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
	type group struct {
		scope  Scope
		faults string
	}
	var groups []group
	claims, examples := map[group][]checkers.Claim{}, map[group]Example{}
	for len(unmet) > 0 {
		first := unmet[0]
		var faults []string
		var example Example
		for len(unmet) > 0 && unmet[0].Scope == first.Scope && unmet[0].Claim == first.Claim {
			faults = append(faults, faultText(unmet[0].Fault))
			example = example.earlier(l.Evidence[unmet[0]].FirstUndecided)
			unmet = unmet[1:]
		}
		g := group{first.Scope, textfmt.List(faults)}
		if claims[g] == nil {
			groups = append(groups, g)
		}
		claims[g] = append(claims[g], first.Claim)
		examples[g] = examples[g].earlier(example)
	}
	for _, g := range groups {
		text := fmt.Sprintf("%s: no run %s %s under %s", g.scope, verb, checkers.ListClaims(claims[g]), g.faults)
		if reason := examples[g].Reason; reason != "" {
			text += " (" + reason + ")"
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
