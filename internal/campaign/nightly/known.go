package nightly

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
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

// know enters what was failing before this nightly run. A failure that returns after it was fixed is new.
func (n *night) know(listed []campaign.Known) {
	enter := func(c ledger.Case, since string) {
		n.ledger.Know(c, ledger.Recheck{})
		n.since[c] = since
	}
	for _, k := range listed {
		if k.Passed != "" || !n.isOwn(&k.Test) {
			continue
		}
		n.failing = append(n.failing, k)
		for _, c := range k.Cases() {
			enter(c, originOf(&k))
		}
	}
	if len(n.earlier) == 0 {
		return
	}
	previous := n.earlier[len(n.earlier)-1]
	for _, f := range previous.Failures { // Regression cases and failed runs are not in the list.
		for _, key := range Keys(&f) {
			if n.isOwn(&f.Test) && n.ledger.IsNew(key) {
				enter(ledger.Case{Key: key, Name: previous.Date}, cmp.Or(f.Since, previous.Date))
			}
		}
	}
}

// knownSince returns the date on which an earlier nightly run found a failure, or "" if it is new.
func (n *night) knownSince(key ledger.Key) (first string) {
	for c, date := range n.since {
		if c.Covers(key) && (first == "" || date < first) {
			first = date
		}
	}
	return first
}

// isOwn reports whether a test is of this nightly run's subject. The first release recorded none.
func (n *night) isOwn(t *results.Test) bool {
	return t.Subject == "" || t.Subject == n.cfg.Subject.Name
}

func covers(k *campaign.Known, key ledger.Key) bool {
	return slices.ContainsFunc(k.Cases(), func(c ledger.Case) bool { return c.Covers(key) })
}

// standing returns the worst standing of an entry's failures. Its shrunk run checks only one claim, so each
// claim must also have held in a complete run.
func (n *night) standing(k *campaign.Known) ledger.Standing {
	cases, fixed := k.Cases(), 0
	for _, c := range cases {
		switch standing := n.ledger.Standing(c); {
		case standing == ledger.StillFailing:
			return standing
		case standing == ledger.Fixed && n.hasHeld(&k.Test, c.Claim):
			fixed++
		}
	}
	if fixed > 0 && fixed == len(cases) {
		return ledger.Fixed
	}
	return ledger.NotReproduced
}

// hasHeld reports whether a claim held in the world and setting of a test.
func (n *night) hasHeld(t *results.Test, claim checkers.Claim) bool {
	for o, e := range n.ledger.Evidence {
		if o.World == t.World && o.Setting == t.Setting && o.Claim == claim && e.Held > 0 {
			return true
		}
	}
	return false
}

// entryID identifies an entry of the list, whose positions another campaign may change.
type entryID struct {
	subject, command string
	key              ledger.Key
}

func idOf(k *campaign.Known) entryID {
	return entryID{k.Test.Subject, k.Command, cmp.Or(k.Cases()...).Key}
}

func (id entryID) indexIn(list []campaign.Known) int {
	return slices.IndexFunc(list, func(k campaign.Known) bool { return idOf(&k) == id })
}

// learn returns the current list with the final results of this nightly run, and reports the known failures
// that did not recur.
func (n *night) learn(list []campaign.Known) []campaign.Known {
	for _, k := range n.failing {
		text := fmt.Sprintf("%s: %s, last broken on %s",
			scopeOf(k.Test.Plan).label(), checkers.ListClaims(k.Claims), k.Last)
		n.creditPasses(&k)
		at := idOf(&k).indexIn(list)
		unchanged := at >= 0 && list[at].Last == k.Last // Another campaign may have seen it fail meanwhile.
		switch standing := n.standing(&k); {
		case standing == ledger.Fixed && unchanged:
			list[at].Passed = n.cfg.Date
			n.summary.Resolved = append(n.summary.Resolved, text)
		case standing != ledger.StillFailing:
			if r := n.ledger.Cases[cmp.Or(k.Cases()...)]; r.Held < r.Needed {
				text += fmt.Sprintf("; %d of the %d passes that would show a fix", r.Held, r.Needed)
			}
			n.summary.NotReproduced = append(n.summary.NotReproduced, text)
		}
	}
	return n.rememberFailures(list)
}

// rememberFailures returns the current list with the violations so far.
func (n *night) rememberFailures(list []campaign.Known) []campaign.Known {
	for i := range list {
		if k := &list[i]; n.isOwn(&k.Test) && n.standing(k) == ledger.StillFailing {
			k.Last, k.Passed = n.cfg.Date, ""
		}
	}
	for i := range n.summary.Failures {
		switch f := &n.summary.Failures[i]; {
		case f.Claims == nil:
		case f.known == nil:
			list = n.remember(list, f)
		default:
			if at := idOf(f.known).indexIn(list); at >= 0 { // A regression case has its own file.
				refresh(&list[at].Test, &f.Test)
			}
		}
	}
	return list
}

// refresh updates a stored test from a repetition that failed. It keeps the rate that rests on more failures.
func refresh(stored, repeated *results.Test) {
	if repeated.Seed == stored.Seed {
		stored.HistoryHash = cmp.Or(repeated.HistoryHash, stored.HistoryHash)
	}
	rate := repeated.Recurrence
	if rate != nil && (stored.Recurrence == nil || rate.Failed > stored.Recurrence.Failed) {
		stored.Recurrence = rate
	}
}

// mostAlike bounds the entries for one failure. Every nightly run begins with them, so a bug that
// stays unfixed would otherwise fill the budget.
const mostAlike = 3

// remember adds the entry of a failure, or replaces the one that it had before it was saved or shrunk.
func (n *night) remember(list []campaign.Known, f *Failure) []campaign.Known {
	entry := f.entry()
	entry.First, entry.Last = cmp.Or(f.Since, n.cfg.Date), n.cfg.Date
	outdated := []entryID{f.listedAs, idOf(entry)}
	list = slices.DeleteFunc(list, func(k campaign.Known) bool { return slices.Contains(outdated, idOf(&k)) })
	f.listedAs = idOf(entry)

	var alike []int
	other := func(c ledger.Case) bool { return !slices.ContainsFunc(Keys(f), c.Covers) }
	for i, k := range list {
		if n.isOwn(&k.Test) && !slices.ContainsFunc(k.Cases(), other) {
			alike = append(alike, i)
		}
	}
	if len(alike) >= mostAlike { // None of them reproduced the failure, so the latest is replaced.
		at := alike[len(alike)-1]
		list = slices.Delete(list, at, at+1)
	}
	return append(list, *entry)
}
