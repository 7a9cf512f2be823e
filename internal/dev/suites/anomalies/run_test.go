package anomalies

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

type op = history.Op

const (
	unwritten history.Value = 1 << 40 // no workload writes it
	outsider  int32         = 1000    // the first process that no workload uses
)

// A run is a copy of a recorded run, in which an anomaly is planted.
type run struct {
	checkers.Input
	options  checkers.JudgeOptions
	inserted []op // not yet in the history
}

func (r *run) clone() *run {
	c, h := *r, *r.History
	h.Ops = slices.Clone(h.Ops)
	h.Keys, h.Texts = slices.Clip(h.Keys), slices.Clip(h.Texts)
	h.Lists, h.Txns = slices.Clip(h.Lists), slices.Clip(h.Txns)
	c.History = &h
	return &c
}

// check adds the inserted operations to the history, and checks it.
func (r *run) check(claims []checkers.Claim) []checkers.Result {
	h := *r.History
	h.Ops = slices.Concat(h.Ops, r.inserted)
	slices.SortStableFunc(h.Ops, func(a, b op) int { return cmp.Compare(a.Call, b.Call) })
	in := r.Input
	in.History = &h
	return checkers.Check(in, claims, checkers.Budget{}, r.options)
}

// insert adds successful operations of a process, one after the other, within nanoseconds after a time.
func (r *run) insert(after int64, process int32, ops ...op) {
	for _, o := range ops {
		o.Call, o.Return, o.Process, o.Outcome = after+1, after+2, process, history.OK
		r.inserted = append(r.inserted, o)
		after = o.Return
	}
}

// find returns the first successful operation that matches, or nil.
func (r *run) find(match func(*op) bool) *op {
	for i := range r.History.Ops {
		if o := &r.History.Ops[i]; o.Outcome == history.OK && match(o) {
			return o
		}
	}
	return nil
}

// before returns the last successful operation on the key of o that matches and precedes o, or nil.
func (r *run) before(o *op, match func(*op) bool) *op {
	for i := range slices.Backward(r.History.Ops) {
		if p := &r.History.Ops[i]; p.Key == o.Key && p.Return < o.Call && p.Outcome == history.OK && match(p) {
			return p
		}
	}
	return nil
}

// isolated reports whether no other operation on the key or of the process is within a microsecond of o.
func (r *run) isolated(o *op) bool {
	const margin = 1000
	return r.find(func(p *op) bool {
		related := p.Key == o.Key || p.Process == o.Process
		return p != o && related && p.Call < o.Return+margin && o.Call < p.Return+margin
	}) == nil
}

func changes(o *op) bool { return !o.F.ReadOnly() }

// list returns a copy of the list that o returned, if any.
func (r *run) list(o *op) history.List {
	if o == nil || !o.F.ReturnsList() || o.Out == history.Nil {
		return nil
	}
	return slices.Clone(r.History.Lists[o.Out])
}

func (r *run) setList(o *op, l history.List) {
	o.Out = history.Value(len(r.History.Lists))
	r.History.Lists = append(r.History.Lists, l)
}

// endWith makes every replica and final read of a key show a state.
func (r *run) endWith(key int32, state harness.Replica) {
	r.Replicas, r.FinalReads = withState(r.Replicas, key, state), withState(r.FinalReads, key, state)
}

func withState(rows [][]harness.Replica, key int32, state harness.Replica) (changed [][]harness.Replica) {
	for _, row := range rows {
		row = slices.Clone(row)
		if !row[key].Elsewhere {
			row[key] = state
		}
		changed = append(changed, row)
	}
	return changed
}
