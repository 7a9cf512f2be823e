package linear

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/etcd"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// checkRevisions judges a report of etcd. Unlike after a monitor no search follows an unknown
// verdict: it would take the requests of a missing client for a violation.
func checkRevisions(h *history.History, b verdict.Budget) verdict.Result {
	b.Deadline = deadlineOf(b)
	res := revisionsByIntervals(h, b)
	ties := view.TiesOf(h)
	if res.Verdict != verdict.Held || ties == nil {
		return res
	}
	// Revisions fix the order, so a violation is a pair of requests of one process.
	for relaxed := range ties.Relaxed() {
		switch r := Restored(revisionsByIntervals(relaxed.History, b.Next()), relaxed); r.Verdict {
		case verdict.Broken:
			return ByProgramOrder(r)
		case verdict.Unknown:
			return r
		}
	}
	return res
}

func revisionsByIntervals(h *history.History, b verdict.Budget) verdict.Result {
	r := etcd.Decide(h, b)
	res := verdict.Result{Claim: verdict.Linearizable, Verdict: r.Verdict, Code: r.Code, Reason: r.Why, Key: -1, Ops: r.Proof,
		Checked: len(r.Order) + len(r.Proof), Violations: models.Truth(r.Verdict == verdict.Broken)}
	if r.Verdict == verdict.Held {
		res.Reason = textfmt.Plural(res.Checked, "request") + " in revision order; compaction is not checked"
	}
	return res
}

// byRevisions returns the order of a report of etcd, without the requests that are not judged.
func (w *witness) byRevisions(steps []models.Step) ([]int, error) {
	r := etcd.Decide(w.h, w.budget)
	if r.Verdict != verdict.Held {
		return nil, errors.New(r.Why)
	}
	judged := make([]bool, len(w.h.Ops))
	for _, op := range r.Order {
		judged[op] = true
	}
	return r.Order, w.replay(slices.DeleteFunc(steps, func(s models.Step) bool { return !judged[s.Op] }), r.Order)
}
