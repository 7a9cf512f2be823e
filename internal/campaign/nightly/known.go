package nightly

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// Known is an entry of failing.json: a run that once broke a promise. It is run again every night,
// also after the bug was fixed.
type Known struct {
	Test    results.Test     `json:"test"`
	Claims  []checkers.Claim `json:"claims"` // that were broken
	First   string           `json:"first"`  // the date on which it was found
	Last    string           `json:"last"`   // the last date on which it was broken
	Command string           `json:"command"`
}

// readKnown returns the list of earlier nightly runs, and the regression cases that hunts have saved
// in the same directory.
func readKnown(dir string) (listed, cases []campaign.Known, err error) {
	if listed, err = campaign.ReadList(dir); err == nil {
		cases, err = campaign.ReadCorpus(filepath.Join(dir, campaign.CasesDir))
	}
	return listed, cases, err
}

// know enters the failures of earlier nightly runs, the open ones first, and then some regression cases.
func (n *night) know(listed []campaign.Known, cases ...campaign.Known) {
	for i, k := range slices.Concat(listed, cases) {
		n.names[k.Label] = true
		e := &entry{Known: k, id: idOf(&k), afterGreen: k.Quiet > 0}
		e.open = i < len(listed) && k.Passed == "" && n.isOwn(&k.Test)
		if e.open && k.Label == "" { // Earlier releases did not count the nightly runs without it.
			previous := n.previous()
			e.afterGreen = e.afterGreen || (previous.Date > k.Last && previous.ExitStatus() == tally.Held)
		}
		n.entries = append(n.entries, e)
	}
	n.entries = xslices.MatchingFirst(n.entries, func(e *entry) bool { return e.open })
}

// previous returns the latest earlier summary, or an empty one.
func (n *night) previous() *Summary {
	if len(n.earlier) == 0 {
		return new(Summary)
	}
	return n.earlier[len(n.earlier)-1]
}

// knownSince returns the date on which an earlier nightly run found a failure, or "" if it must be announced.
func (n *night) knownSince(g *group, f *Failure) string {
	if g.entry != nil && g.entry.recurred() {
		return g.entry.First
	}
	key := ledger.KeyOf(f.Test.Setting, g.members[0].symptom)
	for _, e := range n.entries { // An earlier release may have listed several failures as one.
		if e.inherited() && slices.ContainsFunc(e.Cases(), func(c ledger.Case) bool { return c.Same(key) }) {
			return e.First
		}
	}
	// The list has no failed runs. Earlier releases did not add regression cases to it either.
	before := findFailure(n.previous().Failures, key)
	if before != nil && n.isOwn(&before.Test) && (before.Claims == nil || before.Name == "") {
		return cmp.Or(before.Since, n.previous().Date)
	}
	return ""
}

// isOwn reports whether a test is of this nightly run's subject. The first release recorded none.
func (n *night) isOwn(t *results.Test) bool {
	return t.Subject == "" || t.Subject == n.cfg.Subject.Name
}

// rememberFailures returns the list with the violations so far. It first takes back its earlier changes, because the
// groups may have changed since.
func (n *night) rememberFailures(list []campaign.Known) []campaign.Known {
	for id, e := range n.written {
		switch at := id.indexIn(list); {
		case at < 0:
		case e == nil:
			list = slices.Delete(list, at, at+1)
		default:
			list[at] = e.Known
		}
	}
	clear(n.written)
	for _, k := range list { // Another campaign may have added some.
		n.names[k.Label] = true
	}
	n.regroup()
	for i, g := range n.current {
		f := &n.summary.Failures[i]
		if f.Claims == nil {
			continue
		}
		k := n.listed(g, f)
		n.written[idOf(&k)] = g.entry
		if g.entry != nil && g.entry.id.indexIn(list) >= 0 {
			list[g.entry.id.indexIn(list)] = k
		} else {
			list = append(list, k)
		}
	}
	return list
}

// listed returns a failure as an entry of the list.
func (n *night) listed(g *group, f *Failure) campaign.Known {
	k, lead := *f.entry(), g.members[0]
	k.Label, k.Settings = f.Name, g.settings
	k.First, k.Last = cmp.Or(f.Since, n.cfg.Date), n.cfg.Date
	if e := g.entry; e != nil {
		k.First = e.First
		k.Profile, k.Frequency = e.Profile, e.Frequency
		if lead == e.repeated && !lead.shrunk { // A variation must not replace a smaller run.
			k.Test = e.Test
			k.Test.Failures, k.Test.Recurrence = f.Test.Failures, f.Test.Recurrence
			if f.Test.Seed == e.Test.Seed {
				k.Test.HistoryHash = cmp.Or(f.Test.HistoryHash, e.Test.HistoryHash)
			}
		}
		for _, c := range e.Cases() {
			k.Test.Failures = xslices.AppendNew(k.Test.Failures, c.Kind)
			k.Claims = xslices.AppendNew(k.Claims, c.Claim)
		}
	}
	if !g.settled() && lead.examined && lead == g.example() {
		k.Profile, k.Frequency = &g.profile, n.frequency(g)
	}
	return k
}

// learn returns the list with the final results of this nightly run, and reports the known failures that did not recur.
func (n *night) learn(list []campaign.Known) []campaign.Known {
	list = n.rememberFailures(list)
	for _, e := range n.entries {
		at := e.id.indexIn(list)
		recurred := slices.ContainsFunc(n.current, func(g *group) bool { return g.entry == e })
		unchanged := at >= 0 && list[at].Last == e.Last // Another campaign may have seen it fail meanwhile.
		if e.open && !recurred && unchanged {
			n.conclude(e, &list[at])
		}
	}
	return list
}

// conclude decides what has become of an open entry that explains no failure, and updates its stored form.
func (n *night) conclude(e *entry, stored *campaign.Known) {
	s := &n.summary
	quiet := e.passed && (e.evidence.Held > 0 || n.hasHeld(&e.Test, e.symptom().Claim))
	if quiet {
		stored.Quiet++
	}
	nights := ledger.QuietNights(experiment.Simulated(e.Test.World))
	enough := e.evidence.Sufficient() || stored.Quiet >= nights
	successor := slices.IndexFunc(n.current, func(g *group) bool { return slices.Contains(g.members, e.repeated) })
	switch {
	case e.retired != "":
		s.Retired = append(s.Retired, fmt.Sprintf("%s: %s", e, e.retired))
	case e.lessFrequent, quiet && enough:
		s.Resolved = append(s.Resolved, e.String())
	case successor >= 0:
		s.Retired = append(s.Retired, fmt.Sprintf("%s: it now counts as %s", e, s.Failures[successor].Name))
	default:
		s.NotReproduced = append(s.NotReproduced, fmt.Sprintf("%s; it has passed in %d of the %d nightly runs "+
			"that would show a fix", e, stored.Quiet, nights))
		return
	}
	stored.Passed = n.cfg.Date
	if e.Label != "" {
		s.Closed = append(s.Closed, e.Label)
	}
}

// hasHeld reports whether a claim held in a complete run in the world and setting of a test.
func (n *night) hasHeld(t *results.Test, claim checkers.Claim) bool {
	for o, e := range n.ledger.Evidence {
		if o.World == t.World && o.Setting == t.Setting && o.Claim == claim && e.Held > 0 {
			return true
		}
	}
	return false
}
