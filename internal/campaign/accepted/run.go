package accepted

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A Run is a single failing run, which nothing has examined.
type Run struct {
	Spec experiment.Spec
	// Findings are its failures, the most serious first; see [AllFindings].
	Findings []ledger.Finding
	// Logged are the expected log patterns that it matched.
	Logged []string
}

// A Judgement divides the findings of a run.
type Judgement struct {
	Accepted []Acceptance
	// Open are the findings that no entry accepts, and Obstacles say why the entries about them do not apply.
	Open      []ledger.Finding
	Obstacles []string
}

// An Acceptance is the findings of a run that one entry accepts, the most serious first.
type Acceptance struct {
	Entry    *Entry
	Findings []ledger.Finding
	// Needs are the ingredients that the entry or the named failure requires.
	Needs []string
}

// Judge applies the entries to a run on a date. A run may have several bugs, so each entry accepts only the findings
// whose claims it lists. known is the list that connects the names of nightly runs to their failures.
func (l List) Judge(r Run, known []campaign.Known, date string) Judgement {
	j := Judgement{Open: r.Findings}
	sighting := Sighting{
		Setting: r.Spec.Setting, Profile: ingredient.Profile{Maybe: ingredient.Of(&r.Spec)}, Logged: r.Logged,
	}

	for _, e := range l {
		listed := e.listed(r.Findings)
		if listed == nil {
			continue
		}
		f := Failure{
			Subject: r.Spec.Subject.Name, Simulated: experiment.Simulated(r.Spec.World), Sightings: []Sighting{sighting},
			Kinds: xslices.Map(listed, func(f ledger.Finding) failure.Kind { return f.Kind }),
		}

		needs := e.Needs
		isNamed := func(k campaign.Known) bool { return k.Label == e.Failure && resembles(&k, &f) }
		if at := slices.IndexFunc(known, isNamed); at >= 0 && e.Failure != "" {
			f.Name = e.Failure
			needs = xslices.AppendNew(needs, profileOf(&known[at]).Needs...)
		}

		entries, obstacles := List{e}.Accepting(f, date)
		j.Obstacles = xslices.AppendNew(j.Obstacles, obstacles...)
		if why := e.mismatch(&f); why != "" {
			j.Obstacles = xslices.AppendNew(j.Obstacles, why)
		}
		if entries != nil && xslices.Intersect(listed, j.Open) != nil {
			j.Accepted = append(j.Accepted, Acceptance{Entry: e, Findings: listed, Needs: needs})
			j.Open = xslices.Without(j.Open, listed...)
		}
	}

	for _, f := range j.Open {
		if e := j.EntryToExtend(f); e != nil {
			why := fmt.Sprintf("the entry in line %d accepts the crash, but does not list %s; add that claim to it "+
				"if the crashed node is the one that stays down", e.Line, f.Claim)
			j.Obstacles = xslices.AppendNew(j.Obstacles, why)
		}
	}
	return j
}

// EntryToExtend returns the entry that has accepted a crash which may have caused an open finding, or nil.
// A separate entry for that finding would accept it in runs without the crash too.
func (j *Judgement) EntryToExtend(f ledger.Finding) *Entry {
	if f.Claim != checkers.Recovers {
		return nil
	}

	for _, a := range j.Accepted {
		if a.Findings[0].Claim == checkers.NoCrash {
			return a.Entry
		}
	}
	return nil
}

// mismatch returns how an entry for the claims of a run differs from its failure, or "". The cause may be a misspelling,
// which the parser cannot detect, because checkers and subjects add their own codes and ingredients.
func (e *Entry) mismatch(f *Failure) string {
	isOwn := e.Subject == "" || e.Subject == f.Subject
	if !isOwn || e.Failure != "" || e.Selects(*f) {
		return ""
	}

	if code := f.Kinds[0].Code; e.Symptom != "" && e.Symptom != code {
		return fmt.Sprintf("the entry in line %d has the symptom %q, and this run has %s", e.Line, e.Symptom, code)
	}

	has := f.Sightings[0].Profile.Maybe
	if lacking := xslices.Without(e.Needs, has...); len(lacking) > 0 {
		return fmt.Sprintf("the entry in line %d needs %q, and this run has [%s]", e.Line, lacking[0], strings.Join(has, ", "))
	}
	return ""
}

// listed returns the findings whose claims the entry lists. With a message, they begin with the finding that has it.
func (e *Entry) listed(findings []ledger.Finding) []ledger.Finding {
	isMain := func(f ledger.Finding) bool {
		return slices.Contains(e.Claims, f.Claim) && (e.Message == "" || e.hasMessage(f.Kind))
	}
	at := slices.IndexFunc(findings, isMain)
	if at < 0 {
		return nil
	}

	main := findings[at]
	listed := []ledger.Finding{main}
	for _, f := range findings {
		// An entry that identifies one crash must not accept another.
		otherMessage := f.Claim == main.Claim && (e.Message != "" || e.Failure != "")
		if f != main && f.Claim != "" && !otherMessage && e.allows(f.Claim, main.Claim) {
			listed = append(listed, f)
		}
	}
	return listed
}

// resembles reports whether the failure of a single run may be an open one of a nightly run.
func resembles(k *campaign.Known, f *Failure) bool {
	main, run := f.Kinds[0], f.Sightings[0]
	hasSymptom := slices.ContainsFunc(k.Cases(), func(c ledger.Case) bool { return c.Symptom().Covers(main) })
	if k.Passed != "" || k.Test.Subject != f.Subject || !hasSymptom {
		return false
	}
	if campaign.SelfEvident(main) {
		return true
	}

	inSetting := run.Setting == k.Test.Setting || slices.Contains(k.Settings, run.Setting)
	// In real time, the entry itself has to state the ingredients.
	hasIngredients := k.Profile != nil || !f.Simulated
	known := campaign.Identity{Profile: profileOf(k), Final: true}
	return inSetting && hasIngredients && known.Same(campaign.Identity{Profile: run.Profile})
}

func profileOf(k *campaign.Known) ingredient.Profile {
	if k.Profile == nil {
		return ingredient.Profile{}
	}
	return *k.Profile
}

// Differs reports whether a finding of another run lacks the symptom that was accepted.
func (a *Acceptance) Differs(f ledger.Finding) bool {
	main := a.Findings[0]
	return !main.Symptom().Covers(f.Kind) || (a.Entry.Symptom != "" && f.Code != main.Code)
}

// Claims returns the claims that were broken.
func (a *Acceptance) Claims() (claims []checkers.Claim) {
	for _, f := range a.Findings {
		claims = xslices.AppendNew(claims, f.Claim)
	}
	return claims
}
