package feed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// checkReads decides revision-reads: each read returns the last change of its key up to its revision, and
// that write had begun. One placement of the writes of unknown outcome must explain all reads.
func (a *analysis) checkReads(t *tally) {
	t.checked = len(a.reads)
	owned := slices.Sorted(maps.Keys(a.owners))
	var open []read // those whose explanation depends on placements
	for _, r := range a.reads {
		last, settled := a.lastChange(r)
		switch explained := a.returns(r, last); {
		case explained && settled:
		case explained || a.mayFollow(r, last, owned):
			open = append(open, r)
		default:
			t.add(r.op, code.WrongRevisionRead, func() (string, []int) { return a.describeRead(r, last) })
		}
	}
	if t.violations == 0 && open != nil {
		a.searchReads(t, open)
	}
}

// lastChange returns the last certain change that a read covers, or the zero entry. It is settled if its
// writer is known and no tentative change follows.
func (a *analysis) lastChange(r read) (last entry, settled bool) {
	settled = true
	for _, e := range slices.Backward(upTo(a.byKey[r.key], r.at)) {
		if !e.tentative {
			return e, settled && len(a.fitting[e.Revision]) < 2
		}
		settled = false
	}
	return entry{}, settled
}

// returns reports whether a read can have returned a change.
func (a *analysis) returns(r read, e entry) bool {
	return e.Value == r.value && (e.by == nil || a.began(e.by, r.op))
}

// change returns the change that a read observed.
func (r read) change() watch.Change {
	return watch.Change{Key: r.key, Value: r.value, Delete: r.value == ""}
}

// mayFollow reports whether a write of unknown outcome can have made a read's value after the last change.
// The revisions in owned are taken.
func (a *analysis) mayFollow(r read, last entry, owned []int64) bool {
	ownedUpTo := func(revision int64) int64 {
		return int64(sort.Search(len(owned), func(i int) bool { return owned[i] > revision }))
	}
	hasGap := r.at-last.Revision > ownedUpTo(r.at)-ownedUpTo(last.Revision)
	return hasGap && slices.ContainsFunc(a.makers[r.change()], func(w *write) bool {
		between := last.Revision < w.revision && w.revision <= r.at
		return w.outcome == history.Info && a.began(w, r.op) && (w.revision == 0 || between)
	})
}

func (a *analysis) readText(r read) string {
	return fmt.Sprintf("%s read %s from %s at revision %d", a.process(r.op), watchop.ValueText(r.value), r.key, r.at)
}

func (a *analysis) describeRead(r read, last entry) (why string, ops []int) {
	why = a.readText(r) + ", but "
	if makers := a.makers[r.change()]; len(makers) == 1 && r.value != "" && makers[0].outcome == history.OK {
		ops = append(ops, makers[0].op)
	}
	switch {
	case last.by == nil:
		return why + "the key had no value until then", ops
	case last.Value == r.value:
		return why + "that write had not begun", last.proof()
	}
	return why + "the last change until then was " + last.Event.String(), append(ops, last.proof()...)
}

// searchWork bounds the steps of a [readSearch], in addition to a few per read.
const searchWork = 1 << 20

// readSearch places writes of unknown outcome by backtracking.
type readSearch struct {
	*analysis
	readsOf   map[string][]read // by revision
	writers   map[int64]*write
	revisions map[*write]int64
	added     map[string][]entry // the changes of the placed writes
	work      int                // steps left

	failed read  // the read that the search last found unexplained
	proof  []int // the operations involved in dead ends
}

func (a *analysis) searchReads(t *tally, open []read) {
	var phantoms tally
	a.checkPhantoms(&phantoms)
	if phantoms.violations > 0 {
		t.undecided = "some reads depend on writes of unknown outcome, and those writes cannot explain the events"
		return
	}
	s := readSearch{analysis: a, readsOf: map[string][]read{}, writers: map[int64]*write{},
		revisions: map[*write]int64{}, added: map[string][]entry{}, work: searchWork + 8*len(a.reads)}
	for _, r := range slices.SortedStableFunc(slices.Values(a.reads), byRevision) {
		s.readsOf[r.key] = append(s.readsOf[r.key], r)
	}
	slices.SortStableFunc(open, byRevision)
	switch {
	case s.explain(open, func() bool { return s.assign(a.ambiguous) }):
	case s.work < 0:
		t.undecided = "the search for the revisions of the writes of unknown outcome gave up: " + a.readText(s.failed)
	default:
		t.add(s.failed.op, code.WrongRevisionRead, func() (string, []int) {
			return a.readText(s.failed) + ", but no choice of revisions for the writes of unknown outcome " +
				"explains this together with the other reads and events", s.proof
		})
	}
}

func byRevision(x, y read) int { return cmp.Compare(x.at, y.at) }

// explain reports whether further placements explain some reads in a way that lets the rest succeed.
func (s *readSearch) explain(reads []read, rest func() bool) bool {
	i := slices.IndexFunc(reads, func(r read) bool { return !s.returns(r, s.current(r)) })
	if i < 0 {
		return rest()
	}
	r, last := reads[i], s.current(reads[i])
	s.failed = r
	next := func() bool { return s.explain(reads[i+1:], rest) }
	for _, w := range s.unknown[r.key] {
		if !w.allows(r.change()) || !s.began(w, r.op) {
			continue
		}
		for revision := r.at; revision > last.Revision && s.work >= 0; revision-- {
			if s.try(placement{w, revision}, []watch.Change{r.change()}, next) {
				return true
			}
		}
	}
	s.proof = append(append(s.proof, r.op), s.evidence(last.Revision)...)
	return false
}

// assign reports whether each of some ambiguous revisions can have a writer.
func (s *readSearch) assign(revisions []int64) bool {
	if len(revisions) == 0 {
		return true
	}
	var seen []watch.Change
	for _, sighting := range s.sightings[revisions[0]] {
		seen = append(seen, sighting.Change)
	}
	return slices.ContainsFunc(s.fitting[revisions[0]], func(w *write) bool {
		return s.work >= 0 && s.try(placement{w, revisions[0]}, seen, func() bool { return s.assign(revisions[1:]) })
	})
}

// try reports whether a placement that includes some changes explains the reads that it affects, and lets the
// rest succeed. Otherwise it undoes the placement.
func (s *readSearch) try(p placement, changes []watch.Change, rest func() bool) bool {
	s.work--
	if s.available(p) {
		writer, revision := s.writers[p.revision], s.revisions[p.by]
		s.writers[p.revision], s.revisions[p.by] = p.by, p.revision
		changes = slices.Concat(changes, p.by.must)
		var affected []read
		for _, c := range changes {
			e := entry{Event: watch.Event{Change: c, Revision: p.revision}, by: p.by}
			s.added[c.Key] = append(s.added[c.Key], e)
			affected = append(affected, s.readers(e)...)
		}
		if s.explain(affected, rest) {
			return true
		}
		for _, c := range changes {
			s.added[c.Key] = s.added[c.Key][:len(s.added[c.Key])-1]
		}
		s.writers[p.revision], s.revisions[p.by] = writer, revision
	}
	s.proof = append(s.proof, p.by.op)
	s.proof = append(s.proof, s.evidence(p.revision)...)
	s.proof = append(s.proof, s.evidence(p.by.revision)...)
	return false
}

// available reports whether a placement agrees with the log and with the earlier placements.
func (s *readSearch) available(p placement) bool {
	if revision := cmp.Or(p.by.revision, s.revisions[p.by]); revision != 0 {
		return revision == p.revision
	}
	fits := s.sightings[p.revision] == nil || slices.Contains(s.fitting[p.revision], p.by)
	return fits && s.owners[p.revision] == nil && s.writers[p.revision] == nil
}

// readers returns the reads for which no certain change hides an entry.
func (s *readSearch) readers(e entry) []read {
	reads := s.readsOf[e.Key]
	first, _ := slices.BinarySearchFunc(reads, read{at: e.Revision}, byRevision)
	reads = reads[first:]
	return reads[:sort.Search(len(reads), func(i int) bool {
		last, _ := s.lastChange(reads[i])
		return last.Revision > e.Revision
	})]
}

// current returns the last change that a read covers under the placements so far.
func (s *readSearch) current(r read) entry {
	s.work--
	last, _ := s.lastChange(r)
	for _, e := range s.added[r.key] {
		if last.Revision <= e.Revision && e.Revision <= r.at {
			last = e
		}
	}
	return last
}
