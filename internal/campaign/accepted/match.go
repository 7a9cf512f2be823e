package accepted

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// A Failure is what a campaign knows about some runs that failed in one way.
type Failure struct {
	// Name is empty unless a nightly run has named the failure.
	Name    string
	Subject string
	// Kinds are its violations, the most serious first. There is at least one.
	Kinds     []failure.Kind
	Simulated bool
	Sightings []Sighting
}

// A Sighting is one or more runs of a failure.
type Sighting struct {
	Setting string
	// Profile has the ingredients of the runs, except those that an examination has ruled out.
	Profile ingredient.Profile
	// Logged are the expected log patterns that all of the runs matched.
	Logged []string
}

// Accepting returns the entries that accept a failure on a date. If there are none, it returns why the entries that
// are about the failure do not apply, as clauses.
func (l List) Accepting(f Failure, date string) (entries List, obstacles []string) {
	var unlisted []checkers.Code
	for _, part := range f.bySymptom() {
		accepted := false
		for _, e := range l {
			if !e.selects(&part) {
				continue
			}
			if why := e.obstacle(&part, date); why != "" {
				obstacles = xslices.AppendNew(obstacles, why)
				continue
			}
			entries = xslices.AppendNew(entries, e)
			accepted = true
		}
		if !accepted {
			unlisted = append(unlisted, part.Kinds[0].Code)
		}
	}

	if unlisted == nil {
		return entries, nil
	}
	if entries != nil {
		obstacles = append(obstacles, fmt.Sprintf("no entry accepts its symptom %s", unlisted[0]))
	}
	return nil, obstacles
}

// bySymptom divides a failure by the codes of its most serious claim, because an entry may accept only one of them.
func (f *Failure) bySymptom() (parts []Failure) {
	isMain := func(k failure.Kind) bool { return k.Claim == f.Kinds[0].Claim }
	others := slices.DeleteFunc(slices.Clone(f.Kinds), isMain)
	for _, main := range xslices.Filter(f.Kinds, isMain) {
		part := *f
		part.Kinds = append([]failure.Kind{main}, others...)
		parts = append(parts, part)
	}
	return parts
}

// Selects reports whether the entry is about a failure, even if it does not apply.
func (e *Entry) Selects(f Failure) bool {
	return slices.ContainsFunc(f.bySymptom(), func(part Failure) bool { return e.selects(&part) })
}

// selects is [Entry.Selects] for a failure with one symptom. A failure that was not examined has only been seen with
// the ingredients that all of its runs had.
func (e *Entry) selects(f *Failure) bool {
	main := f.Kinds[0]
	otherMessage := e.Message != "" && !e.hasMessage(main)
	otherSymptom := e.Symptom != "" && e.Symptom != main.Code
	otherSubject := e.Subject != "" && e.Subject != f.Subject
	if otherMessage || otherSymptom || otherSubject {
		return false
	}

	if e.Failure != "" {
		return e.Failure == f.Name
	}
	return e.unmetCondition(f) == ""
}

func (e *Entry) hasMessage(k failure.Kind) bool {
	return failure.Kind{Claim: k.Claim, Detail: e.Message}.Covers(k)
}

// unmetCondition returns how some run of a failure differs from what the entry describes, or "".
func (e *Entry) unmetCondition(f *Failure) string {
	for _, s := range f.Sightings {
		for _, need := range e.Needs {
			if !s.Profile.Has(need) {
				return AlsoWithout(need)
			}
		}
		for _, excluded := range e.Without {
			if s.Profile.Has(excluded) {
				return "it also occurred with " + excluded + ", so it may be another bug"
			}

			// A misspelt name would exclude nothing, so the entry would accept the other bug.
			if meant := ingredient.Misspelt(excluded); meant != "" && s.Profile.Has(meant) {
				return fmt.Sprintf("it also occurred with %s, and %q under without seems to mean that", meant, excluded)
			}
		}
		if e.Logged != "" && !slices.Contains(s.Logged, e.Logged) {
			return fmt.Sprintf("not all of its runs matched the log-expect pattern %q", e.Logged)
		}
		if e.Setting != "" && e.Setting != s.Setting {
			return "it also occurred in the setting " + s.Setting
		}
	}
	return ""
}

// AlsoWithout returns the obstacle for a failure that has occurred without an ingredient which its entry needs.
func AlsoWithout(need string) string {
	return "it also occurred without " + need + ", so it may be another bug"
}

// obstacle returns why the entry does not apply on a date to a failure that it selects, or "".
func (e *Entry) obstacle(f *Failure, date string) string {
	main := f.Kinds[0]
	var further []checkers.Claim
	for _, k := range f.Kinds {
		if !e.allows(k.Claim, main.Claim) {
			further = xslices.AppendNew(further, k.Claim)
		}
	}

	switch {
	case e.Until != "" && e.Until < date:
		return "its acceptance ended on " + e.Until
	case main.Claim == "":
		return "a run that cannot be carried out tests nothing"
	case len(further) > 0:
		return "its acceptance does not list " + checkers.ListClaims(further)
	case e.Needs == nil && !f.Simulated && !campaign.SelfEvident(main):
		return "in real time, only its ingredients distinguish it from another bug: add them to its acceptance, " +
			"as in needs: [power], or write needs: [] if it occurs without faults"
	}
	return e.unmetCondition(f)
}

// allows reports whether a failure may break a claim, given its most serious claim.
func (e *Entry) allows(c, main checkers.Claim) bool {
	implied := Minor(c) && main == checkers.Linearizable && slices.Contains(e.Claims, checkers.Linearizable)
	return implied || slices.Contains(e.Claims, c)
}

// Minor reports whether a claim only restates, in weaker terms, that clients observed something wrong.
func Minor(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Symptom == 0 && c != checkers.Linearizable && c != checkers.NoLostWrites
}
