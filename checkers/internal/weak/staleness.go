package weak

import (
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
)

// How stale reads were: distributions, not verdicts.
//
//   - k-staleness: how many versions behind a read was, at least. It counts the
//     writes that had been acknowledged before the read began and that began
//     after all its sources had ended. 0: it was current.
//   - Δ-staleness: for how long, at least, the value had been out of date when
//     the read began: since the first of those writes was acknowledged.
//
// Sources: P. Bailis et al., "Probabilistically bounded staleness for practical
// partial quorums", VLDB 2012 (k-staleness and t-visibility); W. Golab, X. Li and
// M. Shah, "Analyzing consistency properties for fun and profit", PODC 2011 (Δ).
// Both count only what is certain in real time, so they are lower bounds, and a
// regular register has 0 in both. O(n log n).

// Staleness is how stale the reads of a history were.
type Staleness struct {
	Reads int
	// Stale is how many were not current, with its interval.
	Stale *verdict.Rate
	// Versions is of all reads, Age of the stale ones in milliseconds.
	Versions, Age verdict.Figure
}

// MeasureStaleness measures all reads of a history of registers; false if it is
// of something else, or has no reads.
func MeasureStaleness(h *history.History, opts verdict.Options) (Staleness, bool) {
	if unfitForRegisters(h) != "" {
		return Staleness{}, false
	}
	s := stalenessOf(allLags(registersOf(verdict.Input{History: h}, opts)))
	return s, s.Reads > 0
}

// allLags measures the reads of each key.
func allLags(index *registerIndex) [][]lag {
	return parallel.Map(len(index.keys), view.Shares, func(i int) []lag { return lagsOf(&index.keys[i]) })
}

func stalenessOf(lags [][]lag) Staleness {
	var versions, age []int64
	for _, key := range lags {
		for i := range key {
			versions = append(versions, key[i].versions)
			if key[i].age >= 0 {
				age = append(age, key[i].age)
			}
		}
	}
	return Staleness{
		Reads: len(versions), Stale: verdict.RateOf(len(age), len(versions), "read"),
		Versions: verdict.FigureOf("versions behind", "versions", versions, 1),
		Age:      verdict.FigureOf(verdict.OutOfDateFor, "ms", age, 1e6),
	}
}

// lag is the staleness of one read.
type lag struct {
	call     int64 // of the read
	last     int64 // the end of its newest source
	age      int64 // for how long that source had been obsolete, in nanoseconds; -1 if it was not
	versions int64 // how many newer writes had been acknowledged
	read     int32
	newer    int32 // the first of those writes
}

// lagsOf measures the reads of a key, and orders them by call.
func lagsOf(r *register) []lag {
	over := newOverwrites(r.acknowledgements())
	var lags []lag
	anyStale := false
	for i := range r.places() {
		from := r.observed(i)
		if len(from) == 0 {
			continue
		}
		newer, since := over.of(from.newest())
		l := lag{call: r.op(i).Call, last: from.newest().end, age: -1, read: i, newer: newer}
		if since < l.call {
			l.age = r.h.RecordedTime(l.call) - r.h.RecordedTime(since)
			anyStale = true
		}
		lags = append(lags, l)
	}
	sortByTime(lags, func(l lag) int64 { return l.call })
	if anyStale {
		countVersions(r, over, lags)
	}
	return lags
}

// acknowledgementsByReturn lists the acknowledged writes in the order in which they returned.
func (r *register) acknowledgementsByReturn() []overwrite {
	all := r.acknowledgements()
	sortByTime(all, func(w overwrite) int64 { return w.since })
	return all
}

// countVersions counts, for each stale read, the acknowledged writes between its newest source and itself.
// The writes that precede the read are kept in a Fenwick tree, by the rank of their call.
func countVersions(r *register, over overwrites, lags []lag) {
	writes := r.acknowledgementsByReturn()
	tree := make([]int64, len(over)+1)
	preceding := 0
	for i := range lags {
		l := &lags[i]
		for ; preceding < len(writes) && writes[preceding].since < l.call; preceding++ {
			for k := over.calledBy(writes[preceding].call); k < len(tree); k += k & -k {
				tree[k]++
			}
		}
		if l.age < 0 {
			continue
		}
		l.versions = int64(preceding)
		for k := over.calledBy(l.last); k > 0; k -= k & -k {
			l.versions -= tree[k]
		}
	}
}
