package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
)

// MonotonicReadsWith checks monotonic-reads: each read can be given one of its sources, so that none is
// older than that of an earlier read of the key in its session. It takes O(n log n).
func MonotonicReadsWith(opts SessionOptions) verdict.Checker {
	return sessionChecker(verdict.MonotonicReads, opts, func(index *registerIndex, b verdict.Budget) verdict.Result {
		sum := func(rule func(*register) tally) verdict.Result {
			return together(index.h, verdict.MonotonicReads, index.tally(rule), "read",
				"none older than an earlier read of its session", "no session read a key twice")
		}
		if opts.Order != SessionOrder {
			return sum(monotonicReads)
		}
		return index.decide(opts.Order, b, func(attribute attributor) verdict.Result {
			return sum(func(r *register) tally { return monotonicReadsByWriter(r, attribute(r)) })
		})
	})
}

// advance is a read that observed a later write than its session had observed before.
type advance struct {
	read, write int32
	// cause is the index of the advance that rules out the read's earlier sources, or none if it has none.
	cause int32
}

// monotonicReads checks one key in real-time order. A source constrains later reads only by the time of
// its call, so the first source that is new enough is always the best choice.
func monotonicReads(r *register) (t tally) {
	type position struct {
		call    int64 // of the latest write that the session has observed
		advance int32
		hasRead bool
	}
	positions := slices.Repeat([]position{{call: view.Beginning, advance: none}}, r.sessions)
	advances := make([]advance, 0, r.Len()+1-len(r.writes))
	for i := range r.places() {
		from := r.observed(i)
		if len(from) == 0 {
			continue
		}
		p := &positions[r.session(i)]
		if p.hasRead {
			t.checked++
		}
		p.hasRead = true
		k := from.firstSince(p.call)
		if k == len(from) {
			t.addRegression(r, i, advances, p.advance)
			continue
		}
		if from[k].call <= p.call {
			continue
		}
		next := advance{read: i, write: from[k].place, cause: none}
		if k > 0 {
			next.cause = p.advance
		}
		p.call, p.advance = from[k].call, int32(len(advances))
		advances = append(advances, next)
	}
	return t
}

// addRegression counts a read whose sources are all older than the write of advances[last].
func (t *tally) addRegression(r *register, read int32, advances []advance, last int32) {
	t.add(r.Key, func() (code.Code, []int, string) {
		old, a := r.observed(read).newest().place, advances[last]
		why := fmt.Sprintf("%s saw %s, although %s had seen %s, which is newer",
			r.describe(read), r.describe(old), r.describe(a.read), r.describe(a.write))
		if a.cause != none {
			why += fmt.Sprintf("; had it seen an earlier version with that value, it would be older than %s",
				r.describe(advances[a.cause].read))
		}
		places := []int32{read, old}
		for k := last; k != none; k = advances[k].cause {
			places = append(places, advances[k].read, advances[k].write)
		}
		return code.NonMonotonicRead, r.proof(places...), why
	})
}

// monotonicReadsByWriter checks one key in session order, in which only the writes of one session compare.
func monotonicReadsByWriter(r *register, sourcesOf attribution) (t tally) {
	// The writer none stands for any writer, because the initial value is older than all writes.
	type pair struct{ reader, writer int32 }
	latest := make(map[pair]advance)
	hasRead := make([]bool, r.sessions)
	writers := r.soleWriters()
	for i := range r.places() {
		from, reader := sourcesOf(i), r.session(i)
		if len(from) == 0 {
			continue
		}
		if hasRead[reader] {
			t.checked++
		}
		hasRead[reader] = true
		sessions := pair{reader, r.session(from.newest().place)}
		before, known := latest[sessions]
		if known && SessionOrder.older(r, from, before.write) {
			t.addRegression(r, i, []advance{before}, 0)
			continue
		}
		if from[0].initial() {
			continue
		}
		next := advance{read: i, write: from[0].place, cause: none}
		latest[pair{reader, none}] = next
		if writers.sole(from) && (!known || next.write > before.write) {
			latest[sessions] = next
		}
	}
	return t
}
