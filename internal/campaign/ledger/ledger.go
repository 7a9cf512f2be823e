// Package ledger decides the verdict of a campaign from the evidence of its runs.
//
//	planner ──▶ run ──▶ Classify ──▶ Ledger ──▶ exit status, reports, known failures
//	   ▲                               │
//	   └──────────── Unmet ────────────┘
//
// A campaign first enters its obligations: each promise of each setting under each kind of fault. All
// are unknown until a run in which that fault took effect holds that claim. A ledger holds only if
// nothing failed, every required obligation is met, and few runs were undecided. An empty one is unknown.
//
// It also enters each run before it starts. What was not tested follows from the entries that got no run.
//
// Each finding of a run is either a failure or, if a row of the table in excuse.go explains it, an excused finding.
// A ledger with a failure does not hold, and the reports of one that holds print every excused finding.
//
// Every entry is a sum, a union or a minimum, so [Ledger.Merge] is associative and commutative, and
// nothing removes a failure. Jobs, shards and stages need no rules of their own.
package ledger

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// Scope is what a run is evidence about. Setting includes the quorums, if a campaign compares several.
type Scope struct {
	World   string `json:"world"`
	Setting string `json:"setting"`
}

func (s Scope) compare(other Scope) int {
	return cmp.Or(cmp.Compare(s.World, other.World), cmp.Compare(s.Setting, other.Setting))
}

// String returns the scope as in "abd in docker".
func (s Scope) String() string { return s.Setting + " in " + label.ShortWorld(s.World) }

// Label returns a scope for a sentence. It names the subject in place of an unnamed setting.
func (l *Ledger) Label(s Scope) Scope { return Scope{s.World, label.Setting(l.Subject, s.Setting)} }

// Series identifies runs of which only a few may be undecided, such as those of one mix of faults.
type Series struct {
	Scope
	Name string `json:"name,omitempty"`
	// Extra marks runs that no obligation depends on, such as aimed ones. Their failures and their evidence count.
	// If they are undecided, they are named and do not change the verdict.
	Extra bool `json:"extra,omitempty"`
	// OneSided marks extra runs that can break a claim but never hold it, so they are not named either.
	OneSided bool `json:"one_sided,omitempty"`
	// Topic says what the name is a name of.
	Topic Topic `json:"topic,omitempty"`
	// Situation describes the runs of a scenario, and Step is the site or the options that they are aimed at, if any.
	Situation string `json:"situation,omitempty"`
	Step      string `json:"step,omitempty"`
}

func (s Series) compare(other Series) int {
	return cmp.Or(s.Scope.compare(other.Scope), cmp.Compare(s.Name, other.Name), cmp.Compare(s.Topic, other.Topic))
}

// String returns the series as in "abd in docker, partition".
func (s Series) String() string {
	if s.Name == "" {
		return s.Scope.String()
	}
	return s.Scope.String() + ", " + s.Name
}

// description returns what a series tests, for a reader who does not know the catalogue.
func (s Series) description() string {
	if action, ok := strings.CutPrefix(s.Name, actionPrefix); ok && s.Topic == Fault {
		return "the action " + action
	}
	return cmp.Or(s.Situation, s.Name)
}

// Count counts the runs of a series.
type Count struct {
	tally.Tally
	Plan
	// FirstUndecided is zero if no run was undecided.
	FirstUndecided Example `json:"first_undecided,omitzero"`
	// FirstUnexplained is zero unless a run had [Run.Unexplained], which keeps the campaign from holding.
	FirstUnexplained Example `json:"first_unexplained,omitzero"`
}

func (c Count) merge(other Count) Count {
	return Count{
		Tally:            c.Tally.Plus(other.Tally),
		Plan:             c.Plan.merge(other.Plan),
		FirstUndecided:   c.FirstUndecided.earlier(other.FirstUndecided),
		FirstUnexplained: c.FirstUnexplained.earlier(other.FirstUnexplained),
	}
}

// Ledger is the evidence of a campaign. The zero value is empty. It is not safe for concurrent use, and
// is copied with [Ledger.Merge]. The fields are exported for JSON and for reading: only methods change them.
type Ledger struct {
	// Subject is the name of the store. It is only for sentences, so anyone may set it.
	Subject  string                      `json:"subject,omitempty"`
	Evidence Table[Obligation, Evidence] `json:"evidence,omitempty"`
	Counts   Table[Series, Count]        `json:"series,omitempty"`
	Failures Table[Key, Failure]         `json:"failures,omitempty"`
	Cases    Table[Case, Recheck]        `json:"cases,omitempty"`
	// Excused has the findings that are not failures.
	Excused Table[ExcusedKey, Failure] `json:"excused,omitempty"`
	// Gaps are the parts of the campaign that should have happened and did not, as sentences.
	Gaps []string `json:"gaps,omitempty"`
	// Fences are the conditions under which nodes stopped themselves; see harness.Fence.
	Fences []string `json:"fences,omitempty"`
	// Omitted has the omissions that an earlier release stored as sentences.
	Omitted     []string `json:"omitted,omitempty"`
	Interrupted bool     `json:"interrupted,omitempty"`
	// Cells are not stored, because each report stores its projection of them.
	Cells Table[Cell, Sum] `json:"-"`
}

// Add enters a run.
func (l *Ledger) Add(r Run) {
	if r.Ignored {
		l.Counts.add(r.Series, Count{Tally: tally.Tally{Runs: 1}})
		l.addToCell(&r)
		return
	}
	if r.Excused() {
		l.addExcused(&r)
		return
	}

	for _, f := range r.Findings {
		first := Example{Number: r.Number, Run: r.Name, Reason: f.Reason}
		l.Failures.add(KeyOf(r.Series.Setting, f.Kind), Failure{Runs: 1, First: first})
	}
	l.Fences = union(l.Fences, r.Fences...)
	if r.ClientWarning != "" { // A campaign does not print the reports of the runs that held.
		l.Plan(Part(Scope{}, Feature, "a blind spot of the client"), Plan{Obstacle: textfmt.Printable(r.ClientWarning)})
	}
	if r.Status() == tally.Interrupted {
		return
	}
	count := Count{Tally: r.tally()}
	if r.Unexplained != "" && len(r.Findings) == 0 {
		count.FirstUnexplained = r.example(r.Unexplained)
		if r.requested != nil {
			count.FirstUnexplained.Remedy = "if it is intended, exclude the faults of that run with except or not-applicable"
		}
	}
	if count.Undecided > 0 {
		count.FirstUndecided = Example{Number: r.Number, Run: r.Name, Reason: r.Reason(), Remedy: r.remedy()}
	}
	l.Counts.add(r.Series, count)
	l.addToCell(&r)
	l.addEvidence(&r)
}

// addEvidence enters the verdicts of a run under each of its faults.
func (l *Ledger) addEvidence(r *Run) {
	l.addInapplicable(r.Series.Scope, r.idle)
	for _, a := range r.Answers {
		if r.Series.Extra && a.Verdict == checkers.Unknown {
			continue
		}
		for _, fault := range r.Verified {
			l.Evidence.add(Obligation{r.Series.Scope, a.Claim, fault}, r.evidence(a, fault))
		}
		if r.Series.Extra {
			continue
		}
		for _, fault := range r.Unverified {
			missed := Answer{
				Verdict: checkers.Unknown,
				Reason:  cmp.Or(r.basis, "the fault did not take effect"),
				Remedy:  verdict.UnverifiedFaults.Remedy(),
			}
			l.Evidence.add(Obligation{r.Series.Scope, a.Claim, fault}, r.evidence(missed, fault))
		}
	}
}

// Gap records that a requested part of the campaign is missing, which keeps it from holding.
func (l *Ledger) Gap(format string, args ...any) {
	l.Gaps = union(l.Gaps, fmt.Sprintf(format, args...))
}

// Interrupt records that the user ended the campaign.
func (l *Ledger) Interrupt() { l.Interrupted = true }

// Merge adds the entries of another ledger.
func (l *Ledger) Merge(other *Ledger) {
	l.Subject = max(l.Subject, other.Subject)
	l.Evidence.addAll(other.Evidence)
	l.Counts.addAll(other.Counts)
	l.Failures.addAll(other.Failures)
	l.Excused.addAll(other.Excused)
	l.Cases.addAll(other.Cases)
	l.Cells.addAll(other.Cells)
	l.Gaps = union(l.Gaps, other.Gaps...)
	l.Fences = union(l.Fences, other.Fences...)
	l.Omitted = union(l.Omitted, other.Omitted...)
	l.Interrupted = l.Interrupted || other.Interrupted
}

// Total counts the runs of all series.
func (l *Ledger) Total() (total Count) {
	for _, c := range l.Counts {
		total = total.merge(c)
	}
	return total
}
