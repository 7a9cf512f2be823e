// Package triage groups the failures of a results directory, and decides which are new, known or fixed.
//
// A run starts a failure if it has a [campaign.Identity] that no earlier run of its subject had, unless a hunt found that it
// probably has the cause of another. A break is expected only if its run recorded that the claim was not promised.
//
// A failure is new if it appeared, or returned, within a day of the latest result, and no nightly run or hunt has
// since reported it as known. It is fixed if each world, setting and N/R/W in which a run of it was recorded has
// [Evidence] from after its last occurrence. Every other failure is known, including one that was not tested again.
//
// In a simulator, a pass with the seed and schedule of a violation is shown but does not suffice, because a change
// of the code can move a bug to other seeds. In real time a seed repeats
// nothing, so the evidence is a series of passes of one plan that chance does not explain. A test with another
// release, option or workload is never evidence. A hunt records no time, so it is dated by its report file.
//
// Nightly runs name their failures and close them, which takes precedence. The known failures of a hunt are evidence
// only if its ledger shows them to be fixed.
//
// Nightly runs save no passing run, so their passes in real time come from [nightly.CountPasses]. They may differ from
// the failing test in load and duration.
package triage

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
)

// Status is the state of a failure.
type Status int

// The states, the most urgent first.
const (
	New Status = iota
	Known
	Accepted // by the latest nightly run that had it
	Fixed
	Expected
)

// newFor is how long a failure is new. It is measured up to the latest result, so an archive does not age.
const newFor = 24 * time.Hour

// Source is a run, a nightly run or a hunt.
type Source struct {
	Path string // its directory, with slashes
	Link string // the address of its page
	When time.Time
}

// An Occurrence is a failing run. In a nightly run or a hunt, it stands for all runs that failed in the same way.
type Occurrence struct {
	Source
	Keys     []ledger.Key // at least one, the most serious first
	Test     *results.Test
	Reason   string
	Runs     int
	Settings []string // of all its runs, if a nightly run recorded them
	Steps    []string
	// Name, Acceptance and Commit come from its nightly run, and may be empty.
	Name, Acceptance, Commit string

	expected     bool
	fresh, known bool      // what its nightly run or hunt reported, if anything
	cause        huntCause // zero outside hunts
	series       string    // the parent directory of its nightly run, if it has one
}

// huntCause identifies a group of violations in the report of a hunt.
type huntCause struct {
	hunt  string
	group int
}

// Claim returns the most serious broken claim, or "" if the run itself failed.
func (o *Occurrence) Claim() checkers.Claim { return o.Keys[0].Claim }

// Code returns the code of the most serious violation, if it was recorded.
func (o *Occurrence) Code() checkers.Code { return o.Keys[0].Code }

// A Failure is the occurrences that have one claim and cause.
type Failure struct {
	Status      Status
	Occurrences []*Occurrence // the oldest first
	Returned    bool          // it occurred again after it had counted as fixed
	Evidence    []Evidence    // the passes since the last occurrence, whether or not they suffice

	identities []campaign.Identity // those that it was the first to have
}

func (f *Failure) last() time.Time { return f.Occurrences[len(f.Occurrences)-1].When }

// admits reports whether an occurrence has the failure's subject, and is expected if the failure is.
func (f *Failure) admits(o *Occurrence) bool {
	first := f.Occurrences[0]
	a, b := first.Test.Subject, o.Test.Subject // The first release recorded none.
	return first.expected == o.expected && (a == b || a == "" || b == "")
}

// assign adds an occurrence to the latest failure with one of its keys, or to a new one if it has a new key.
func assign(all []*Failure, o *Occurrence) []*Failure {
	var byKey, byCause *Failure
	unseen := xslices.Map(o.Keys, func(k ledger.Key) campaign.Identity { return campaign.IdentityOf(k, o.Test) })

	sameCause := func(x *Occurrence) bool { return x.cause == o.cause }
	for _, f := range all {
		if !f.admits(o) {
			continue
		}
		has := func(id campaign.Identity) bool { return !id.IsNew(f.identities) }
		if slices.ContainsFunc(unseen, has) {
			byKey, unseen = f, slices.DeleteFunc(unseen, has)
		}
		if o.cause != (huntCause{}) && slices.ContainsFunc(f.Occurrences, sameCause) {
			byCause = f
		}
	}
	f := byKey
	if len(unseen) > 0 {
		f = byCause
	}
	if o.Name != "" {
		f = byName(all, o, byKey)
	}
	if f == nil {
		f = new(Failure)
		all = append(all, f)
	}
	f.Occurrences = append(f.Occurrences, o)
	f.identities = append(f.identities, unseen...)
	return all
}

// byName returns the failure that a nightly run has identified. It may continue a similar one that has no name yet.
func byName(all []*Failure, o *Occurrence, similar *Failure) *Failure {
	for _, f := range all {
		for _, x := range f.Occurrences {
			switch {
			case x.Name == "" || x.series != o.series:
			case x.Name == o.Name:
				return f
			case f == similar:
				similar = nil
			}
		}
	}
	return similar
}

// isClosed reports whether a nightly run has closed the failure of an occurrence.
func (l *Log) isClosed(o *Occurrence) bool {
	return slices.ContainsFunc(l.nights, func(n night) bool {
		return path.Dir(n.Path) == o.series && slices.Contains(n.summary.Closed, o.Name)
	})
}

// Log collects what failed and what passed. The zero value is empty.
type Log struct {
	occurrences []*Occurrence
	passes      passIndex
	nights      []night
	latest      time.Time
}

// Failures returns the failures by status, and within a status the latest first.
func (l *Log) Failures() (all []*Failure) {
	slices.SortStableFunc(l.occurrences, func(a, b *Occurrence) int { return a.When.Compare(b.When) })
	for _, o := range l.occurrences {
		all = assign(all, o)
	}
	for _, f := range all {
		l.classify(f)
	}
	slices.SortStableFunc(all, func(a, b *Failure) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), b.last().Compare(a.last()))
	})
	return all
}

func (l *Log) classify(f *Failure) {
	if f.Occurrences[0].expected {
		f.Status = Expected
		return
	}
	var (
		tests        failingTests
		since        time.Time
		known, fixed bool
	)
	for i, o := range f.Occurrences {
		known = !fixed && !o.fresh && (known || o.known)
		if i == 0 || fixed || o.fresh {
			since, f.Returned = o.When, fixed
		}
		until := l.latest
		if i+1 < len(f.Occurrences) {
			until = f.Occurrences[i+1].When
		}
		tests.add(o, l)
		f.Evidence, fixed = tests.evidence(o.When, until)
	}
	switch {
	case fixed, l.isClosed(f.Occurrences[len(f.Occurrences)-1]):
		f.Status = Fixed
	case f.Occurrences[len(f.Occurrences)-1].Acceptance != "":
		f.Status = Accepted
	case known || l.latest.Sub(since) >= newFor:
		f.Status = Known
	}
}
