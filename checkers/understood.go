package checkers

import (
	"slices"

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
		absent(&h.Ops[i].Arg)
		absent(&h.Ops[i].Arg2)
		absent(&h.Ops[i].Out)
	}
	in.History = &h
	in.Replicas = slices.Clone(in.Replicas)
	for node, row := range in.Replicas {
		row = slices.Clone(row)
		for k := range row {
			absent(&row[k].Value)
			row[k].Values = slices.Clone(row[k].Values)
			for i := range row[k].Values {
				absent(&row[k].Values[i])
			}
		}
		in.Replicas[node] = row
	}
	return in
}
