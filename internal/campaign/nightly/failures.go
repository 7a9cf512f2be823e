package nightly

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Failure is a distinct way in which runs broke a promise or failed. One of the runs is saved.
type Failure struct {
	Stage string `json:"stage"`
	Cell  string `json:"cell"`
	// Claims are the broken promises, the most serious first. There are none if the run itself failed.
	Claims  []checkers.Claim `json:"claims"`
	Reason  string           `json:"reason"`
	Command string           `json:"command"`
	Path    string           `json:"path"`
	Test    results.Test     `json:"test"`
	// Detail distinguishes failures of one claim, such as two panics. It is often empty.
	Detail string `json:"detail,omitempty"`
	// Runs counts the runs that failed in this way, and Settings lists their settings.
	Runs     int      `json:"runs,omitempty"`
	Settings []string `json:"settings,omitempty"`
	// Since is the date of the earlier nightly run that found it. It is empty for a new failure.
	Since string `json:"since,omitempty"`
	// ShrunkTo is the number of operations after shrinking, or 0 if this nightly run did not shrink it.
	ShrunkTo int `json:"shrunk_to,omitempty"`
	// Name is the same in every nightly run, as in "no-lost-write-2027-01-05". Earlier releases recorded none.
	Name string `json:"name,omitempty"`
	// Needs are the ingredients without which the failure did not recur, such as "power" or "deletes".
	Needs []string `json:"needs,omitempty"`
	// Accepted is the reason for which the failure does not affect the verdict, or "".
	Accepted string `json:"accepted,omitempty"`
	// Description replaces Reason in reports, if it is present.
	Description rundir.Description `json:"description,omitzero"`
	// Original is the run before shrinking, if Difference says why it may show another bug.
	Original   *Failure `json:"original,omitempty"`
	Difference string   `json:"difference,omitempty"`
}

// entry returns the failure as an entry of the list, without dates.
func (f *Failure) entry() *campaign.Known {
	return &campaign.Known{Test: f.Test, Claims: f.Claims, Detail: f.Detail, Command: f.Command}
}

// Keys returns what a failure stands for in a ledger, starting with the one that its saved run shows.
func Keys(f *Failure) []ledger.Key {
	cases := f.entry().Cases()
	if cases == nil { // a failed run of an earlier release
		return []ledger.Key{ledger.KeyOf(f.Test.Setting, failure.Kind{Detail: f.Detail})}
	}
	return xslices.Map(cases, func(c ledger.Case) ledger.Key { return c.Key })
}

func (f *Failure) key() ledger.Key { return Keys(f)[0] }

func (f *Failure) addKind(kind failure.Kind) {
	f.Test.Failures = xslices.AppendNew(f.Test.Failures, kind)
	if kind.Claim != "" {
		f.Claims = xslices.AppendNew(f.Claims, kind.Claim)
	}
}

// findFailure returns the failure that has a key, or nil.
func findFailure(all []Failure, key ledger.Key) *Failure {
	for i := range all {
		if slices.ContainsFunc(Keys(&all[i]), key.Same) {
			return &all[i]
		}
	}
	return nil
}

// distinct returns the distinct failures. Summaries of earlier releases list every failing run.
func (s *Summary) distinct() (all []Failure) {
	if s.Ledger != nil || (len(s.Failures) > 0 && s.Failures[0].Runs > 0) {
		return s.Failures
	}
	for _, f := range s.Failures {
		if first := findFailure(all, f.key()); first != nil {
			first.Runs++
			continue
		}
		f.Runs = 1
		all = append(all, f)
	}
	return all
}

// newFailure describes one finding of a run.
func newFailure(r *planner.Result, kind failure.Kind) Failure {
	f := Failure{Stage: r.Cell.Group, Cell: r.Cell.Name, Test: hunt.Record(r.Spec), Detail: kind.Detail}
	f.addKind(kind)
	f.describe(r)
	return f
}

// regroup derives the failures of the summary from the sightings.
func (n *night) regroup() {
	n.current, n.summary.Failures = n.groups(), nil
	for _, g := range n.current {
		f := g.example().example
		var runs []int
		for _, s := range g.members {
			f.Settings = xslices.AppendNew(f.Settings, s.setting)
			for _, kind := range s.kinds {
				f.addKind(kind)
			}
			runs = append(runs, s.runs...)
		}
		slices.Sort(f.Settings)
		f.Runs = len(xslices.SortedSet(runs))
		f.Needs = g.profile.Needs
		f.Since = n.knownSince(g, &f)
		if e := g.entry; e != nil {
			f.Name = e.Label
			if g.example() == e.repeated && !e.repeated.shrunk {
				f.Test.Recurrence = betterRate(e.Test.Recurrence, f.Test.Recurrence)
			}
		}
		if f.Name == "" {
			f.Name = n.unusedName(&f)
		}
		n.summary.Failures = append(n.summary.Failures, f)
	}
}

// betterRate returns the rate that rests on more failures. Either may be nil.
func betterRate(a, b *rundir.Recurrence) *rundir.Recurrence {
	if a == nil || (b != nil && b.Failed > a.Failed) {
		return b
	}
	return a
}

// unusedName names a failure after its claim and the date on which it was found. No name is used twice, so that
// accepting one failure never accepts a later one.
func (n *night) unusedName(f *Failure) string {
	base := cmp.Or(string(f.key().Claim), "failed-run") + "-" + cmp.Or(f.Since, n.cfg.Date)
	name := base
	for i := 2; n.names[name] || slices.ContainsFunc(n.summary.Failures, named(name)); i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	return name
}

func named(name string) func(Failure) bool {
	return func(f Failure) bool { return f.Name == name }
}

// counterpart returns the same failure among those of another nightly run, or nil.
func counterpart(all []Failure, f *Failure) *Failure {
	if i := slices.IndexFunc(all, named(f.Name)); f.Name != "" && i >= 0 {
		return &all[i]
	}
	return findFailure(all, f.key())
}

// describe takes the reason, the command and the directory from a run.
func (f *Failure) describe(r *planner.Result) {
	f.Command, f.Path = results.JoinCommand(r.Spec.Command()), ""
	kinds := f.Test.Failures
	at := slices.IndexFunc(r.Findings, func(x ledger.Finding) bool { return x.Claim == kinds[0].Claim })
	switch {
	case at >= 0:
		f.Reason = cmp.Or(string(kinds[0].Claim), "the run failed") + ": " + r.Findings[at].Reason
		f.Description = rundir.Description{Sentence: r.Findings[at].Sentence}
	case r.Err != nil:
		cause, _, _ := strings.Cut(r.Err.Error(), "\n")
		f.qualify("The run could not be repeated and saved (" + cause + ").")
	default:
		f.qualify("The saved repetition of the run did not fail in this way.")
	}
	if r.Dir == nil {
		return
	}
	if files, _ := os.ReadDir(r.Dir.Path()); len(files) > 0 { // The disk may have been full.
		f.Path = filepath.ToSlash(r.Dir.Path())
	}
	if run, err := results.Peek(r.Dir.Path()); err == nil {
		f.Test, f.Command = run.Test, run.Test.ReplayCommand()
		f.Test.Failures = kinds
		f.Description.Steps = results.Describe(run, kinds[0].Claim).Steps
		if r.Outcome != nil {
			saved := campaign.CaseOf(r.Outcome)
			f.Test.HistoryHash, f.Test.Recurrence = saved.HistoryHash, saved.Recurrence
		}
	}
}

// Sentence describes the failure for a reader.
func (f *Failure) Sentence() string { return cmp.Or(f.Description.Sentence, f.Reason) }

// qualify puts a remark before the description.
func (f *Failure) qualify(remark string) {
	f.Description.Sentence = remark + " " + f.Sentence()
	f.Reason = remark + " " + f.Reason
}

// acceptance returns the lines of [AcceptedFile] that accept the failure.
func (f *Failure) acceptance() []string {
	lines := []string{"- failure: " + f.Name, "  claims: [" + checkers.ListClaims(f.Claims) + "]"}
	if !experiment.Simulated(f.Test.World) && f.Detail == "" {
		lines = append(lines, "  needs: ["+strings.Join(f.likelyNeeds(), ", ")+"] # the faults that cause it")
	}
	return append(lines, "  reason: Not fixed yet.")
}

// likelyNeeds returns what a failure is known to need, or else the faults of its run. The control runs of an acceptance
// show whether it needs those.
func (f *Failure) likelyNeeds() []string {
	if f.Needs != nil {
		return f.Needs
	}
	schedule, _ := nemesis.Decode(f.Test.Schedule) // The run has stored it.
	return ingredient.Principal(ingredient.OfFaults(schedule))
}
