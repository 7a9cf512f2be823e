package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// FreshReadsWith checks no-stale-read: every read has a source w for which no acknowledged write follows w
// and precedes the read. Unlike linearizability, this lets two reads during one write disagree on whether
// it has happened. It takes O(n log n).
func FreshReadsWith(opts verdict.Options) verdict.Checker {
	return FreshReadsAmong(opts, func(*history.Op) bool { return true })
}

// FreshReadsAmong is [FreshReadsWith] for the selected reads. The other operations remain evidence:
// with siblings, a read determines what its client's next write replaces.
func FreshReadsAmong(opts verdict.Options, selected func(*history.Op) bool) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if hasListings(in.History) {
			return checkListings(in, verdict.FreshReads, opts,
				"each with every completed write, or one that replaced it", freshListing(selected))
		}
		if why := unfitForRegisters(in.History); why != "" {
			return view.Unsuitable(verdict.FreshReads, why)
		}
		// This claim is often the only one, and a key is checked faster while it is still in the cache.
		keys := view.ByKey(in.History.Ops)
		found, ages := make([]tally, len(keys)), make([]int64, len(keys))
		eachRegister(in.History, keys, opts, func(i int, r *register) { found[i], ages[i] = staleReads(r, selected) })
		res := together(in.History, verdict.FreshReads, found, "read",
			"each of a current value", "the history has no ok reads")
		if res.Verdict == verdict.Broken && slices.Max(ages) > 0 {
			res.Reason += "; maximum staleness " + view.Span(slices.Max(ages))
		}
		return res
	}
}

// staleReads checks the selected reads of one key, and returns the greatest staleness in nanoseconds.
func staleReads(r *register, selected func(*history.Op) bool) (t tally, maxAge int64) {
	over := newOverwrites(r.acknowledgements())
	now := overwriteCursor{all: over}
	for i := range r.places() {
		if !r.observes(i) || !selected(r.op(i)) {
			continue
		}
		t.checked++
		from := r.observed(i)
		if len(from) == 0 {
			t.add(r.Key, func() (code.Code, []int, string) { return r.phantom(i) })
			continue
		}
		call := r.op(i).Call
		if !now.obsolete(from.newest(), call) {
			continue
		}
		newer, since := over.of(from.newest())
		age := r.h.RecordedTime(call) - r.h.RecordedTime(since)
		maxAge = max(maxAge, age)
		t.add(r.Key, func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s saw a stale value: %s had completed %s earlier",
				r.describe(i), r.describe(newer), view.Span(age))
			return code.StaleRead, r.proof(i, newer, from.newest().place), why
		})
	}
	return t, maxAge
}

// freshListing returns the rule of no-stale-read for the selected listings.
func freshListing(selected func(*history.Op) bool) listingRule {
	rules := []listingRule{
		onlyWritten,
		noResurrections.staysRemoved,
		includesWrites(code.StaleRead, func(write, read *history.Op) bool { return write.Return < read.Call }),
		noComebacks.staysRemoved,
	}
	return func(c *causes, read int) (bool, *wrongListing) {
		if !selected(c.At(read)) {
			return false, nil
		}
		for _, rule := range rules {
			if _, v := rule(c, read); v != nil {
				return true, v
			}
		}
		return true, nil
	}
}
