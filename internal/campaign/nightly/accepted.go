package nightly

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// AcceptedFile is where the command looks for accepted failures, in the working directory.
const AcceptedFile = accepted.File

// candidate returns what decides whether a failure is accepted.
func (n *night) candidate(f *Failure, g *group) accepted.Failure {
	c := accepted.Failure{
		Name: f.Name, Subject: n.cfg.Subject.Name, Kinds: f.Test.Failures, Simulated: g.members[0].repeatable(),
	}
	for _, s := range g.members {
		c.Sightings = append(c.Sightings, accepted.Sighting{Setting: s.spec.Setting, Profile: s.profile, Logged: s.logged})
	}
	return c
}

// acceptsByName reports whether a failure is a known one that an acceptance names.
func (n *night) acceptsByName(g *group) bool {
	if g.entry == nil || g.entry.Label == "" {
		return false
	}
	return slices.ContainsFunc(n.accepted, func(a *accepted.Entry) bool { return a.Failure == g.entry.Label })
}

// acceptsByLog reports whether each run of a failure is accepted for a line that it has logged. No examination could
// change that, because such an entry depends neither on a name nor on what the failure needs.
func (n *night) acceptsByLog(f *Failure, g *group) bool {
	byLog := xslices.Filter(n.accepted, func(a *accepted.Entry) bool {
		return a.Logged != "" && a.Failure == "" && a.Needs == nil && a.Without == nil
	})

	// An examination might make any of the runs a failure of its own, so the entry must allow all of their claims.
	c := n.candidate(f, g)
	for _, s := range g.members {
		c.Kinds = xslices.AppendNew(slices.Clip(c.Kinds), s.kinds...)
	}

	entries, _ := accepted.List(byLog).Accepting(c, n.cfg.Date)
	return entries != nil
}

// accept marks the accepted failures, once all are known.
func (n *night) accept() {
	var candidates []accepted.Failure
	for i, g := range n.current {
		f := &n.summary.Failures[i]
		candidates = append(candidates, n.candidate(f, g))

		entries, obstacles := n.accepted.Accepting(candidates[i], n.cfg.Date)
		f.Accepted = strings.Join(xslices.AppendNew([]string(nil), xslices.Map(entries, (*accepted.Entry).Excuse)...), "; ")
		for _, why := range obstacles {
			f.qualify("Not accepted, because " + why + ".")
		}
	}

	for _, a := range n.accepted {
		isOwn := a.Subject == "" || a.Subject == n.cfg.Subject.Name
		if isOwn && !slices.ContainsFunc(candidates, a.Selects) {
			n.noteUnused(a)
		}
	}

	for i, g := range n.current {
		const doubt = "there was no time to check that all runs counted as %s are that failure; %s"
		lead := g.members[0]
		unexamined := lead.repeatable() && !lead.examined && !g.settled() && !campaign.SelfEvident(lead.symptom)
		switch f := &n.summary.Failures[i]; {
		case !unexamined && len(g.doubtful()) == 0 && len(n.missingControls(f, g)) == 0:
		case n.acceptsByLog(f, g):
		case f.Accepted != "":
			n.ledger.Gap(doubt, f.Name, n.raiseFor(n.budgetToExamine(g)))
		default:
			n.note(doubt, f.Name, n.raiseFor(n.budgetToExamine(g)))
		}
	}
	if _, anyHeld := n.ledger.AlwaysBroken(); !anyHeld && n.summary.onlyAccepted() {
		n.ledger.Gap("%s", ledger.OnlyAccepted)
	}
}

// noteUnused reports an entry that is about none of the failures.
func (n *night) noteUnused(a *accepted.Entry) {
	unlisted := a.Failure != "" && !n.names[a.Failure]
	switch {
	case unlisted && len(n.summary.Failures) > 0:
		n.note("%s accepts %s, but the list of known failures (%s) is missing or lacks that name, "+
			"so the failure may have a new one: commit the list together with the acceptances",
			n.cfg.Accepted, a.Failure, filepath.Join(n.cfg.Dir, campaign.ListFile))
	case a.Failure == "" && a.Logged != "":
		n.note("%s accepts failures whose runs all match the log-expect pattern %q, but there were none",
			n.cfg.Accepted, a.Logged)
	case a.Failure == "" && (a.Message != "" || a.Symptom != ""):
		n.note("%s accepts a failure in line %d, which did not occur", n.cfg.Accepted, a.Line)
	default:
		n.note("%s accepts %s, which did not occur", n.cfg.Accepted,
			cmp.Or(a.Failure, "failures that need "+textfmt.List(a.Needs)))
	}
}

// onlyAccepted reports whether there are failures, and all are accepted.
func (s *Summary) onlyAccepted() bool {
	open := slices.ContainsFunc(s.Failures, func(f Failure) bool { return f.Accepted == "" })
	return len(s.Failures) > 0 && !open
}

// masked describes where a further bug could not have shown, because an accepted failure broke every run.
func (s *Summary) masked() []string {
	if !s.onlyAccepted() {
		return nil
	}
	sentences, _ := s.evidence().AlwaysBroken()
	return sentences
}

// unaccepted returns the ledger without the violations that only accepted failures had.
func (s *Summary) unaccepted() *ledger.Ledger {
	l := *s.Ledger
	l.Failures = maps.Clone(l.Failures)
	maps.DeleteFunc(l.Failures, func(key ledger.Key, _ ledger.Failure) (excused bool) {
		for _, f := range s.Failures {
			if slices.Contains(f.Test.Failures, key.Kind) {
				if f.Accepted == "" {
					return false
				}
				excused = true
			}
		}
		return excused
	})
	return &l
}
