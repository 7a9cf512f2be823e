package ledger

import (
	"cmp"
	"sort"

	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// Key identifies a failure in a campaign. A run that breaks several claims has several.
type Key struct {
	Setting string `json:"setting,omitempty"`
	failure.Kind
}

// KeyOf returns the key of a failure. One with a detail, such as a panic, is the same in every setting.
func KeyOf(setting string, kind failure.Kind) Key {
	if kind.Detail != "" {
		setting = ""
	}
	return Key{setting, kind}
}

func (k Key) compare(other Key) int {
	return cmp.Or(k.Kind.Compare(other.Kind), cmp.Compare(k.Setting, other.Setting))
}

// Covers reports whether other is this failure, which an earlier release may have stored incompletely.
func (k Key) Covers(other Key) bool {
	return k.Kind.Covers(other.Kind) && (other.Setting == "" || k.Setting == other.Setting)
}

// Same is like Covers, for two keys of which either may come from an earlier release.
func (k Key) Same(other Key) bool { return k.Covers(other) || other.Covers(k) }

// Example refers to a run, and says what it showed.
type Example struct {
	Number int    `json:"number"`
	Run    string `json:"run"`
	Reason string `json:"reason"`
	// Remedy is that of an undecided run; see checkers.Result.Remedy.
	Remedy string `json:"remedy,omitempty"`
	// Where is the directory or the command of a run with an excuse or an anomaly.
	Where string `json:"where,omitempty"`
}

func (e Example) compareRuns(other Example) int {
	return cmp.Or(cmp.Compare(e.Number, other.Number), cmp.Compare(e.Run, other.Run))
}

// earlier returns the example of the earlier run. The zero value is no example.
func (e Example) earlier(other Example) Example {
	switch {
	case other == Example{}:
		return e
	case e == Example{}, cmp.Or(other.compareRuns(e), cmp.Compare(other.Reason, e.Reason), cmp.Compare(other.Remedy+other.Where, e.Remedy+e.Where)) < 0:
		return other
	}
	return e
}

// Failure counts the runs that had a failure.
type Failure struct {
	Runs  int     `json:"runs"`
	First Example `json:"first"`
}

func (f Failure) merge(other Failure) Failure {
	return Failure{f.Runs + other.Runs, f.First.earlier(other.First)}
}

// Case is a failure of an earlier campaign, and the name under which it was saved.
type Case struct {
	Key
	Name string `json:"name"`
}

func (c Case) compare(other Case) int {
	return cmp.Or(c.Key.compare(other.Key), cmp.Compare(c.Name, other.Name))
}

// Recheck is the evidence that a case is fixed.
type Recheck struct {
	// Held counts the repetitions and variations of the case that held its claim.
	Held int `json:"held,omitempty"`
	// Needed is how many of them make it unlikely that the failure remains. It is 0 if that is not known.
	Needed int `json:"needed,omitempty"`
}

func (r Recheck) merge(other Recheck) Recheck {
	return Recheck{r.Held + other.Held, max(r.Needed, other.Needed)}
}

// Sufficient reports whether enough runs held.
func (r Recheck) Sufficient() bool { return r.Needed > 0 && r.Held >= r.Needed }

// PassesNeeded returns how many passes in real time show that a failure is fixed, if nobody measured its
// rate and it is only known to have occurred in some recorded runs. It returns 0 if it is too rare for that.
func PassesNeeded(failed, runs int) int {
	// Campaigns save only failing runs, which overstates the rate, so a few passes never suffice.
	const fewest, most, risk = 20, 100_000, 0.05
	n := sort.Search(most, func(n int) bool { return n >= fewest && confidence.AsFew(0, n, failed, runs) < risk })
	if n == most {
		return 0
	}
	return n
}

// QuietNights returns in how many nightly runs in a row a failure must be absent to count as fixed, if it is too rare
// for one [Recheck] to show that. A mistake costs little, because a failure that returns is announced.
func QuietNights(simulated bool) int {
	if simulated {
		return 3
	}
	return 7
}

// Know enters a known failure, with any evidence that it is fixed.
func (l *Ledger) Know(c Case, r Recheck) { l.Cases.add(c, r) }

// IsNew reports whether a failure is none of the known ones.
func (l *Ledger) IsNew(k Key) bool {
	for c := range l.Cases {
		if c.Covers(k) {
			return false
		}
	}
	return true
}

// Standing is what became of a known failure.
type Standing string

const (
	StillFailing  Standing = "still failing"
	NotReproduced Standing = "not reproduced" // it stays known
	Fixed         Standing = "fixed"
)

// Standing returns what the campaign has shown about a known failure.
func (l *Ledger) Standing(c Case) Standing {
	for k := range l.Failures {
		if c.Covers(k) {
			return StillFailing
		}
	}
	if l.Cases[c].Sufficient() {
		return Fixed
	}
	return NotReproduced
}
