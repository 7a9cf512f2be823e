package ledger

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// Topic is the kind of thing that a series tests.
type Topic string

const (
	Runs       Topic = ""        // ordinary runs, or the aimed runs of a scenario
	Fault      Topic = "fault"   // any evidence under that fault covers it
	Claim      Topic = "claim"   // any obligation or evidence about that claim covers it
	Promise    Topic = "promise" // a run that decides that claim covers it, under any fault
	Feature    Topic = "feature" // such as deletes or hunts
	LogPattern Topic = "log"     // one that some run should log
)

// Part returns the series of something that a complete campaign would test.
func Part(scope Scope, topic Topic, name string) Series {
	return Series{Scope: scope, Name: name, Extra: true, Topic: topic}
}

// Plan is what is known about a series before its runs. Any series in a ledger is expected to get at least one.
type Plan struct {
	Planned int `json:"planned,omitempty"`
	// Needed means that the campaign cannot hold without a run of the series.
	Needed bool `json:"needed,omitempty"`
	// Delegated means that other series, possibly of a merged ledger, make its runs unnecessary.
	Delegated bool `json:"delegated,omitempty"`
	// Obstacle says why runs may be missing, as a clause after "because". It is "" if only time limits them.
	Obstacle string `json:"obstacle,omitempty"`
}

func (p Plan) merge(other Plan) Plan {
	return Plan{
		p.Planned + other.Planned, p.Needed || other.Needed, p.Delegated || other.Delegated, max(p.Obstacle, other.Obstacle),
	}
}

// Plan enters a series, or further runs of it.
func (l *Ledger) Plan(s Series, p Plan) {
	if s.Topic == Runs || !l.Covers(s) {
		l.Counts.add(s, Count{Plan: p})
	}
}

// Explain enters why a series may lack evidence, if the ledger expects that series.
func (l *Ledger) Explain(s Series, obstacle string) {
	if _, expected := l.Counts[s]; expected {
		l.Counts.add(s, Count{Plan: Plan{Obstacle: obstacle}})
	}
}

// Obstruct enters why a scope gets no further run. Series that already have an obstacle keep it.
func (l *Ledger) Obstruct(scope Scope, obstacle string) {
	for s, c := range l.Counts {
		if s.Scope == scope && c.Obstacle == "" {
			l.Plan(s, Plan{Obstacle: obstacle})
		}
	}
}

const abortObstacle = "an error ended the runs"

// Abort enters that the remaining runs are missing because of an error, and not for lack of time.
func (l *Ledger) Abort() {
	for s, c := range l.Counts {
		if c.Obstacle == "" {
			l.Plan(s, Plan{Obstacle: abortObstacle})
		}
	}
}

// An Omission is some series that lack evidence for the same reason.
type Omission struct {
	Subject, World  string
	Settings, Names []string
	Descriptions    []string // of the names
	Aimed           bool     // the names are those of aimed runs
	Obstacle        string   // see [Plan]
	Undecided       bool     // they had runs, and Obstacle is why the first was undecided
}

// fewSituations is how many situations a sentence names if there are many.
const fewSituations = 3

// Abridged reports whether [Omission.String] names only some of the situations.
func (o Omission) Abridged() bool {
	return o.Aimed && !o.Undecided && len(o.Descriptions) > fewSituations+1
}

// String returns a sentence such as "abd in docker: power, because node 2 has no data directory".
func (o Omission) String() string {
	o.Names = o.Descriptions
	if o.Undecided { // All are listed, because the user can act on each.
		o.Obstacle = "the attempts gave no evidence (" + o.Obstacle + ")"
	} else if o.Aimed {
		o.Names = []string{examples(o.Names, "situation", fewSituations)}
	}

	return Omission{
		World: label.ShortWorld(o.World), Names: o.Names, Obstacle: o.Obstacle,
		Settings: xslices.Map(o.Settings, func(name string) string { return label.Setting(o.Subject, name) }),
	}.stored()
}

// stored returns the sentence in JSON, which has the names of scenarios. Its wording cannot change, because
// [Ledger.UnmarshalJSON] has to recognize it.
func (o Omission) stored() string {
	text := textfmt.List(o.Names)
	switch {
	case o.Undecided:
		text = "the runs of " + text + " were undecided (" + o.Obstacle + ")"
	case o.Aimed && len(o.Names) == 1:
		text = "the aimed run " + text
	case o.Aimed:
		text = "the aimed runs " + text
	}
	if o.Obstacle == "" {
		text += ", for lack of time"
	} else if !o.Undecided {
		text += ", because " + o.Obstacle
	}
	if o.World == "" {
		return text
	}
	return textfmt.List(o.Settings) + " in " + o.World + ": " + text
}

// Missing returns the series that lack runs or evidence, without those that keep the campaign from holding.
func (l *Ledger) Missing() []Omission { return l.omissions(l.isMissing) }

func (l *Ledger) isMissing(s Series, c Count) bool {
	if c.Runs == 0 {
		return !c.Needed && !c.Delegated && !l.Covers(s)
	}
	return c.Runs < c.Planned || inVain(s, c)
}

func inVain(s Series, c Count) bool {
	return s.Extra && !s.OneSided && c.Runs > 0 && c.Undecided == c.Runs
}

// Covers reports whether other series have tested a fault or a claim.
func (l *Ledger) Covers(s Series) bool {
	for o, e := range l.Evidence {
		sameFault := s.Topic == Fault && o.Fault == s.Name && e.Decided()
		sameClaim := s.Topic == Claim && string(o.Claim) == s.Name
		samePromise := s.Topic == Promise && string(o.Claim) == s.Name && o.Fault != NoFault && e.Decided()
		if o.Scope == s.Scope && (sameFault || sameClaim || samePromise) {
			return true
		}
	}
	return false
}

// unstarted reports for each scope whether it has planned runs, and has made none.
func (l *Ledger) unstarted() map[Scope]bool {
	var totals Table[Scope, Count]
	for s, c := range l.Counts {
		totals.add(s.Scope, c)
	}
	scopes := map[Scope]bool{}
	for scope, total := range totals {
		scopes[scope] = total.Planned > 0 && total.Runs == 0
	}
	delete(scopes, Scope{})
	return scopes
}

// omissions groups the selected series: first the names within a scope, and then the scopes that have the same names.
func (l *Ledger) omissions(selected func(Series, Count) bool) (all []Omission) {
	var byScope []Omission
	unstarted := l.unstarted()
	aborted := map[Scope]string{}
	for s, c := range l.Counts {
		if c.Obstacle == abortObstacle {
			aborted[s.Scope] = abortObstacle
		}
	}
	for _, s := range l.Counts.Keys() {
		c := l.Counts[s]
		if !selected(s, c) {
			continue
		}
		o := Omission{
			Subject: l.Subject, World: s.World, Settings: []string{s.Setting}, Names: []string{cmp.Or(s.Name, "further seeds")},
			Aimed: s.Extra && s.Topic == Runs, Obstacle: c.Obstacle,
		}
		if len(unstarted) == 1 { // The campaign has no other scope.
			o.World = ""
		}
		if inVain(s, c) {
			o.Undecided, o.Obstacle = true, c.FirstUndecided.Reason
		} else if c.Runs > 0 && !s.Extra {
			o.Names = []string{"further seeds"}
		}
		if unstarted[s.Scope] && s.Topic == Runs {
			o.Names, o.Aimed, o.Obstacle = []string{"all runs"}, false, aborted[s.Scope]
		}
		o.Descriptions = o.Names
		if o.Undecided && s.Step != "" {
			o.Descriptions = []string{s.description() + " (" + s.Step + ")"}
		} else if o.Aimed || s.Topic == Fault {
			o.Descriptions = []string{s.description()}
		}
		if l.Interrupted {
			o.Obstacle = cmp.Or(o.Obstacle, "of the interruption")
		}
		byScope = o.join(byScope, func(x Omission) []string { return x.Settings })
	}
	for _, o := range byScope {
		all = o.join(all, func(x Omission) []string { return x.Names })
	}
	return all
}

// join merges an omission into one that has the same reason and the same list, or else appends it.
func (o Omission) join(all []Omission, list func(Omission) []string) []Omission {
	for i, x := range all {
		if x.World == o.World && x.Aimed == o.Aimed && x.Obstacle == o.Obstacle && slices.Equal(list(x), list(o)) {
			all[i].Settings = union(x.Settings, o.Settings...)
			all[i].Names = union(x.Names, o.Names...)
			all[i].Descriptions = union(x.Descriptions, o.Descriptions...)
			return all
		}
	}
	return append(all, o)
}

// Sentences returns the text of each omission.
func Sentences(all []Omission) []string {
	return xslices.Map(all, Omission.String)
}

// storedLedger has no methods. Its field omitted also has the derived sentences, for programs that read the JSON.
type storedLedger Ledger

// MarshalJSON implements json.Marshaler.
func (l Ledger) MarshalJSON() ([]byte, error) {
	l.Omitted = slices.Concat(l.Omitted, xslices.Map(l.Missing(), Omission.stored))
	return json.Marshal(storedLedger(l))
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *Ledger) UnmarshalJSON(text []byte) error {
	err := json.Unmarshal(text, (*storedLedger)(l))
	l.Omitted = union(xslices.Without(l.Omitted, xslices.Map(l.Missing(), Omission.stored)...))
	return err
}
