package checkers

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// withoutEmpty replaces the text "" with an absent value. The model kv treats the two as equal, and the
// checkers of values do not know the model.
func withoutEmpty(in Input) Input {
	empty := history.Value(slices.Index(in.History.Texts, ""))
	if empty < 0 {
		return in
	}
	absent := func(v *history.Value) {
		if *v == empty {
			*v = history.Nil
		}
	}
	h := *in.History
	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F == history.CAS && o.Out == empty {
			o.Out = history.Absent // Nil would mean that it reported no value
		}
		absent(&o.Arg)
		absent(&o.Arg2)
		absent(&o.Out)
	}
	in.History = &h
	in.Replicas = mapValues(in.Replicas, absent)
	in.FinalReads = mapValues(in.FinalReads, absent)
	return in
}

// withMismatches records that each failed compare-and-set saw a different value, unless it reported one itself.
func withMismatches(in Input) Input {
	h := *in.History
	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.CAS && o.Outcome == history.Fail && o.Out == history.Nil {
			o.Out = history.Other
		}
	}
	in.History = &h
	return in
}

// mapValues returns a copy of the final states, with change applied to each value.
func mapValues(states [][]harness.Replica, change func(*history.Value)) [][]harness.Replica {
	states = slices.Clone(states)
	for node, row := range states {
		row = slices.Clone(row)
		for k := range row {
			change(&row[k].Value)
			row[k].Values = slices.Clone(row[k].Values)
			for i := range row[k].Values {
				change(&row[k].Values[i])
			}
		}
		states[node] = row
	}
	return states
}
