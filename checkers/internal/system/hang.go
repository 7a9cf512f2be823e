package system

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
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
