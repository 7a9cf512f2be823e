package weak

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A read confirms a write if the write is its only source, or if it was called after the write was called
// and returned the write's value. A value comes back if all sources of a read precede an acknowledged
// write, and both that write and a read that confirms it precede the read. Such a read is stale, so a
// regular register has none. The check takes O(n log n).

// NoComebacksWith checks that no value comes back after a write of another value.
func NoComebacksWith(opts verdict.Options) verdict.Checker { return noComebacks.checker(opts) }

var noComebacks = comebackRule{
	claim: verdict.NoComebacks, anomaly: code.RevertedWrite,
	change:   "replacement",
	untested: "no read observed an acknowledged replacement of a value",
}

// NoResurrectionsWith checks that no value comes back after a delete.
func NoResurrectionsWith(opts verdict.Options) verdict.Checker { return noResurrections.checker(opts) }

var noResurrections = comebackRule{
	claim: verdict.NoResurrections, anomaly: code.Resurrection, deletes: true,
	change:   "deletion",
	untested: "no read observed an acknowledged deletion",
}

type comebackRule struct {
	claim    verdict.Claim
	anomaly  code.Code
	deletes  bool   // the replacing writes are the deletes, and otherwise all others
	change   string // the noun for such a write
	untested string

	// observedSuffices makes a write of unknown outcome count as complete once a read has confirmed it. The claim does
	// not require that, because a regular register may show such a write to some reads and hide it from later ones.
	observedSuffices bool
}

func (c comebackRule) held() string {
	return fmt.Sprintf("none returned an acknowledged value after its %s was acknowledged and observed", c.change)
}

func (c comebackRule) checker(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if view.SeveralValues(in.History) {
			return checkListings(in, c.claim, opts, c.held(), c.staysRemoved)
		}
		if why := unfitForRegisters(in.History); why != "" {
			return view.Unsuitable(c.claim, why)
		}
		res := c.checkRegisters(in, opts)
		if res.Verdict != verdict.Broken {
			res.Reason += c.describeAllowed(in, opts)
		}
		return res
	}
}

func (c comebackRule) checkRegisters(in verdict.Input, opts verdict.Options) verdict.Result {
	origin, _ := in.Common(view.RetimedKey{History: in.History}, func() any { return nil }).(view.Retimed)
	found := registersOf(in, opts).tally(func(r *register) tally { return c.check(r, origin) })
	return together(in.History, c.claim, found, "read", c.held(), c.untested)
}

// describeAllowed reports the values that came back, but that an unknown outcome excuses, as the end of a reason.
func (c comebackRule) describeAllowed(in verdict.Input, opts verdict.Options) string {
	unknownWrite := func(o history.Op) bool { return o.Outcome == history.Info && !o.F.ReadOnly() }
	if !slices.ContainsFunc(in.History.Ops, unknownWrite) {
		return ""
	}

	c.observedSuffices = true
	strict := c.checkRegisters(in, opts)
	if strict.Violations == 0 {
		return ""
	}
	return fmt.Sprintf("; %s did return a value after its %s was observed, first on %s, but the write or the %[2]s "+
		"has an unknown outcome: this claim allows that, and linearizable does not",
		textfmt.Plural(strict.Violations, "read"), c.change, view.KeyText(in.History, strict.Key))
}

func (c comebackRule) check(r *register, origin view.Retimed) (t tally) {
	var replacing []overwrite
	for i, a := range r.accesses {
		if a.wrote && (r.values[a.value] == history.Nil) == c.deletes && (a.acknowledged || c.observedSuffices) {
			replacing = append(replacing, overwrite{call: r.At(i).Call, since: history.Never, place: int32(i)})
		}
	}
	if len(replacing) == 0 {
		return t
	}
	confirmedBy := confirmations(r, origin)
	for i := range replacing {
		w := &replacing[i]
		read := confirmedBy[w.place]
		if read == none {
			continue
		}
		w.since = r.op(read).Return
		if r.acknowledged(w.place) {
			w.since = max(w.since, r.op(w.place).Return)
		}
	}
	replacing = slices.DeleteFunc(replacing, func(w overwrite) bool { return w.since == history.Never })
	over := newOverwrites(replacing)
	now := overwriteCursor{all: over}
	_, firstConfirmed := over.of(&r.of(initially)[0])
	for i := range r.places() {
		from := r.observed(i)
		if len(from) == 0 || r.op(i).Call <= firstConfirmed {
			continue
		}
		t.checked++
		source := *from.newest()
		if c.observedSuffices && len(from) == 1 && source.end == history.Never {
			source.end = r.op(confirmedBy[source.place]).Return // At least this read confirms its only source.
		}
		if !now.obsolete(&source, r.op(i).Call) {
			continue
		}
		t.add(r.Key, func() (code.Code, []int, string) {
			newer, _ := over.of(&source)
			old, observer := source.place, confirmedBy[newer]
			why := fmt.Sprintf("%s saw %s, although %s had replaced it and %s had observed that",
				r.describe(i), r.describe(old), r.describe(newer), r.describe(observer))
			return c.anomaly, r.proof(i, old, newer, observer), why
		})
	}
	return t
}

// confirmations returns, by the place of a write, the confirming read that returned first, or none.
func confirmations(r *register, origin view.Retimed) []int32 {
	first := slices.Repeat([]int32{none}, r.Len())
	offer := func(w *write, read int32) {
		if w.initial() || read == none {
			return
		}
		if other := first[w.place]; other == none || r.op(read).Return < r.op(other).Return {
			first[w.place] = read
		}
	}
	for i := range r.places() {
		from := r.observed(i)
		if len(from) > 1 {
			from = from[:sort.Search(len(from), func(k int) bool {
				return !from[k].initial() && origin.RecordedAfter(r.Index(int(from[k].place)), r.Index(int(i)))
			})]
		}
		if len(from) > 0 {
			offer(&from[len(from)-1], i)
		}
	}
	// A read that confirms a write also confirms the earlier writes of its value.
	for number := range int32(len(r.values)) {
		same := r.of(number)
		for k := len(same) - 1; k > 0; k-- {
			offer(&same[k-1], first[same[k].place])
		}
	}
	return first
}
