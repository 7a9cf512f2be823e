package feed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/history"
)

// mention is a revision that an operation reported.
type mention struct {
	revision int64
	op       int
}

// mentions returns the highest revision of each acknowledged write and each response, by time of return.
func (a *analysis) mentions() (all []mention) {
	for _, w := range a.writes {
		if w.outcome == history.OK {
			all = append(all, mention{w.revision, w.op})
		}
	}
	for _, s := range a.streams {
		for _, r := range s.responses {
			highest := r.Progress
			for _, e := range r.Events {
				highest = max(highest, e.Revision)
			}
			all = append(all, mention{highest, r.op})
		}
	}
	slices.SortStableFunc(all, func(x, y mention) int { return cmp.Compare(a.h.Ops[x.op].Return, a.h.Ops[y.op].Return) })
	return all
}

// checkRevisions decides monotonic-revisions: each write has a revision of its own, above all that were
// reported before it began.
func (a *analysis) checkRevisions(t *tally) {
	mentions, highest := a.mentions(), mention{op: none}
	for _, w := range a.writes {
		for ; len(mentions) > 0 && !a.began(w, mentions[0].op); mentions = mentions[1:] {
			if mentions[0].revision > highest.revision {
				highest = mentions[0]
			}
		}
		regression := func(revision int64) (string, []int) {
			why := fmt.Sprintf("a write of %s got revision %d, but %s had seen revision %d before it began",
				a.process(w.op), revision, a.process(highest.op), highest.revision)
			return why, []int{highest.op, w.seenBy}
		}
		for _, revision := range w.possible {
			if revision <= highest.revision {
				t.exclude(placement{w, revision}, w.op, code.RevisionRegression,
					func() (string, []int) { return regression(revision) })
			}
		}
		if w.revision == 0 {
			continue
		}
		t.checked++
		switch owners := a.owners[w.revision]; {
		case w.outcome == history.OK && owners[0] != w:
			t.add(w.op, code.ReusedRevision, func() (string, []int) {
				other := owners[0].op
				why := fmt.Sprintf("writes of %s and %s both got revision %d",
					a.process(other), a.process(w.op), w.revision)
				return why, []int{other}
			})
		case w.revision <= highest.revision:
			t.add(w.op, code.RevisionRegression, func() (string, []int) { return regression(w.revision) })
		}
	}
	if t.checked < 2 && t.violations == 0 {
		t.checked = 0
	}
}
