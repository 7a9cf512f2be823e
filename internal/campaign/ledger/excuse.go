package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// An Excuse says why the findings of a run are no fault of the store. It never changes the run. The zero value is none.
type Excuse struct {
	Kind ExcuseKind `json:"excuse"`
	// Reason is a clause that can follow "because".
	Reason string `json:"because"`
}

// An ExcuseKind is a row of the table of excuses.
type ExcuseKind string

// The kinds of excuse. Each is for a run that asked for more than the subject has declared, or than the machine can give.
const (
	UnusualValues ExcuseKind = "unusual-values" // the store refuses or changes values that it has not promised to keep
	NoDeletes     ExcuseKind = "no-deletes"     // the store does not have the request that deletes a key
	FullCopies    ExcuseKind = "full-copies"    // the store copies keys to all nodes, so quorums miss each other on more nodes
	SmallCluster  ExcuseKind = "small-cluster"  // the store does not start with one node, or with smaller quorums
	MissingFault  ExcuseKind = "missing-fault"  // the machine cannot inject a fault that the user has not named
	Overload      ExcuseKind = "overload"       // other work has measurably delayed the run, which is repeated alone
)

// excusable is what an excuse can explain.
type excusable struct {
	data   bool            // every code of the claims about values and replicas
	codes  []checkers.Code // of other claims
	errors bool            // an error that ended the run
}

// refusals are the codes that a store causes by refusing some kind of request.
var refusals = []checkers.Code{"no-recovery", "unavailable", "stall"}

// excuses lists all excuses. No row has the code of a crash, an assertion, an invariant or a forbidden log line.
var excuses = map[ExcuseKind]excusable{
	UnusualValues: {data: true, codes: refusals, errors: true},
	NoDeletes:     {data: true, codes: refusals, errors: true},
	FullCopies:    {data: true, errors: true},
	SmallCluster:  {errors: true},
	MissingFault:  {errors: true},
	Overload:      {errors: true}, // The checkers have already made a missed bound unknown.
}

func (e excusable) explains(f Finding) bool {
	if f.Claim == "" {
		return e.errors
	}

	d, _ := checkers.Define(f.Claim)
	aboutData := d.Models != nil || d.Replicas
	return (e.data && aboutData) || slices.Contains(e.codes, f.Code)
}

// Excused reports whether the run has an excuse that explains all of its findings. None explains a hang.
func (r *Run) Excused() bool {
	row, listed := excuses[r.Excuse.Kind]
	unexplained := func(f Finding) bool { return !row.explains(f) }
	return listed && !r.Hung && !slices.ContainsFunc(r.Findings, unexplained)
}

// Failures returns the findings, unless they are excused.
func (r *Run) Failures() []Finding {
	if r.Excused() {
		return nil
	}
	return r.Findings
}

// Reported reports whether the run is among the [Ledger.Excuses], and therefore has to keep its directory.
func (r *Run) Reported() bool {
	return r.Excused() && (len(r.Findings) > 0 || r.Excuse.Kind == Overload)
}

// An ExcusedKey identifies the findings that one excuse explains. Finding is zero if the run was only undecided.
type ExcusedKey struct {
	Scope
	Excuse
	Finding failure.Kind `json:"finding"`
}

func (k ExcusedKey) compare(other ExcusedKey) int {
	return cmp.Or(k.Scope.compare(other.Scope), cmp.Compare(k.Kind, other.Kind),
		cmp.Compare(k.Reason, other.Reason), k.Finding.Compare(other.Finding))
}

// addExcused enters a run that is evidence for nothing.
func (l *Ledger) addExcused(r *Run) {
	findings := r.Findings
	if r.Reported() && len(findings) == 0 {
		findings = []Finding{{}}
	}
	for _, f := range findings {
		l.Excused.add(ExcusedKey{r.Series.Scope, r.Excuse, f.Kind}, Failure{Runs: 1, First: r.example(f.Reason)})
	}

	if r.Excuse.Kind == MissingFault {
		l.addInapplicable(r.Series.Scope, r.requested)
	}

	// The repetition of an overloaded run is counted in its place. Any other is named as something that was not tested.
	if r.Excuse.Kind != Overload {
		undecided := Example{Number: r.Number, Run: r.Name, Reason: r.Reason()}
		l.Counts.add(r.Series, Count{Tally: r.tally(), FirstUndecided: undecided})
		l.addToCell(r)
	}
}

// Excuses returns a line for each excuse that explains a finding. It ends with the directory or the command of a run.
func (l *Ledger) Excuses() (sentences []string) {
	sameExcuse := func(k ExcusedKey) ExcusedKey { return ExcusedKey{Scope: k.Scope, Excuse: k.Excuse} }
	for _, keys := range xslices.GroupBy(l.Excused.Keys(), sameExcuse) {
		var findings []string
		var first Example
		runs := 0
		for _, k := range keys {
			x := l.Excused[k]
			findings = append(findings, k.outcome(x.First.Reason))
			first = first.earlier(x.First)
			runs = max(runs, x.Runs)
		}

		text := fmt.Sprintf("%s: %s %s, because %s.",
			l.Label(keys[0].Scope), textfmt.Plural(runs, "run"), textfmt.List(findings), keys[0].Reason)
		if first.Where != "" {
			text += textfmt.See + first.Where
		}
		sentences = append(sentences, "Excused: "+textfmt.Printable(text))
	}
	return sentences
}

// outcome returns a predicate for a run with the finding.
func (k ExcusedKey) outcome(reason string) string {
	switch {
	case k.Finding.Claim != "":
		return "broke " + k.Finding.String()
	case reason == k.Reason:
		return "failed"
	case reason != "":
		return "failed (" + reason + ")"
	}
	return "had no verdict"
}
