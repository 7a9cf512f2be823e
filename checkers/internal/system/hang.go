package system

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// unserved returns the selected calls after healing that have failed since one was last served, the latest first.
func (r recovery) unserved(selected func(*history.Op) bool) (ops []int) {
	for i := range slices.Backward(r.h.Ops) {
		o := &r.h.Ops[i]
		completed := max(r.start, r.calm) <= o.Call && o.Call <= r.end && o.Return != history.Never
		if !completed || !selected(o) {
			continue
		}
		if o.Served() {
			break
		}
		ops = append(ops, i)
	}
	return ops
}

// hangs reports whether a node has stopped serving for good, beyond what chance explains. Calls that hang are few,
// so those of all kinds count together. They are compared only with similarly slow failures at the other nodes,
// because neither a quick refusal nor the hang itself shows how often a working node fails to answer.
func (r recovery) hangs(got map[serviceKind]*seen, node int) bool {
	var unserved []*history.Op
	quickest := history.Never
	for _, i := range r.unserved(func(o *history.Op) bool { return int(o.Node) == node }) {
		o := &r.h.Ops[i]
		unserved = append(unserved, o)
		quickest = min(quickest, o.Return-o.Call)
	}
	if len(unserved) == 0 || unserved[0].Return-unserved[len(unserved)-1].Call < (r.bound-r.start)/2 {
		return false
	}
	calls, failed := map[history.F]int{}, map[history.F]int{}
	for i := range r.h.Ops {
		o := &r.h.Ops[i]
		s := got[serviceOf(o)]
		if s == nil || int(o.Node) == node || o.Call < max(s.first, r.calm) || o.Return > r.end {
			continue
		}
		calls[o.F]++
		if !o.Served() && o.Return-o.Call >= quickest/2 {
			failed[o.F]++
		}
	}
	chance := 1.0
	for _, o := range unserved {
		chance *= float64(failed[o.F]+1) / float64(calls[o.F]+1) // few calls do not show that none fails
	}
	return chance <= byChance
}

// judgeRelapses breaks a result if a service worked after healing, and then failed all calls for the length
// of the bound, until the end of the run.
func (r recovery) judgeRelapses(res verdict.Result, all []serviceKind, got map[serviceKind]*seen) verdict.Result {
	within := r.bound - max(r.start, r.calm)
	for _, k := range all {
		if got[k].first == history.Never || k.f.MayBlock() {
			continue
		}
		ops := r.unserved(func(o *history.Op) bool { return k.includes(r.h, o) })
		if len(ops) < r.minTries {
			continue
		}
		first, last := r.h.Ops[ops[len(ops)-1]].Call, r.h.Ops[ops[0]].Call
		if last-first < within {
			continue
		}
		earlier := r
		earlier.end = first
		failing := earlier.failing(got, k.f.ReadOnly())
		if !k.f.NeverWaits() {
			failing = r.conflictRate(k, first)
		}
		if mayBeChance(len(ops), failing) {
			continue
		}
		kind, server := k.names()
		if k.node < 0 {
			server = "the system"
		}
		res.Reason = fmt.Sprintf("%s served after healing, and then failed %s in %s, until the end of the run",
			server, textfmt.Plural(len(ops), kind+" operation"), view.Span(last-first))
		if overload := r.overloads.explain(first, last, within, false); overload != "" {
			res.Verdict = verdict.Unknown
			return overloaded(r.h, res, overload)
		}
		res.Verdict, res.Violations, res.Code, res.Ops = verdict.Broken, 1, code.NoRecovery, ops[:1]
		return res
	}
	return res
}
