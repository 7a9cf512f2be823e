// Package etcd checks the client reports of etcd's robustness tests.
//
// Each response carries the store's revision, and each change creates exactly one revision. Answered
// requests can therefore be ordered without search: by revision, with the change before the reads.
// [Decide] first looks for responses that contradict real time or each other in this order (refute.go),
// which is valid for any part of a report. It then replays the requests on an empty store (replay.go),
// searching only for the requests of unknown outcome that created unreported revisions.
//
// Compaction, defragmentation and the existence of leases are not checked. Package feed checks the watches.
package etcd

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/monitor"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

func init() { openmodel.RegisterBuiltin(etcdreport.Model, define) }

func define() {
	model.Define(model.Spec[store, etcdreport.Request, etcdreport.Response]{
		Name:     etcdreport.Model,
		Init:     emptyStore,
		Step:     step,
		Kind:     func(in etcdreport.Request) string { return in.Type },
		ReadOnly: etcdreport.Request.ReadOnly,
		Describe: etcdreport.Describe,
	})
}

// request is an operation of the history.
type request struct {
	*history.Op
	index  int // in History.Ops
	in     etcdreport.Request
	out    *etcdreport.Response // nil if the outcome is unknown
	writes bool                 // its response shows that it made its revision
}

// reads returns the revision that an answered request looked at.
func (r *request) reads() int64 {
	switch {
	case r.writes:
		return r.out.Revision - 1
	case r.in.Range.Revision > 0:
		return r.in.Range.Revision
	}
	return r.out.Revision
}

// report is a history, decoded.
type report struct {
	answered []*request // by revision, the writer first, then by call
	unknown  []*request // that may have changed something, by call
	writers  map[int64]*request
	whole    bool // no client is missing
}

// Decide judges whether a history of the model etcd is linearizable. The Proof of a violation
// is broken as a history of its own.
//
// The verdict is unknown if the budget runs out, or if nothing contradicts but requests that
// explain a revision may be missing. With n requests on k keys at a time it takes
// O(n (k + log n)) time beside the search, which is exponential at worst.
func Decide(h *history.History, b verdict.Budget) monitor.Ruling {
	rep, err := decode(h)
	if err != nil {
		return monitor.Ruling{Code: code.Unsuitable, Why: err.Error()}
	}
	if len(rep.answered) == 0 {
		return monitor.Ruling{Code: code.NoEvidence, Why: "no response has a revision"}
	}
	known := newKnowledge(rep)
	if r := cmp.Or(rep.againstTime(), known.contradiction()); r != nil {
		return *r
	}
	return newReplay(rep, known, b).decide()
}

func decode(h *history.History) (*report, error) {
	rep := &report{writers: make(map[int64]*request), whole: slices.Equal(h.Keys, []string{etcdreport.AllClients})}
	for i := range h.Ops {
		switch r, err := requestOf(h, i); {
		case err != nil:
			return nil, fmt.Errorf("operation %d: %w", i, err)
		case r.Outcome == history.Fail || !r.in.Judged(r.out):
		case r.out != nil:
			rep.answered = append(rep.answered, r)
			if r.writes {
				rep.writers[r.out.Revision] = r
			}
		case !r.in.ReadOnly():
			rep.unknown = append(rep.unknown, r)
		}
	}
	slices.SortStableFunc(rep.answered, func(a, b *request) int {
		return cmp.Or(cmp.Compare(a.out.Revision, b.out.Revision), writerFirst(a, b))
	})
	return rep, nil
}

func writerFirst(a, b *request) int {
	switch {
	case a.writes == b.writes:
		return 0
	case a.writes:
		return -1
	}
	return 1
}

func requestOf(h *history.History, i int) (*request, error) {
	r := &request{Op: &h.Ops[i], index: i}
	if !r.F.Open() || r.Key != h.Ops[0].Key {
		return nil, fmt.Errorf("a %v on key %q is not a request from a single etcd report", r.F, h.KeyName(r.Key))
	}
	var output string
	if r.Outcome == history.OK {
		output = cmp.Or(optext.Text(h, r.Out), "{}")
	}
	var err error
	if r.in, r.out, err = etcdreport.Decode(optext.Text(h, r.Arg), output); err != nil || r.out == nil || !r.in.Judged(r.out) {
		return r, err
	}
	for n, a := range r.in.Txn.Branch(r.out.Txn.Failure) {
		r.writes = r.writes || a.Type == etcdreport.ActionPut || r.out.Txn.Results[n].Deleted > 0
	}
	return r, nil
}

func broken(c code.Code, by []*request, format string, args ...any) *monitor.Ruling {
	return &monitor.Ruling{Verdict: verdict.Broken, Code: c, Why: fmt.Sprintf(format, args...), Proof: slices.Compact(view.Sorted(indices(by)...))}
}

func indices(all []*request) []int {
	places := make([]int, len(all))
	for i, r := range all {
		places[i] = r.index
	}
	return places
}
