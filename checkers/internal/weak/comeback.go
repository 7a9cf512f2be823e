package weak

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A read confirms a write if the write is its only source, or if it was called after the write was called
// and returned the write's value. A value comes back if all sources of a read precede an acknowledged
// write, and both that write and a read that confirms it precede the read. Such a read is stale, so a
// regular register has none. The check takes O(n log n).

// NoComebacksWith checks that no value comes back after a write of another value.
func NoComebacksWith(opts verdict.Options) verdict.Checker { return noComebacks.checker(opts) }

var noComebacks = comebackRule{
	claim: verdict.NoComebacks, anomaly: code.RevertedWrite,
	held:     "none returned a value after its replacement was observed",
	untested: "no read observed a replaced value, so none could reappear",
}

// NoResurrectionsWith checks that no value comes back after a delete.
func NoResurrectionsWith(opts verdict.Options) verdict.Checker { return noResurrections.checker(opts) }

var noResurrections = comebackRule{
	claim: verdict.NoResurrections, anomaly: code.Resurrection, deletes: true,
	held:     "none returned a value after its deletion was observed",
	untested: "no read observed a deletion, so no deleted value could reappear",
}

type comebackRule struct {
	claim          verdict.Claim
	anomaly        code.Code
	deletes        bool // the replacing writes are the deletes, and otherwise all others
	held, untested string
}

func (c comebackRule) checker(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if view.SeveralValues(in.History) {
			return checkListings(in, c.claim, opts, c.held, c.staysRemoved)
		}
		if why := unfitForRegisters(in.History); why != "" {
			return view.Unsuitable(c.claim, why)
		}
		origin, _ := in.Common(view.RetimedKey{History: in.History}, func() any { return nil }).(view.Retimed)
		found := registersOf(in, opts).tally(func(r *register) tally { return c.check(r, origin) })
		return together(in.History, c.claim, found, "read", c.held, c.untested)
	}
}

func (c comebackRule) check(r *register, origin view.Retimed) (t tally) {
	var replacing []overwrite
	for i, a := range r.accesses {
		if a.wrote && (r.values[a.value] == history.Nil) == c.deletes && r.acknowledged(int32(i)) {
			replacing = append(replacing, overwrite{call: r.At(i).Call, since: history.Never, place: int32(i)})
		}
	}
	if len(replacing) == 0 {
		return t
	}
	confirmedBy := confirmations(r, origin)
	for i := range replacing {
		w := &replacing[i]
		if read := confirmedBy[w.place]; read != none {
			w.since = max(r.op(w.place).Return, r.op(read).Return)
		}
	}
	replacing = slices.DeleteFunc(replacing, func(w overwrite) bool { return w.since == history.Never })
	over := newOverwrites(replacing)
	now := overwriteCursor{all: over}
	_, firstConfirmed := over.of(&r.of(initially)[0])
	for i := range r.places() {
		from := r.sources(i)
		if len(from) == 0 || r.op(i).Call <= firstConfirmed {
			continue
		}
		t.checked++
		if !now.obsolete(from.newest(), r.op(i).Call) {
			continue
		}
		t.add(r.Key, func() (code.Code, []int, string) {
			newer, _ := over.of(from.newest())
			old, observer := from.newest().place, confirmedBy[newer]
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
		from := r.sources(i)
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
